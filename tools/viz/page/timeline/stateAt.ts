/** What every part of every node holds at some step of a run. */
import type { Recording } from "../../run/recording.ts";

export interface HeldState {
  readonly node: string;
  readonly part: string | null;
  readonly values: readonly HeldValue[];
}

interface HeldValue {
  readonly path: string;
  readonly value: string;
  /** This step has put it there, and what there was before; null: nothing. */
  readonly changed: { readonly from: string | null } | undefined;
}

/** Parts that hold nothing are left out; what is gone since this step is there with an empty value. */
export function stateAt({ changes }: Recording, step: number): readonly HeldState[] {
  const parts = new Map<string, { node: string; part: string | null; values: Map<string, HeldValue> }>();
  for (const { step: when, node, part, values } of changes) {
    if (when > step) break;
    const id = JSON.stringify([node, part]);
    const held = parts.get(id) ?? { node, part, values: new Map<string, HeldValue>() };
    parts.set(id, held);
    for (const [path, value] of values) {
      const from = held.values.get(path)?.value ?? null;
      const changed = when === step && when >= 0 ? { from } : undefined;
      if (value === null && changed === undefined) held.values.delete(path);
      else held.values.set(path, { path, value: value ?? "", changed });
    }
  }
  return [...parts.values()].flatMap(({ node, part, values }) => {
    const shown = [...values.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
    return shown.length === 0 ? [] : [{ node, part, values: shown }];
  });
}
