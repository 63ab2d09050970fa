/**
 * What a comparison under load has measured: plain data, written to a file after every trial, from which tables and plots
 * are made. Keys are added, never renamed or removed.
 */
import type { LatencySummary } from "../cluster/clients/loadMeter.ts";
import type { ClientLoad } from "../cluster/clients/clientPool.ts";
import type { ComponentCount } from "../cluster/runResult.ts";
import type { ProfileEntry } from "../cluster/supervisor/profile.ts";
import type { Machine } from "./machine.ts";

export interface Comparison {
  readonly format: 1;
  readonly name: string;
  readonly machine: Machine;
  readonly settings: Settings;
  /** Why every process could not be given the same small machine, when that was asked for. */
  readonly unlimitedBecause: string | null;
  /** Why it ended before all trials were made; null when it did not. */
  readonly stoppedBecause: string | null;
  /** The first one is what the others are compared with. */
  readonly contenders: readonly ContenderSummary[];
  /** In the order in which they were made. */
  readonly trials: readonly Trial[];
}

export interface Settings {
  /** The part of a core that each process of the protocol gets. */
  readonly cpuShare: number;
  readonly pairs: number;
  /** In a round all contenders run at once, instead of taking turns. */
  readonly together?: boolean;
  /** The length of the windows that count, at least; that of a peak is twice as long. */
  readonly seconds: number;
  readonly warmUpSeconds: number;
  /** Logical clients, and the processes that they are in. */
  readonly clients: number;
  readonly clientProcesses: number;
  /** Clients draw nothing by chance: their n-th operation is always the same. So there is no seed to set. */
  readonly seeds: readonly number[];
}

export interface ContenderSummary {
  readonly name: string;
  /** The horizontal place in plots; 0 for what was not rewritten. */
  readonly partitions: number;
  /** Processes of the protocol: machines, where each has one of its own. */
  readonly processes: number;
  readonly topology: readonly ComponentCount[];
}

/** One turn of one contender. */
export interface Trial {
  readonly contender: string;
  /** The round, counted from 1; 0 for what is done before the rounds, and after them. */
  readonly pair: number;
  readonly seconds: number;
  readonly windows: readonly Window[];
  readonly profile?: Profile;
}

/** Where the busiest process spends its time, without limits. */
export interface Profile {
  readonly process: string;
  readonly entries: readonly ProfileEntry[];
}

/** What a window was measured for. */
export type Purpose =
  /** CPU for each command without limits, at the load at which the busiest process needs least for it. */
  | "cost"
  /** On the way to the peak. */
  | "ramp"
  | "peak"
  /** Latency at half the peak, and with next to no load. */
  | "half"
  | "unloaded";

export interface Window {
  readonly purpose: Purpose;
  readonly load: ClientLoad;
  /** Whether the processes had a limit. */
  readonly limited: boolean;
  readonly seconds: number;
  readonly commandsPerSecond: number;
  readonly latency: LatencySummary;
  /** Parts of the whole machine's time, from 0 to 1. */
  readonly idle: number;
  readonly steal: number;
  /** The part of a core that the busiest process of clients used. */
  readonly clientShare: number;
  readonly busiest: ProcessWindow;
  /** All processes of the protocol; left out on the way to the peak. */
  readonly processes?: readonly ProcessWindow[];
  /** Why it does not count; null when it does. */
  readonly discarded: string | null;
}

export interface ProcessWindow {
  readonly name: string;
  /** The part of a core that it used. */
  readonly share: number;
  readonly microsecondsPerCommand: number;
  readonly messagesPerWrite: number;
  /** The part of the periods in which it used up what it had been given; 0 without a limit. */
  readonly throttled: number;
}
