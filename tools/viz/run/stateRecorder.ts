/** Records the state changes of every instance, step by step. */
import { type DeployedInstance, printPayload } from "../../../runtime/index.ts";
import type { Watch } from "../../simulator/index.ts";
import { instanceLabel } from "../../verify/describe.ts";
import { isCoordinator } from "../../verify/replication.ts";
import { stateOf } from "../../verify/stateOf.ts";
import type { StateChange } from "./recording.ts";

type Values = ReadonlyMap<string, string>;

export class StateRecorder {
  readonly changes: StateChange[] = [];
  readonly #known = new Map<DeployedInstance, Values>();

  readonly watch: Watch = (step, deployment, inspect) => {
    for (const instance of deployment.instances) {
      if (deployment.roles.get(instance.role)?.external === true || isCoordinator(deployment, instance)) continue;
      const before = this.#known.get(instance) ?? new Map<string, string>();
      const after = new Map(stateOf(inspect(instance)).flatMap(([name, value]) => entriesOf(name, value)));
      const values = differences(before, after);
      this.#known.set(instance, after);
      if (values.length === 0) continue;
      const label = instanceLabel(deployment, instance) ?? null;
      this.changes.push({ step: step - 1, node: instance.id, instance: label, values });
    }
  };
}

/** Splits a map into its entries, so that the page can show which one changed. Other values stay whole. */
function entriesOf(name: string, value: unknown): readonly (readonly [string, string])[] {
  if (!(value instanceof Map) || value.size === 0) return [[name, printPayload(value)]];
  return [...(value as ReadonlyMap<unknown, unknown>)].map(([key, entry]) => [
    `${name}[${printPayload(key)}]`,
    printPayload(entry),
  ]);
}

function differences(before: Values, after: Values): StateChange["values"] {
  return [
    ...[...before.keys()].filter((path) => !after.has(path)).map((path) => [path, null] as const),
    ...[...after].filter(([path, value]) => before.get(path) !== value),
  ];
}
