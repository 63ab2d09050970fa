import type { RunResult } from "./runResult.ts";

/** Formats a result as a short summary that ends with a newline. */
export function printRunResult(result: RunResult): string {
  const { load, latency, busiest } = result;
  const components = result.topology
    .map(({ component, instances }) => `${component} x ${String(instances)}`)
    .join(", ");
  const errors = result.processes.reduce(
    (sum, { failures, deadLetters, dropped, shed = 0, fragmentsDropped = 0 }) =>
      sum + failures + deadLetters + dropped + shed + fragmentsDropped,
    0,
  );
  const total = (name: "held" | "parked" | "rounds" | "stopped" | "fragments" | "rejected"): number =>
    result.processes.reduce((sum, process) => sum + (process[name] ?? 0), 0);
  const [held, parked, rounds] = [total("held"), total("parked"), total("rounds")];
  const lines = [
    `${result.system}, ${result.rewritten ? "rewritten" : "as written"}, ${result.transport}: ${components}`,
    `load       ${String(load.clients)} clients x ${String(load.inflight)} in flight, ${result.seconds.toFixed(1)} s`,
    `commands   ${Math.round(result.commandsPerSecond).toString()} per second`,
    `latency    p50 ${milliseconds(latency.p50Microseconds)}, p99 ${milliseconds(latency.p99Microseconds)}`,
    `CPU        ${busiest.cpuMicrosecondsPerCommand.toFixed(1)} µs per command ${result.transport === "memory" ? "in total, including clients" : `in ${busiest.name}`}`,
    ...(held + parked === 0
      ? []
      : [`waited     ${String(held)} messages held for acknowledgements, ${String(parked)} parked for an entry`]),
    ...(rounds === 0
      ? []
      : [
          `barriers   ${String(rounds)} rounds, ${String(total("stopped"))} messages queued, ${String(total("fragments"))} fragments received`,
        ]),
    ...(errors === 0 ? [] : [`errors     ${String(errors)} failures, dead letters and dropped messages`]),
    ...(total("rejected") === 0
      ? []
      : [`rejected   ${String(total("rejected"))} messages had an invalid payload or sender`]),
    ...(result.validated ? [] : ["input      not validated: no schema describes all roles (riven build writes one)"]),
  ];
  return `${lines.join("\n")}\n`;
}

function milliseconds(microseconds: number): string {
  return `${(microseconds / 1000).toFixed(2)} ms`;
}
