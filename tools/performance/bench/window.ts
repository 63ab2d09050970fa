/** Converts the readings of one measurement window into a result, and checks its validity. */
import type { ClientLoad } from "../../cluster/load/clientPool.ts";
import type { ProcessResult, RunResult } from "../../cluster/load/runResult.ts";
import type { MachineUse } from "./machineMeter.ts";
import type { ProcessWindow, Purpose, Window } from "./result.ts";

export interface WindowReading {
  readonly purpose: Purpose;
  readonly load: ClientLoad;
  readonly run: RunResult;
  readonly machine: MachineUse;
  /**
   * The share of a core that each process used according to the kernel. Missing processes fall back to their own
   * reports.
   */
  readonly cpu: ReadonlyMap<string, number>;
  /** True if CPU limits applied. */
  readonly limited: boolean;
}

/** Beyond these thresholds, a window measures the clients or the machine instead of the protocol. */
const BUSY_CLIENT = 0.9;
const MIN_IDLE = 0.03;
const MAX_STEAL = 0.05;

export function describeWindow({ purpose, load, run, machine, cpu, limited }: WindowReading): Window {
  const shareOf = ({ name, cpuMicroseconds, seconds }: ProcessResult): number =>
    cpu.get(name) ?? cpuMicroseconds / 1e6 / seconds;
  const clients = run.processes.filter(({ kind }) => kind === "clients").map(shareOf);
  const processes = run.processes
    .filter(({ kind }) => kind === "protocol")
    .map((process): ProcessWindow => {
      const share = shareOf(process);
      return {
        name: process.name,
        share,
        microsecondsPerCommand: run.commandsPerSecond === 0 ? 0 : (share * 1e6) / run.commandsPerSecond,
        messagesPerWrite: process.messagesPerWrite,
      };
    });
  const [first, ...others] = processes;
  if (first === undefined) throw new Error("The measured system has no processes.");
  const clientShare = Math.max(0, ...clients);
  return {
    purpose,
    load,
    limited,
    seconds: run.seconds,
    commandsPerSecond: run.commandsPerSecond,
    latency: run.latency,
    ...machine,
    clientShare,
    busiest: others.reduce((max, next) => (next.share > max.share ? next : max), first),
    ...(purpose !== "ramp" && { processes }),
    discarded: findDiscardReason(run, machine, clientShare, limited),
  };
}

/**
 * Saturation invalidates only limited windows. Unlimited windows measure CPU cost, which excludes waiting for a core.
 */
function findDiscardReason(
  run: RunResult,
  { idle, steal }: MachineUse,
  clientShare: number,
  limited: boolean,
): string | null {
  const failed = run.processes.find(({ failures }) => failures > 0);
  if (failed !== undefined) return `handlers of ${failed.name} failed`;
  if (run.processes.some(({ rejected = 0 }) => rejected > 0)) return "messages were rejected";
  if (run.commands === 0) return "no command completed";
  if (limited && clientShare > BUSY_CLIENT) return "saturated clients";
  if (limited && idle < MIN_IDLE) return "saturated machine";
  if (steal > MAX_STEAL) return "high steal time";
  return null;
}
