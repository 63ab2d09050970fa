/** The plain data that a measuring process receives and returns. Counts and times are per completed command. */
import type { WorkloadSpec } from "../../../decorators/schema.ts";
import type { Load } from "./steadyRun.ts";

/** The protocol and its clients. */
export interface Workload {
  readonly spec: WorkloadSpec;
  /** The absolute paths of the modules that declare roles. */
  readonly roleModules: readonly string[];
  /** The absolute path of `bench.ts` or `run.ts`, if there is one. */
  readonly systemModule: string | undefined;
  readonly clients: number;
  readonly variants: readonly Variant[];
}

/**
 * Attributes the runtime's activations of `message` to the compiler's handler `name`, if the column at `path` has a certain
 * value. Without a path, the activations resume that handler's continuations.
 */
export interface Variant {
  readonly role: string;
  readonly name: string;
  readonly message: string;
  readonly path?: readonly string[];
  readonly value?: unknown;
}

export type Job = { readonly workload: Workload } & (
  | { readonly kind: "profile" }
  | {
      readonly kind: "record";
      readonly load: Load;
      /** Undefined for the original protocol. */
      readonly rewrittenModule: string | undefined;
      /** The components to record, each with the node that is busiest and the file to write. */
      readonly components: readonly RecordedComponent[];
    }
  | { readonly kind: "replay"; readonly rewrittenModule: string | undefined; readonly file: string }
);

export interface RecordedComponent {
  readonly role: string;
  readonly node: string;
  readonly component: string;
  readonly file: string;
}

export interface Results {
  readonly profile: Profile;
  readonly record: null;
  readonly replay: Replay;
}

export type Answer =
  { readonly result: Results[Job["kind"]] } | { readonly error: string; readonly isStalled: boolean };

export interface Profile {
  /** The busiest node of each role. */
  readonly roles: { readonly [role: string]: RoleProfile };
  /** The mean number of messages, one after another, that a command takes. */
  readonly hops: number;
  /** The CPU time of all nodes and clients together, in microseconds. */
  readonly totalMicroseconds: number;
  readonly calibration: Calibration;
  readonly hasGeneratedClients: boolean;
  /** False if the commands were too expensive, or the clients too many, to count 100 different operation numbers. */
  readonly coversPeriod: boolean;
  /** The first failed activation or undeliverable message, if there was one. */
  readonly problem?: string | undefined;
}

/** The speed of this machine, in microseconds of CPU time. */
export interface Calibration {
  /** The cost to a host of sending or of receiving one small message. */
  readonly message: number;
  /** One write to a socket, with the wake-up and the read that it causes. */
  readonly flush: number;
  /** Replaces the shipped prices, so that a benchmark can fit them. */
  readonly prices?: Prices;
}

/** Costs as ratios to one message in a host, except for `flush`, which is a ratio to the calibrated flush, and `overhead`. */
export interface Prices {
  readonly message: number;
  readonly hundredBytes: number;
  readonly stateOperation: number;
  readonly timer: number;
  readonly record: number;
  /** The costs outside the host, which a profile does not include: framing, encryption, the kernel and the log file. */
  readonly transportedMessage: number;
  readonly transportedHundredBytes: number;
  readonly writtenRecord: number;
  readonly flush: number;
  /**
   * The cost per command, in flushes, that a busy process pays, up to one flush for two messages. It is empirical: in the
   * stored results it does not fall with the load. Those come from processes that share two cores and their caches.
   */
  readonly overhead: number;
}

export interface RoleProfile {
  readonly node: string;
  readonly nodes: number;
  /** The handlers that ran in the measured windows. */
  readonly handlers: { readonly [handler: string]: HandlerProfile };
  /** The handlers that ran at any time, on any node. */
  readonly ran: readonly string[];
  /** The times of the fastest and of the slowest window, relative to the reported time. */
  readonly range: readonly [number, number];
}

export interface HandlerProfile {
  readonly activations: number;
  /** The whole activation: decoding, the handler, encoding and the log record. The transport is not included. */
  readonly microseconds: number;
  /** The payloads that the handler receives. */
  readonly bytes: number;
  /** The number of nodes of each role that send to the handler. */
  readonly senders: { readonly [role: string]: number };
  /** By `Role.message`. `nodes` is the number of distinct receivers. */
  readonly sends: { readonly [message: string]: Traffic };
  /** The reads and writes of each field. */
  readonly operations: { readonly [field: string]: number };
  readonly timers: number;
  readonly records: number;
  /** How often each combination of effects occurs in one activation: `send Role.message`, `read field`, `write field`. */
  readonly paths: readonly { readonly effects: readonly string[]; readonly activations: number }[];
  /** The hot values of each column of the payload, and of `from.id`. The hottest comes first. */
  readonly columns: { readonly [column: string]: readonly HotValue[] };
}

export interface Traffic {
  readonly messages: number;
  readonly bytes: number;
  readonly nodes: number;
  /** Pairs of a column of the received message and a column of the sent one that were always equal. */
  readonly copies: readonly Copy[];
}

export type Copy = readonly [received: string, sent: string];

/** A value that stays frequent throughout the run, with its share of the messages from 0 to 1. */
export type HotValue = readonly [value: string | number | boolean, share: number];

/** The cost of one instance, run alone. */
export interface Replay {
  /** The CPU time in each measured window, in microseconds. */
  readonly windows: readonly number[];
  /** False if the instance behaved differently than in the recording. The windows are then those of the recording. */
  readonly isFaithful: boolean;
  readonly records: number;
  /** The messages sent and received, and their payloads. */
  readonly messages: number;
  readonly bytes: number;
}
