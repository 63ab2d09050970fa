/** The recorded reads and writes of node state. */
import {
  messageOf,
  type CellAspect,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
} from "../../../runtime/index.ts";

/**
 * A logical cell of a node's state. All replicas and partitions of it share one `Cell` object. Overwriting `parent`
 * also overwrites this cell.
 */
export interface Cell {
  readonly node: DeployedNode;
  /** The field that contains the cell, or the empty string for a timer. */
  readonly field: string;
  /** `votes["b1"].size` */
  readonly name: string;
  readonly aspect: CellAspect;
  readonly parent: Cell | undefined;
}

/**
 * - `read`: observed the cell
 * - `write`: overwrote the cell
 * - `commute`: changed the cell in a way that commutes with other such changes
 */
export type AccessKind = "read" | "write" | "commute";

/** One read or write of a cell by a handler. */
export interface Access {
  readonly cell: Cell;
  /** The instance that holds the accessed replica. */
  readonly instance: DeployedInstance;
  readonly kind: AccessKind;
  /** The value read or written, as text. */
  readonly value: string;
  /** The access's position among all accesses of the run. */
  readonly sequence: number;
  /** Marks a read of a field that the handler logs. The instance may not own the cell, and then finds another value. */
  readonly mayBeLogged?: true;
  /** The handler whose continuation has made the access, if an earlier activation has created that continuation. */
  readonly continuationOf?: string;
}

/**
 * Omits the accesses to fields that their handler only logs or counts in, and marks the reads that may only be logged.
 * The routing table lists both, for one component or for any. A continuation counts as the handler that has created it.
 */
export function withoutSinks(
  accesses: readonly Access[],
  { table }: Deployment,
  { role, component }: { readonly role: string; readonly component?: string },
  handler: string,
): readonly Access[] {
  const routes = Object.entries(table.roles[role]?.components ?? {}).flatMap(([name, route]) =>
    (component ?? name) === name && (route.sinks ?? route.logs) !== undefined ? [route] : [],
  );
  if (routes.length === 0) return accesses;
  const isListed = (list: "sinks" | "logs", { cell, continuationOf }: Access): boolean =>
    routes.some(({ [list]: lists = {} }) =>
      Object.entries(lists).some(
        ([name, fields]) =>
          (continuationOf === undefined ? name === handler : messageOf(table, role, name) === continuationOf) &&
          isInFields(cell, fields),
      ),
    );
  return accesses
    .filter((access) => !isListed("sinks", access) || isListed("logs", access))
    .map((access) => (access.kind === "read" && isListed("logs", access) ? { ...access, mayBeLogged: true } : access));
}

/**
 * Turns an escalating handler's writes to replicas into reads. One that changed the value would have escalated. If it
 * did not, the replicas differ, and so do the next reads.
 */
export function withoutIdleWrites(
  accesses: Access[],
  { table }: Deployment,
  { role, component }: DeployedInstance,
  handler: string,
): Access[] {
  const routes = table.roles[role];
  if (routes?.handlers[handler]?.escalates === undefined) return accesses;
  const { replicates = [] } = routes.components[component] ?? {};
  return accesses.map((access) => (isInFields(access.cell, replicates) ? { ...access, kind: "read" } : access));
}

/**
 * Tests whether a cell lies in one of some fields, which may belong to helper objects.
 *
 * @example
 * isInFields(cell, ["stats.hits"]); // true for the cell stats["hits"]
 */
export function isInFields(cell: Cell, fields: readonly string[]): boolean {
  const names = fields.map((field) => field.replace(/\.([^.]+)/g, '["$1"]'));
  return enclosing(cell).some(({ name }) => names.includes(name));
}

/** Lists a cell and its containers, innermost first. */
export function enclosing(cell: Cell | undefined): readonly Cell[] {
  const cells: Cell[] = [];
  for (let place = cell; place !== undefined; place = place.parent) cells.push(place);
  return cells;
}

/**
 * Returns the changes among a step's accesses. It omits writes of the primitive value that the step has just read,
 * because they produce no log record.
 */
export function changesOf(accesses: readonly Access[]): readonly Access[] {
  return accesses.filter(({ cell, kind, value }, index) => {
    if (kind === "read") return false;
    const before = lastAccessBefore(accesses, index, cell);
    return before?.kind !== "read" || before.value !== value || isContainer(value);
  });
}

function lastAccessBefore(accesses: readonly Access[], index: number, cell: Cell): Access | undefined {
  for (let i = index - 1; i >= 0; i--) if (accesses[i]?.cell === cell) return accesses[i];
  return undefined;
}

/**
 * Tests whether a printed value names a kind of container, or contains a bracket. Equal texts then do not imply equal
 * values.
 *
 * @example
 * isContainer("a record"); // true
 */
export function isContainer(value: string): boolean {
  return /^an? |[[{(]/.test(value);
}
