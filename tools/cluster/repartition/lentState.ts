/** Converts the state that only a loan sees whole: lent fields, shares of numbers, and recorded orders of keys. */
import { memberOf, mergeShares, ORDER_PREFIX, partOf, shareOf, type ComponentRoute } from "../../../runtime/index.ts";
import { withPart } from "./partitionField.ts";
import type { PartitionState } from "./partitionState.ts";

type Lending = Pick<ComponentRoute, "lent" | "merges" | "ordered">;

/** Gives every partition the whole value of each lent field and number, and the first one all ordered entries. */
export function gatherLent(
  { lent = [], merges = {}, ordered = [] }: Lending,
  partitions: readonly PartitionState[],
  coordinator: PartitionState | undefined,
): readonly PartitionState[] {
  const valuesOf = (field: string): readonly unknown[] =>
    partitions.filter(({ fields }) => fields.has(memberOf(field))).map((one) => valueOf(one, field));
  const arrange = (field: string, own: unknown, isFirst: boolean): unknown => {
    const collections = (isFirst ? valuesOf(field) : []) as readonly Map<unknown, unknown>[];
    const entries = new Map(collections.flatMap((one) => [...one.entries()]));
    const order = (coordinator?.fields.get(ORDER_PREFIX + field) ?? []) as Iterable<unknown>;
    const keys = [...order, ...entries.keys()].filter((key) => entries.has(key));
    return own instanceof Set ? new Set(keys) : new Map(keys.map((key) => [key, entries.get(key)]));
  };
  return partitions.map((partition) => {
    const isFirstWith = (field: string): boolean =>
      partition === partitions.find(({ fields }) => fields.has(memberOf(field)));
    let state = partition;
    for (const field of lent) state = update(state, field, () => valuesOf(field)[0]);
    for (const [field, merge] of Object.entries(merges))
      state = update(state, field, () => mergeShares(merge, valuesOf(field)));
    for (const field of ordered) state = update(state, field, (own) => arrange(field, own, isFirstWith(field)));
    return state;
  });
}

/** Replaces each whole number by one partition's share of it. */
export function withShares({ merges = {} }: Lending, whole: PartitionState, partition: number): PartitionState {
  return Object.entries(merges).reduce(
    (state, [field, merge]) => update(state, field, (value) => shareOf(merge, value, partition)),
    whole,
  );
}

/** Returns the state with which the coordinator of a component begins. */
export function coordinatorStateOf({ ordered = [] }: Lending, whole: PartitionState): PartitionState {
  const orders = ordered.flatMap((field) => {
    const value = valueOf(whole, field);
    return value instanceof Map || value instanceof Set ? [[ORDER_PREFIX + field, new Set(value.keys())] as const] : [];
  });
  return { fields: new Map(orders), journals: [] };
}

function valueOf({ fields }: PartitionState, field: string): unknown {
  return partOf(fields.get(memberOf(field)), field);
}

function update(state: PartitionState, field: string, change: (value: unknown) => unknown): PartitionState {
  const [member = "", ...path] = field.split(".");
  if (!state.fields.has(member)) return state;
  const changed = withPart(state.fields.get(member), path, change(valueOf(state, field)));
  return { ...state, fields: new Map(state.fields).set(member, changed) };
}
