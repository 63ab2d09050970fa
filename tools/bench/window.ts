/** One measured window of a running system, and whether it says anything about that system. */
import type { ClientLoad } from "../cluster/clients/clientPool.ts";
import type { ProcessResult, RunResult } from "../cluster/runResult.ts";
import type { Throttling } from "./cpuGroups.ts";
import type { MachineUse } from "./machineMeter.ts";
import type { ProcessWindow, Purpose, Window } from "./result.ts";

export interface WindowReading {
  readonly purpose: Purpose;
  readonly load: ClientLoad;
  readonly run: RunResult;
  readonly machine: MachineUse;
  /** The part of a core that each process used, where that is known; else they say it themselves. */
  readonly cpu: ReadonlyMap<string, number>;
  /** By process; undefined when there was no limit. */
  readonly throttling: ReadonlyMap<string, Throttling> | undefined;
}

/** What makes a window say something about clients or the machine instead. */
const BUSY_CLIENT = 0.9;
const LEAST_IDLE = 0.03;
const MOST_STEAL = 0.05;

export function describeWindow({ purpose, load, run, machine, cpu, throttling }: WindowReading): Window {
  const shareOf = ({ name, cpuMicroseconds, seconds }: ProcessResult): number =>
    cpu.get(name) ?? cpuMicroseconds / 1e6 / seconds;
  const clients = run.processes.filter(({ kind }) => kind === "clients").map(shareOf);
  const processes = run.processes
    .filter(({ kind }) => kind === "protocol")
    .map((process): ProcessWindow => {
      const { periods, throttled } = throttling?.get(process.name) ?? { periods: 0, throttled: 0 };
      const share = shareOf(process);
      return {
        name: process.name,
        share,
        microsecondsPerCommand: run.commandsPerSecond === 0 ? 0 : (share * 1e6) / run.commandsPerSecond,
        messagesPerWrite: process.messagesPerWrite,
        throttled: periods === 0 ? 0 : throttled / periods,
      };
    });
  const [first, ...others] = processes;
  if (first === undefined) throw new Error("A system without processes was measured.");
  const clientShare = Math.max(0, ...clients);
  return {
    purpose,
    load,
    limited: throttling !== undefined,
    seconds: run.seconds,
    commandsPerSecond: run.commandsPerSecond,
    latency: run.latency,
    ...machine,
    clientShare,
    busiest: others.reduce((most, next) => (next.share > most.share ? next : most), first),
    ...(purpose !== "ramp" && { processes }),
    discarded: whyNotToCount(run, machine, clientShare, throttling !== undefined),
  };
}

/** Without limits processes may wait for a core: then what they need of it is measured, and not how much they get done. */
function whyNotToCount(
  run: RunResult,
  { idle, steal }: MachineUse,
  clientShare: number,
  limited: boolean,
): string | null {
  const failed = run.processes.find(({ failures }) => failures > 0);
  if (failed !== undefined) return `handlers of ${failed.name} failed`;
  if (run.processes.some(({ rejected = 0 }) => rejected > 0)) return "messages were rejected";
  if (run.commands === 0) return "no command completed";
  if (limited && clientShare > BUSY_CLIENT) return "the clients had no time left";
  if (limited && idle < LEAST_IDLE) return "the machine had no time left";
  if (steal > MOST_STEAL) return "the machine was taken away";
  return null;
}
