/** Converts the state that only a loan sees whole: lent fields, and shares of numbers. */
import { memberOf, mergeShares, partOf, shareOf, type ComponentRoute } from "../../../runtime/index.ts";
import { withPart } from "./partitionField.ts";
import type { PartitionState } from "./partitionState.ts";

type Lending = Pick<ComponentRoute, "lent" | "merges">;

/** Gives every partition the whole value of each lent field and number. */
export function gatherLent(
  { lent = [], merges = {} }: Lending,
  partitions: readonly PartitionState[],
): readonly PartitionState[] {
  const valuesOf = (field: string): readonly unknown[] =>
    partitions.filter(({ fields }) => fields.has(memberOf(field))).map((one) => valueOf(one, field));
  return partitions.map((partition) => {
    let state = partition;
    for (const field of lent) state = update(state, field, () => valuesOf(field)[0]);
    for (const [field, merge] of Object.entries(merges))
      state = update(state, field, () => mergeShares(merge, valuesOf(field)));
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

function valueOf({ fields }: PartitionState, field: string): unknown {
  return partOf(fields.get(memberOf(field)), field);
}

function update(state: PartitionState, field: string, change: (value: unknown) => unknown): PartitionState {
  const [member = "", ...path] = field.split(".");
  if (!state.fields.has(member)) return state;
  const changed = withPart(state.fields.get(member), path, change(valueOf(state, field)));
  return { ...state, fields: new Map(state.fields).set(member, changed) };
}
