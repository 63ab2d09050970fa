/**
 * Decides whether consecutive statements can move out of their handler together, and which values they capture.
 *
 * If `seen` moves, the last statement can move, because the upstream component can evaluate `this.epoch++` for it:
 *
 *     @On() add() { this.hits++; this.seen.add(String(this.epoch++)); }
 *
 * This one cannot, because only the downstream component knows whether `this.epoch++` runs:
 *
 *     @On() add() { this.hits++; this.seen.add(this.seen.size > 1 ? String(this.epoch++) : "first"); }
 */
import type { Access, LocalUse, Operand, Region } from "../../model/effect.ts";
import { isFieldAccess, isHarmless, joinValues, UNKNOWN } from "../../model/effect.ts";
import { memberOfField, shapeOf } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead } from "../../model/term.ts";
import { writeOf } from "../footprints/inferFootprints.ts";
import { capture, isCopyable } from "./captures.ts";
import { findMisusedCopy, mayLoseAliasing } from "./copies.ts";
import { sliceWithCopy } from "./copiedReads.ts";
import { handlersRunning } from "./executions.ts";
import { nameOperands, visibleNames } from "./freshNames.ts";
import { findDisplacedThrow, findReordering } from "./hoisting.ts";
import type { Slice, SliceBlocker, SliceContext, Sliced } from "./slice.ts";
import { chooseOperands, type FoundOperand } from "./sliceOperands.ts";

/** Consecutive statements and their position in the handler. */
export interface Run {
  readonly regions: readonly [Region, ...Region[]];
  /** True when these statements are the entire handler. */
  readonly isBody: boolean;
}

/** Combines consecutive statements into one region. */
export function joinRegions(regions: Run["regions"]): Region {
  const [first] = regions;
  const last = regions.at(-1) ?? first;
  if (last === first) return first;
  const declared = new Set(regions.flatMap(namesDeclaredAt));
  const outer = (names: readonly string[]): readonly string[] => [
    ...new Set(names.filter((name) => !declared.has(name))),
  ];
  // A `var` may be declared in a nested statement.
  const provided = regions.flatMap(({ provides }) => provides);
  const isInner = (name: string): boolean => declared.has(name) || provided.some((variable) => variable.name === name);
  const exiting = regions.filter(({ exits }) => exits);
  const span = { ...first.span, end: last.span.end, endLine: last.span.endLine, endColumn: last.span.endColumn };
  const inexact = regions.find((region) => region.inexact)?.inexact;
  return {
    kind: "block",
    ...(inexact && { inexact }),
    ...(regions.some(({ jumps }) => jumps) && { jumps: true }),
    span,
    helper: undefined,
    position: first.position && { ...first.position, isTail: last.position?.isTail === true },
    effects: regions.flatMap(({ effects }) => effects),
    reads: regions.flatMap(({ reads }) => reads),
    throws: regions.flatMap(({ throws }) => throws),
    children: regions,
    declares: [],
    provides: provided.filter(({ extent }) => !contains(span, extent)),
    names: [],
    uses: mergeUses(usesAtEntry(regions).filter(({ name }) => !isInner(name))),
    operands: [],
    exits: exiting.length > 0,
    endsFunction: exiting.length > 0 && exiting.every(({ endsFunction }) => endsFunction === true),
    assigns: outer(regions.flatMap(({ assigns }) => assigns)),
    changes: outer(regions.flatMap(({ changes }) => changes)),
    mutations: regions.flatMap(({ mutations }) => mutations),
    comparisons: regions.flatMap(({ comparisons }) => comparisons),
  };
}

/**
 * A forward reads its variables before the first statement, so it cannot rely on what an exit among the statements
 * excludes.
 */
function usesAtEntry(regions: Run["regions"]): readonly LocalUse[] {
  const exit = regions.findIndex(({ exits }) => exits);
  const widen = ({ asKey: _, ...use }: LocalUse): LocalUse => {
    const {
      term,
      asKey,
      value = UNKNOWN,
      isSender,
      unsafeColumns,
    } = regions[exit]?.beforeExit?.find(({ name }) => name === use.name) ?? {};
    const keepsColumns =
      value.mayBeMissing !== true && use.columns?.every((name) => unsafeColumns?.includes(name) === false) === true;
    return {
      ...use,
      ...{ term, value, ...(asKey && { asKey }) },
      ...(use.binding === "sender" && isSender !== true && { binding: "variable" }),
      ...(!keepsColumns && { columns: undefined, columnFacts: [] }),
    };
  };
  return regions.flatMap(({ uses }, i) => (exit < 0 || i <= exit ? uses : uses.map(widen)));
}

/** Merges the uses of each name. The first use determines the types. */
function mergeUses(uses: readonly LocalUse[]): readonly LocalUse[] {
  const merged = new Map<string, LocalUse>();
  for (const use of uses) {
    const before = merged.get(use.name);
    if (before === undefined) merged.set(use.name, use);
    else {
      const added = use.columnFacts.filter(({ name }) => before.columns?.includes(name) === false);
      const columnFacts = before.columns && use.columns && [...before.columnFacts, ...added];
      merged.set(use.name, {
        ...before,
        occurrences: [...before.occurrences, ...use.occurrences],
        columns: columnFacts?.map(({ name }) => name),
        columnFacts: columnFacts ?? [],
        value: before.value.node === undefined ? joinValues([before.value, use.value]) : before.value,
      });
    }
  }
  return [...merged.values()];
}

/** Lists the names that a statement declares for the statements after it. */
export function namesDeclaredAt({ kind, declares }: Region): readonly string[] {
  return kind === "statement" ? declares : [];
}

export function sliceStatements(context: SliceContext, { regions, isBody }: Run): Sliced {
  return sliceRegion(context, joinRegions(regions), isBody);
}

/** @param isLast No code of the handler follows the region, not even a reply. */
export function sliceRegion(context: SliceContext, region: Region, isLast: boolean): Sliced {
  if (region.inexact !== undefined) return { blocker: { kind: "inexact", construct: region.inexact } };
  const withCopy = sliceWithCopy(context, region, (copied, rest) =>
    hoistAndCapture({ ...context, copied }, rest, isLast),
  );
  if (withCopy !== undefined && "slice" in withCopy) return withCopy;
  const plain = hoistAndCapture(context, region, isLast);
  // Without the copy, the first blocker would be a read of the entry, which the copy can serve.
  return "slice" in plain ? plain : (withCopy ?? plain);
}

function hoistAndCapture(context: SliceContext, region: Region, isLast: boolean): Sliced {
  const { body } = context;
  const mayThrow = isLast && context.owned.size > 0;
  const { hoisted: found, mixed } = chooseOperands(context, region, mayThrow);
  const operands = found.map(({ operand }) => operand).toSorted((a, b) => a.span.start - b.span.start);

  const certain = found.filter(({ operand, evaluated }) => evaluated === "always" && !operand.conditional);
  const acting = new Set(certain.flatMap(({ operand }) => operand.effects ?? []));
  const unmovable = region.effects.find((id) => !acting.has(id) && !mayMove(context, id));
  const effect = body.effects.find(({ id }) => id === unmovable);
  if (effect !== undefined) return { blocker: { kind: "unmovable", effect, region } };
  if (region.exits && !(region.position?.isTail === true && region.endsFunction === true))
    return { blocker: { kind: "exits", region } };
  const [assigned] = [...region.assigns, ...region.changes, ...region.provides.map(({ name }) => name)];
  if (assigned !== undefined) return { blocker: { kind: "assigns", name: assigned, region } };

  const guard = region.kind === "branch" ? found.find(({ operand }) => region.operands.includes(operand)) : undefined;
  if (guard !== undefined) return { blocker: { kind: "guard", operand: guard.operand } };
  const declared = namesDeclaredIn(region);
  for (const candidate of found) {
    const blocker = operandBlocker(context, candidate, region, declared);
    if (blocker !== undefined) return { blocker };
  }
  const blocker =
    mixedReadBlocker(context, mixed, region) ??
    unaccountedBlocker(context, region, operands, mayThrow) ??
    nameBlocker(context, region, operands);
  if (blocker !== undefined) return { blocker };
  const slice = makeSlice(context, region, isLast && acting.size === 0, operands);
  const site = findDisplacedThrow(context, region, operands);
  return site === undefined ? { slice } : { blocker: { kind: "late-throw", site, slice } };
}

/** Tests whether an effect is selected to move and writes no upstream state. */
function mayMove({ body, moving, owned }: SliceContext, id: number): boolean {
  const effect = body.effects.find((candidate) => candidate.id === id);
  if (effect === undefined || !moving.has(id)) return false;
  const field = writeOf(effect)?.cell.field;
  return field === undefined || owned.has(field);
}

function mixedReadBlocker(
  { owned }: SliceContext,
  [operand]: readonly Operand[],
  region: Region,
): SliceBlocker | undefined {
  const fields = operand?.reads.map(({ cell }) => cell.field) ?? [];
  const [own] = fields.filter((field) => owned.has(field));
  const [other] = fields.filter((field) => !owned.has(field));
  if (operand === undefined || other === undefined) return undefined;
  return own === undefined ? { kind: "conditional", operand, region } : { kind: "mixed", operand, owned: own, other };
}

function operandBlocker(
  context: SliceContext,
  { operand, evaluated, helper }: FoundOperand,
  region: Region,
  declared: ReadonlySet<string>,
): SliceBlocker | undefined {
  if (helper !== undefined) return { kind: "helper", helper, operand, region };
  const inner = operand.uses.find((name) => declared.has(name));
  if (inner !== undefined) return { kind: "inner-name", name: inner, operand };
  // If a loop has no iterations, an extra read is harmless, but an extra exception or effect is not.
  const isEarly = evaluated === "per iteration" && !isHarmless(operand);
  // An expression that cannot throw inside a guarded loop or callback may still do so before it. A field of `this`
  // cannot.
  const leavesGuard = (inner: Span): boolean => contains(region.span, inner) && !contains(operand.span, inner);
  const isGuarded = !isFieldAccess(operand) && operand.reads.some(({ guardedBy = [] }) => guardedBy.some(leavesGuard));
  const mayBeSkipped = evaluated === "sometimes" || operand.conditional;
  const isConditional = mayBeSkipped || isEarly || isGuarded;
  if (isConditional && !isEagerField(context, operand)) return { kind: "conditional", operand, region };
  return operand.value.unserializable === undefined && operand.value.node === undefined
    ? undefined
    : { kind: "no-data", what: operand, region };
}

/**
 * Tests for `this.view` in `const result = this.execute(op); if (this.isPrimary) reply(this.view, result)`. Reading a field
 * of `this` cannot throw and has no effect, whatever the branch has tested, and a primitive can always be forwarded. Only a
 * hoisted operand can change the field within the slice, and `findReordering` keeps the order of those.
 */
function isEagerField({ role, readsEagerly }: SliceContext, operand: Operand): boolean {
  const holdsPrimitive = ({ cell }: Access): boolean => {
    const shape = shapeOf(role, cell.field);
    // In a function with another receiver, `this.count` may be the field `stats.count`.
    const isOfNode = cell.keys.length === 0 && memberOfField(cell.field) === cell.field;
    return isOfNode && shape?.kind === "scalar" && shape.gives !== undefined;
  };
  const isPlainRead = isFieldAccess(operand) && isHarmless(operand) && operand.value.primitive;
  if (readsEagerly !== true || !isPlainRead) return false;
  return operand.reads.length > 0 && operand.reads.every(holdsPrimitive);
}

export function namesDeclaredIn(region: Region): ReadonlySet<string> {
  const names = new Set(region.declares);
  for (const child of region.children) for (const name of namesDeclaredIn(child)) names.add(name);
  return names;
}

/** Fails closed: every read of upstream state and every possible exception must lie inside a hoisted operand. */
function unaccountedBlocker(
  { owned, copied }: SliceContext,
  region: Region,
  operands: readonly Operand[],
  mayThrow: boolean,
): SliceBlocker | undefined {
  const hoistedReads = operands.flatMap(({ reads }) => reads);
  const read = without(region.reads, hoistedReads).find(
    (access) => !owned.has(access.cell.field) && copied?.has(access) !== true,
  );
  if (read !== undefined) return { kind: "reads", access: read };
  const hoistedSites = operands.flatMap(({ throwSites }) => throwSites);
  const [site] = mayThrow ? [] : without(region.throws, hoistedSites);
  return site === undefined ? undefined : { kind: "throws", site };
}

/** Subtracts one multiset from another. A helper that is called twice may report the same event twice. */
export function without<T>(all: readonly T[], removed: readonly T[]): readonly T[] {
  const rest = [...all];
  for (const item of removed) if (rest.includes(item)) rest.splice(rest.indexOf(item), 1);
  return rest;
}

/** Finds a reason why the local variables of a region cannot be captured. */
function nameBlocker(context: SliceContext, region: Region, hoisted: readonly Operand[]): SliceBlocker | undefined {
  const uses = capturedUses(region, hoisted);
  for (const { name, term, value } of uses) {
    const fields = [...(term === undefined ? [] : cellsRead(term).map(({ field }) => field)), ...(value.state ?? [])];
    const field = fields.find((candidate) => context.owned.has(candidate));
    if (field !== undefined) return { kind: "owned-name", name, field, region };
  }
  const [, secondSender] = region.uses.filter(({ binding }) => binding === "sender");
  const uncapturable = secondSender ?? uses.find((use) => !isCopyable(use) && use.value.node?.field === undefined);
  if (uncapturable !== undefined) return { kind: "no-data", what: uncapturable, region };
  const copied = uses.filter(isCopyable);
  const comparison = region.comparisons.find((span) => !hoisted.some((operand) => contains(operand.span, span)));
  if (comparison !== undefined && mayLoseAliasing(copied, hoisted)) return { kind: "identity", span: comparison };
  return findMisusedCopy(context, region, copied, hoisted) ?? findReordering(context, region, copied, hoisted);
}

/**
 * Lists the variables that the statement needs downstream, which excludes those that occur only in hoisted operands.
 */
function capturedUses(region: Region, hoisted: readonly Operand[]): readonly LocalUse[] {
  return region.uses.filter(
    ({ binding, occurrences }) =>
      binding !== "sender" && occurrences.some((occurrence) => !hoisted.some(({ span }) => contains(span, occurrence))),
  );
}

function makeSlice(context: SliceContext, region: Region, whole: boolean, operands: readonly Operand[]): Slice {
  const uses = capturedUses(region, operands);
  return {
    region,
    whole,
    effects: region.effects.filter((id) => context.moving.has(id)),
    ...capture(uses),
    hoisted:
      operands.length === 0
        ? []
        : nameOperands({ ...context, taken: namesAround(context, region) }, region, operands, uses),
  };
}

/** One forward replaces a statement of a shared helper for all callers, so its names must be free in each of them. */
function namesAround({ protocol, role, handler, taken }: SliceContext, region: Region): ReadonlySet<string> {
  const [statement = region] = region.kind === "block" ? region.children : [];
  const running = handlersRunning(role, statement.span);
  const others = role.handlers.filter(({ name }) => name !== handler.name && running.includes(name));
  return others.length === 0
    ? taken
    : new Set([...taken, ...others.flatMap((other) => [...visibleNames(protocol, role, other)])]);
}
