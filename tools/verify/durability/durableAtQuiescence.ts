/**
 * Compares stable storage at quiescence. The union over all instances of a rewritten node must equal the original's
 * durable state. Reads and messages may not reveal a difference until the next crash.
 *
 * The iteration order of Maps and Sets is ignored here; it matters only when it is read (conflictOrder.ts).
 */
import { isDate, printPayload, type DeployedNode, type Deployment } from "../../../runtime/index.ts";
import type { DurableFields, SimulatedRun, StoredByInstance } from "../../simulator/index.ts";
import { describeInstance } from "../describe.ts";
import { isReplicatedField } from "../replication.ts";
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
    const counterpart = run.deployment.nodes.find(({ role, id }) => role === node.role && id === node.id);
    const instances = (counterpart && run.durable.get(counterpart)) ?? [];
    const { now, initially } = storedBy(node);
    for (const [field, value] of now) {
      const initial = treeOf(initially.get(field));
      const stored = instances.filter(({ fields }) => fields.has(field));
      const values = stored.map(({ fields }) => treeOf(fields.get(field)));
      const replicas = stored.filter(({ instance }) => isReplicatedField(run.deployment, instance, field));
      const difference =
        findDivergentReplica(run, field, replicas, treeOf(value)) ??
        findDifference(field, merge(initial, values), treeOf(value));
      if (difference !== undefined)
        return { kind: "durability", summary: `At quiescence, ${node.id} has stored ${difference}.`, trace: [] };
    }
  }
  return undefined;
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

/** A stored value: a leaf with text, or a branch with entries by key. The keys of a Set are its elements. */
type Tree = { readonly text: string; readonly entries?: ReadonlyMap<string, Tree> } | undefined;

function treeOf(value: unknown): Tree {
  if (value instanceof Map)
    return branch(
      "Map",
      [...value].map(([key, entry]) => [printPayload(key), entry]),
    );
  if (value instanceof Set)
    return branch(
      "Set",
      [...value].map((element) => [printPayload(element), true]),
    );
  if (
    typeof value !== "object" ||
    value === null ||
    isDate(value) ||
    value instanceof Uint8Array ||
    Array.isArray(value)
  )
    return { text: printPayload(value) };
  return branch("", Object.entries(value));
}

function branch(kind: string, content: readonly (readonly [string, unknown])[]): Tree {
  const entries = new Map(content.map(([key, entry]) => [key, treeOf(entry)] as const));
  const texts = [...entries].map(([key, entry]) => `${key}: ${entry?.text ?? ""}`).sort();
  return { text: `${kind}{ ${texts.join(", ")} }`, entries };
}

/**
 * Merges the partitions' values of one field by taking each partition's changes to the initial value. If two partitions
 * changed the same entry differently, the result equals no value of the original.
 */
function merge(initial: Tree, values: readonly Tree[]): Tree {
  const [first, ...others] = values.filter((value) => value?.text !== initial?.text);
  if (others.every((other) => other?.text === first?.text))
    return values.length === 0 ? initial : (first ?? unchangedOrRemoved(initial, values));
  if (values.some((value) => value !== undefined && value.entries === undefined))
    return {
      text: `conflicting values on different instances (${values.map((value) => value?.text ?? "nothing").join("; ")})`,
    };
  const keys = new Set([...values, initial].flatMap((value) => [...(value?.entries?.keys() ?? [])]));
  const entries = new Map<string, Tree>();
  for (const key of keys) {
    const merged = merge(
      initial?.entries?.get(key),
      values.map((value) => value?.entries?.get(key)),
    );
    if (merged !== undefined) entries.set(key, merged);
  }
  const texts = [...entries].map(([key, entry]) => `${key}: ${entry?.text ?? ""}`).sort();
  return { text: `{ ${texts.join(", ")} }`, entries };
}

/** Returns the initial value if no partition changed it, and undefined if some removed it. */
function unchangedOrRemoved(initial: Tree, values: readonly Tree[]): Tree {
  return values.every((value) => value?.text === initial?.text) ? initial : undefined;
}

/** Describes the first entry in which two values differ. */
function findDifference(name: string, rewritten: Tree, original: Tree): string | undefined {
  if (rewritten?.entries === undefined || original?.entries === undefined)
    return rewritten?.text === original?.text
      ? undefined
      : `${rewritten?.text ?? "nothing"} as ${name}, and ${original?.text ?? "nothing"} in the original`;
  for (const key of new Set([...rewritten.entries.keys(), ...original.entries.keys()])) {
    const difference = findDifference(`${name}[${key}]`, rewritten.entries.get(key), original.entries.get(key));
    if (difference !== undefined) return difference;
  }
  return undefined;
}
