/**
 * The format of `result.json`, which is written after every trial and from which all tables are rendered.
 */
import type { LatencySummary } from "../../cluster/load/loadMeter.ts";
import type { ClientLoad } from "../../cluster/load/clientPool.ts";
import type { ComponentCount } from "../../cluster/load/runResult.ts";
import type { ProfileEntry } from "../../cluster/supervisor/profile.ts";
import type { ReplayedCost } from "../measure/measurements.ts";
import type { Machine } from "./machine.ts";
import type { MachineUse } from "./machineMeter.ts";

export interface Comparison {
  readonly format: 2;
  readonly name: string;
  readonly machine: Machine;
  readonly settings: Settings;
  /** The first method: a core for each process. Null if it was not requested, or has not begun. */
  readonly capacity: Capacity | null;
  /** The reason that the whole system ran without CPU limits, or null if they applied. */
  readonly unlimitedBecause: string | null;
  /** The reason for an early stop, or null if all trials completed. */
  readonly stoppedBecause: string | null;
  /** The first contender is the baseline. */
  readonly contenders: readonly ContenderSummary[];
  /** The second method: the whole system on this machine. In chronological order. */
  readonly trials: readonly Trial[];
}

export interface Settings {
  /** The share of a core that each protocol process gets. */
  readonly cpuShare: number;
  readonly pairs: number;
  /** The commands in flight during a recording, and at most that many in a run without limits. */
  readonly inFlight: number;
  /** True if the processes talk over plain TCP instead of TLS. */
  readonly plainTcp: boolean;
  /** The minimum length of a reported window. Peak windows are twice as long. */
  readonly seconds: number;
  readonly warmUpSeconds: number;
  /** The number of logical clients, which are distributed over `clientProcesses`. */
  readonly clients: number;
  readonly clientProcesses: number;
}

export interface ContenderSummary {
  readonly name: string;
  /** 0 for the original protocol. */
  readonly partitions: number;
  /** The number of protocol processes. Each models one machine. */
  readonly processes: number;
  readonly topology: readonly ComponentCount[];
}

export interface Capacity {
  /** The reason that a measured process had no core of its own, or null if it had. */
  readonly unpinnedBecause: string | null;
  /** One or more sentences, or null if the method worked. */
  readonly failedBecause: string | null;
  readonly recordings: readonly RecordingSummary[];
  readonly replays: readonly ProcessReplay[];
}

export interface RecordingSummary {
  readonly contender: string;
  readonly commands: number;
  readonly inFlight: number;
  /** Describes the failed activations and undeliverable messages, if there were any. */
  readonly problem: string | null;
}

/** One process, saturated with its recorded traffic. */
export interface ProcessReplay extends ReplayedCost {
  readonly contender: string;
  readonly process: string;
  /** Starts at 1. The survey of all components is round 0. */
  readonly round: number;
}

/** The measurements of one contender in one step of the schedule. */
export interface Trial {
  readonly contender: string;
  /** The round, starting at 1; 0 for the phases before and after the rounds. */
  readonly pair: number;
  readonly seconds: number;
  readonly windows: readonly Window[];
  readonly profile?: Profile;
}

/** A CPU profile of the busiest process, taken without limits. */
export interface Profile {
  readonly process: string;
  readonly entries: readonly ProfileEntry[];
}

export type Purpose =
  /** CPU time per command without limits. That of the original checks the replays against real peers. */
  | "cost"
  /** A step of a load search. */
  | "ramp"
  | "peak"
  /** Latency at half the peak throughput; "unloaded" is that of one command at a time, without limits. */
  | "half"
  | "unloaded";

export interface Window extends MachineUse {
  readonly purpose: Purpose;
  readonly load: ClientLoad;
  /** True if CPU limits applied. */
  readonly limited: boolean;
  readonly seconds: number;
  readonly commandsPerSecond: number;
  readonly latency: LatencySummary;
  /** The share of a core that the busiest client process used. */
  readonly clientShare: number;
  readonly busiest: ProcessWindow;
  /** All protocol processes. Omitted in search windows. */
  readonly processes?: readonly ProcessWindow[];
  /** The reason that the window is invalid, or null if it is valid. */
  readonly discarded: string | null;
}

export interface ProcessWindow {
  readonly name: string;
  /** The share of a core that the process used. */
  readonly share: number;
  readonly microsecondsPerCommand: number;
  readonly messagesPerWrite: number;
}
