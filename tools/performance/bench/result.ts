/** The format of `result.json`, from which all tables are rendered. */
import type { LatencySummary } from "../../cluster/load/loadMeter.ts";
import type { ComponentCount } from "../../cluster/load/runResult.ts";
import type { ReplayedCost, TimedCalls } from "../measure/measurements.ts";
import type { Machine } from "./machine.ts";

export interface Comparison {
  readonly format: 3;
  readonly name: string;
  readonly machine: Machine;
  readonly settings: Settings;
  /** The reason for an early stop, or null if the comparison completed. */
  readonly stoppedBecause: string | null;
  /** Absent if no role is rewritten. */
  readonly threads?: ThreadComparison | undefined;
  /** The forms that were measured as a cluster, if any. The first is the baseline. */
  readonly contenders: readonly ContenderSummary[];
  /** Null until the first recording has ended. */
  readonly capacity: Capacity | null;
  readonly latencies: readonly IdleLatency[];
}

export type ThreadComparison =
  | MeasuredThreads
  /** `reason` is a clause. */
  | { readonly kind: "noDirectCall"; readonly reason: string }
  /** `reason` is one or more sentences. */
  | { readonly kind: "failed"; readonly reason: string };

export interface MeasuredThreads {
  readonly kind: "measured";
  readonly threads: number;
  readonly callsPerRound: number;
  /** The threads stored durable fields, which the plain classes keep only in memory. */
  readonly isDurable: boolean;
  readonly direct: TimedCalls;
  readonly threaded: TimedCalls;
}

export interface Settings {
  readonly pairs: number;
  /** The commands in flight during a recording, and on threads. */
  readonly inFlight: number;
  /** True if the processes talk over plain TCP instead of TLS. */
  readonly plainTcp: boolean;
  /** The length of a window. Recordings, replays and warm-ups scale with it. */
  readonly seconds: number;
  /** Replaces the times that scale with the window. A recording takes longer if it needs that for all commands in flight. */
  readonly durations?: Durations;
  readonly clients: number;
}

/** The CPU time that a recording may take, and the least that a replay spends on its warm-up and on its measurement. */
export interface Durations {
  readonly recordingSeconds: number;
  readonly warmUpSeconds: number;
  readonly replaySeconds: number;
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
  /** One or more sentences, or null if the capacity was measured. */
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

/** The latency of one command at a time. */
export interface IdleLatency extends LatencySummary {
  readonly contender: string;
}
