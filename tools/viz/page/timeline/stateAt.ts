/** The state of one instance at a step of a run. */
import type { Recording } from "../../run/recording.ts";

export interface InstanceState {
  readonly node: string;
  readonly instance: string | null;
  readonly values: readonly StateEntry[];
}

interface StateEntry {
  readonly path: string;
  readonly value: string;
  /** Set if this step wrote the value. `from` is the previous value, or null if there was none. */
  readonly changed: { readonly from: string | null } | undefined;
}

/** Returns the state of every instance that has any. An entry that this step deleted has an empty value. */
export function stateAt({ changes }: Recording, step: number): readonly InstanceState[] {
  const instances = new Map<string, { node: string; instance: string | null; values: Map<string, StateEntry> }>();
  for (const { step: when, node, instance, values } of changes) {
    if (when > step) break;
    const id = JSON.stringify([node, instance]);
    const state = instances.get(id) ?? { node, instance, values: new Map<string, StateEntry>() };
    instances.set(id, state);
    for (const [path, value] of values) {
      const from = state.values.get(path)?.value ?? null;
      const changed = when === step && when >= 0 ? { from } : undefined;
      if (value === null && changed === undefined) state.values.delete(path);
      else state.values.set(path, { path, value: value ?? "", changed });
    }
  }
  return [...instances.values()].flatMap(({ node, instance, values }) => {
    const shown = [...values.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
    return shown.length === 0 ? [] : [{ node, instance, values: shown }];
  });
}
