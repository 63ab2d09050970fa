/** Converts an allocation to the forms that users see: a plan file, and a prediction. */
import { count } from "../../../plugin/diagnostics/index.ts";
import {
  type ComponentRequest,
  type PlanText,
  type PredictedComponent,
  type PredictedPlan,
  printKey,
} from "../../../plugin/internal.ts";
import { predictedFunctions, rotates, type Component, type Protocol } from "../../../plugin/model/index.ts";
import type { Allocation, Choice } from "./allocate.ts";
import { hotKeyOf, imbalanceOf, pauseCost } from "./price.ts";
import type { Profile } from "../measure/measurements.ts";

export function describeAllocation(allocation: Allocation, original: Allocation, profile: Profile): PredictedPlan {
  const { machines, peak, processes, choices } = allocation;
  const before = rangeOf(original, profile);
  const after = rangeOf(allocation, profile);
  const components = processes.map(({ load, name, partitions, microseconds }): PredictedComponent => {
    const option = choices.find((choice) => choice.option.role === load.role)?.option;
    const { requests = [], components: built = [] } = option?.trial ?? {};
    const isCoordinator = name !== load.name;
    const [busiest] = isCoordinator ? [] : load.tasks.toSorted((a, b) => b.microseconds - a.microseconds);
    // A hot key explains a single partition only if that is the bottleneck, and its state leaves no choice of key.
    const { positions = {} } = built.find((component) => component.name === name)?.partitioning ?? {};
    const isLimitedByKey = microseconds === peak && Object.keys(positions).length > 0;
    const hot = partitions > 1 || isLimitedByKey ? hotKeyOf(load, partitions) : undefined;
    const request = requests.find((one) => one.name === name);
    return {
      role: load.role,
      nodes: option?.nodes ?? 1,
      name,
      moves: request?.moves ?? predictedFunctions(built.find((one) => one.name === name)?.ahead?.predictors ?? []),
      by:
        partitions === 1
          ? null
          : (request?.by ??
            keyText(
              built.find((one) => one.name === name),
              busiest?.handler,
            )),
      partitions,
      microseconds,
      load: microseconds / peak,
      busiestHandler: busiest?.handler ?? null,
      pauses: (partitions === 1 ? [] : (load.coordinator?.pauses ?? [])).map((pause) => ({
        handler: pause.handler,
        rounds: pause.rounds,
        share: pauseCost([pause], partitions, profile.calibration) / microseconds,
        entries: pause.rounds === 0 ? 0 : Math.round(pause.entries / pause.rounds),
      })),
      hotKey: hot === undefined ? null : { value: String(hot[0]), share: hot[1] },
      imbalance: imbalanceOf(load, partitions),
    };
  });
  return {
    machines,
    speedup: original.peak / peak,
    range: allocation === original ? [1, 1] : [before.fastest / after.slowest, before.slowest / after.fastest],
    throughput: { total: 1e6 / peak, perProcess: 1e6 / peak / machines },
    components,
    bottleneck: components.findIndex(({ microseconds }) => microseconds === peak),
  };
}

/** Returns the cost of the busiest process in the extreme windows of the profile. Flushes are not profiled. */
function rangeOf({ processes }: Allocation, { roles }: Profile): Record<"fastest" | "slowest", number> {
  const peakIn = (window: 0 | 1): number =>
    Math.max(
      ...processes.map(
        ({ load, microseconds, flush }) => (roles[load.role]?.range[window] ?? 1) * (microseconds - flush) + flush,
      ),
    );
  return { fastest: peakIn(0), slowest: peakIn(1) };
}

/** Prints the routing key of a component's busiest handler, followed by the different keys of its other handlers. */
export function keyText(component: Component | undefined, handler: string | undefined): string {
  const keys = Object.entries(component?.partitioning?.keys ?? {}).filter(([, key]) => key.length > 0);
  const names = [handler, ...(component?.forwards ?? []).flatMap((one) => (one.handler === handler ? [one.name] : []))];
  const busiest = keys.find(([name]) => names.includes(name)) ?? keys[0];
  const others = keys.filter(([name]) => component?.handlers.includes(name));
  const isRotating =
    component?.ahead !== undefined ||
    names.some((name) => component !== undefined && name !== undefined && rotates(component, name));
  return [...new Set([busiest, ...others].map((entry) => printKey(entry?.[1] ?? [], isRotating)))].join(" or ");
}

/** Returns the requests of a choice, with its numbers of partitions. */
export function requestsOf({ option, partitions }: Choice): readonly ComponentRequest[] {
  return option.trial.requests.map(({ borrows: _measured, ...request }) => {
    const { by: _by, into: _into, order: _order, ...whole } = request;
    const index = option.loads.findIndex(({ name }) => name === request.name);
    const into = partitions[index] ?? 1;
    // The search has allowed every handler with a known rate to borrow. The plan names those that do.
    const pauses = option.loads[index]?.coordinator?.pauses ?? [];
    const borrows = pauses.filter(({ kind }) => kind !== "replicated").map(({ handler }) => handler);
    return into === 1 ? whole : { ...request, into, ...(borrows.length > 0 && { borrows }) };
  });
}

/**
 * Lists the roles that an allocation changes.
 *
 * @param predicted Supplies a comment for each component.
 */
export function plannedRoles(
  protocol: Protocol,
  { choices }: Allocation,
  predicted?: PredictedPlan,
): PlanText["roles"] {
  return choices.flatMap((choice) => {
    const role = protocol.roles.find(({ name }) => name === choice.option.role);
    const components = requestsOf(choice)
      .filter(({ moves, ahead, into }) => (moves ?? ahead ?? into) !== undefined)
      .map((request) => {
        const own = predicted?.components.find((one) => one.role === role?.name && one.name === request.name);
        const built = choice.option.trial.components.find(({ name }) => name === request.name);
        return own === undefined || built === undefined
          ? request
          : { ...request, comment: commentOn(request, own, built) };
      });
    return role === undefined || components.length === 0 ? [] : [{ role, components }];
  });
}

function commentOn(
  request: ComponentRequest,
  { load, by, partitions }: PredictedComponent,
  { proofs, partitioning }: Component,
): string {
  // The last proof is that of the partitioning, which a plan with one partition does not request.
  const used =
    partitioning !== undefined && partitions === 1 && request.ahead === undefined ? proofs.slice(0, -1) : proofs;
  const rules = [...new Set(used.map(({ rule }) => rule))];
  return [
    `Load: ${String(Math.round(load * 100))} % of the bottleneck's.`,
    ...(rules.length === 0 ? [] : [`${rules.length === 1 ? "Rule" : "Rules"}: ${rules.join(", ")}.`]),
    ...(by !== null && (request.by ?? request.ahead) === undefined ? [`The compiler routes by ${by}.`] : []),
    ...(partitioning?.replication !== undefined && partitions > 1 ? ["A coordinator takes one more machine."] : []),
  ].join(" ");
}

/** Formats a speedup with its range, for example `2.6 (2.2 to 3.0) on 20 machines`. */
export function printSpeedup({ speedup, range: [low, high], machines }: PredictedPlan): string {
  const range = low.toFixed(1) === high.toFixed(1) ? "" : ` (${low.toFixed(1)} to ${high.toFixed(1)})`;
  return `${speedup.toFixed(1)}${range} on ${count(machines, "machine")}`;
}

/** Names a component by its role alone, if the role has no other. */
export function printComponent({ components }: PredictedPlan, index: number): string {
  const { role = "", name = "" } = components[index] ?? {};
  return components.filter((one) => one.role === role).length === 1 ? role : `${role}.${name}`;
}
