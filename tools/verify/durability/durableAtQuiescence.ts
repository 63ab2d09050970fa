/**
 * Compares stable storage at quiescence. The union over all instances of a rewritten node must equal the original's
 * durable state. Reads and messages may not reveal a difference until the next crash.
 *
 * The iteration order of Maps and Sets is ignored here; it matters only when it is read (conflictOrder.ts).
 */
import {
  clone,
  isDate,
  listMisplacedEntries,
  memberOf,
  mergeShares,
  partOf,
  locateField,
  printPayload,
  type DeployedNode,
  type Deployment,
} from "../../../runtime/index.ts";
import type { DurableFields, SimulatedRun, StoredByInstance } from "../../simulator/index.ts";
import { describeInstance } from "../describe.ts";
import { counterpartOf } from "../partialCrashes.ts";
import { isReplicatedField, routeOf } from "../replication.ts";
import type { Problem } from "../verdict.ts";

/** The final and initial durable state of a node of the original. */
export interface StoredByOriginal {
  readonly now: DurableFields;
  readonly initially: DurableFields;
}

export function compareDurableAtQuiescence(
  run: SimulatedRun,
  original: Deployment,
  storedBy: (node: DeployedNode) => StoredByOriginal,
): Problem | undefined {
  for (const node of original.nodes.filter(({ role }) => original.roles.get(role)?.external !== true)) {
    const counterpart = counterpartOf(run, node);
    const instances = (counterpart && run.durable.get(counterpart)) ?? [];
    const { now, initially } = storedBy(node);
    for (const [field, value] of now) {
      const initial = initially.get(field);
      const stored = withMergedShares(
        run.deployment,
        field,
        instances.filter(({ fields }) => fields.has(field)),
      );
      const shares = stored.map(({ instance, fields }) => ({
        before: treeOf(initial, listMisplacedEntries(run.deployment.table, instance, field, initial)),
        now: treeOf(fields.get(field)),
      }));
      const replicas = stored.filter(({ instance }) => isReplicatedField(run.deployment, instance, field));
      const difference =
        findDivergentReplica(run, field, replicas, treeOf(value)) ??
        findDifference(field, shares.length === 0 ? treeOf(initial) : merge(shares), treeOf(value));
      if (difference !== undefined)
        return { kind: "durability", summary: `At quiescence, ${node.id} has stored ${difference}.`, trace: [] };
    }
  }
  return undefined;
}

/** Gives every partition the merged value of each number in a field of which it has only a share. */
function withMergedShares(
  deployment: Deployment,
  field: string,
  stored: readonly StoredByInstance[],
): readonly StoredByInstance[] {
  return stored.map(({ instance, fields }) => {
    const merges = Object.entries(routeOf(deployment, instance)?.merges ?? {}).filter(
      ([path]) => memberOf(path) === field,
    );
    if (merges.length === 0) return { instance, fields };
    const copy = { [field]: clone(fields.get(field)) };
    const partitions = stored.filter((other) => other.instance.component === instance.component);
    for (const [path, kind] of merges) {
      const shares = partitions.map((one) => partOf(one.fields.get(field), path));
      Reflect.set(...locateField(copy, path), mergeShares(kind, shares));
    }
    return { instance, fields: new Map(Object.entries(copy)) };
  });
}

/** Finds a replica of a replicated field that differs from the original's value. */
function findDivergentReplica(
  run: SimulatedRun,
  field: string,
  values: readonly StoredByInstance[],
  original: Tree,
): string | undefined {
  for (const { instance, fields } of values) {
    const difference = findDifference(
      `${field} of ${describeInstance(run, instance)}`,
      treeOf(fields.get(field)),
      original,
    );
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/**
 * A stored value: a leaf with text, or a branch with entries by key. The keys of a Set are its elements. Only an array
 * has a length.
 */
type Tree =
  | { readonly text: string; readonly entries?: ReadonlyMap<string, Tree>; readonly length?: number | undefined }
  | undefined;

/**
 * @param omitted The entries to leave out.
 * @param around The containers on the path to the value, innermost first. State may be cyclic.
 */
function treeOf(
  value: unknown,
  omitted: ReturnType<typeof listMisplacedEntries> = [],
  around: readonly unknown[] = [],
): Tree {
  if (around.includes(value)) return { text: `the container ${String(around.indexOf(value) + 1)} levels up` };
  const inside = (entry: unknown): Tree => treeOf(entry, omitted, [value, ...around]);
  const isKept = (key: unknown): boolean =>
    !omitted.some(({ container, keys }) => container === value && keys.at(-1) === key);
  const branch = (kind: string, content: readonly (readonly [unknown, unknown])[]): Tree => {
    const entries = new Map(
      content
        .filter(([key]) => isKept(key))
        .map(([key, entry]) => [kind === "" ? String(key) : printPayload(key), inside(entry)] as const),
    );
    return branchOf(kind, entries);
  };
  if (value instanceof Map) return branch("Map", [...value]);
  if (value instanceof Set)
    return branch(
      "Set",
      [...value].map((element) => [element, true]),
    );
  if (typeof value !== "object" || value === null || isDate(value) || value instanceof Uint8Array)
    return { text: printPayload(value) };
  const tree = branch("", Object.entries(value));
  return Array.isArray(value) ? branchOf("", tree?.entries ?? new Map(), value.length) : tree;
}

function branchOf(kind: string, entries: ReadonlyMap<string, Tree>, length?: number): Tree {
  const texts = [...entries].map(([key, entry]) => `${key}: ${entry?.text ?? ""}`).sort();
  return {
    text: `${length === undefined ? kind : `Array(${String(length)})`}{ ${texts.join(", ")} }`,
    entries,
    length,
  };
}

/** The value that one instance started with, which lacks the initial entries of other partitions, and its value now. */
interface Share {
  readonly before: Tree;
  readonly now: Tree;
}

/**
 * Merges the partitions' values of one field by taking each partition's changes to its initial value. If two partitions
 * changed the same entry differently, the result equals no value of the original.
 */
function merge(all: readonly Share[]): Tree {
  const shares = all.filter(({ before, now }) => before !== undefined || now !== undefined);
  const changed = shares.filter(({ before, now }) => before?.text !== now?.text);
  const [first, ...others] = changed.length > 0 ? changed : shares;
  const startedAlike = shares.every(({ before }) => before?.text === first?.before?.text);
  if (startedAlike && others.every(({ now }) => now?.text === first?.now?.text)) return first?.now;
  if (shares.some(({ now }) => now !== undefined && now.entries === undefined))
    return {
      text: `conflicting values on different instances (${all.map(({ now }) => now?.text ?? "nothing").join("; ")})`,
    };
  const keys = new Set(
    shares.flatMap(({ before, now }) => [now, before].flatMap((one) => [...(one?.entries?.keys() ?? [])])),
  );
  const entries = new Map<string, Tree>();
  for (const key of keys) {
    const merged = merge(
      shares.map(({ before, now }) => ({ before: before?.entries?.get(key), now: now?.entries?.get(key) })),
    );
    if (merged !== undefined) entries.set(key, merged);
  }
  // The partitions of an array extend it independently.
  const lengths = shares.flatMap(({ now }) => now?.length ?? []);
  return branchOf("", entries, lengths.length === 0 ? undefined : Math.max(...lengths));
}

/** Describes the first entry in which two values differ. */
function findDifference(name: string, rewritten: Tree, original: Tree): string | undefined {
  if (rewritten?.entries === undefined || original?.entries === undefined || rewritten.length !== original.length)
    return rewritten?.text === original?.text
      ? undefined
      : `${rewritten?.text ?? "nothing"} as ${name}, and ${original?.text ?? "nothing"} in the original`;
  for (const key of new Set([...rewritten.entries.keys(), ...original.entries.keys()])) {
    const difference = findDifference(`${name}[${key}]`, rewritten.entries.get(key), original.entries.get(key));
    if (difference !== undefined) return difference;
  }
  return undefined;
}
