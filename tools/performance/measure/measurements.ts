/** The plain data that a measuring process receives and returns. Counts and times are per completed command. */
import type { ProtocolSchema, WorkloadSpec } from "../../../decorators/schema.ts";

/** The protocol and its clients. */
export interface Workload {
  readonly schema: ProtocolSchema | undefined;
  /** Supplies clients if the system has none. `modules` has the absolute paths of the modules that declare roles. */
  readonly generated: { readonly spec: WorkloadSpec; readonly modules: readonly string[] } | undefined;
  /** The absolute path of `bench.ts` or `run.ts`, if there is one. */
  readonly systemModule: string | undefined;
  readonly clients: number;
  readonly variants: readonly Variant[];
  /** The fields inside helper objects, such as `store.votes`, which a profile counts separately. */
  readonly parts?: readonly string[];
}

/**
 * Attributes the runtime's activations of `message` to the compiler's handler `name`, if the column at `path` has a
 * certain value. Without a path, the activations resume that handler's continuations.
 */
export interface Variant {
  readonly role: string;
  readonly name: string;
  readonly message: string;
  readonly path?: readonly string[];
  readonly value?: unknown;
}

/** Selects the form in which a protocol runs. */
export interface Configuration {
  /** The absolute path of the module that exports the rewritten system; undefined for the original. */
  readonly rewrittenModule: string | undefined;
  /** Overrides the partition count of every partitioned component. */
  readonly partitions?: number | undefined;
}

export type Job = { readonly workload: Workload } & (
  | { readonly kind: "profile" }
  | ({ readonly kind: "trial" } & Configuration)
  | ({ readonly kind: "record" } & Configuration & RecordOptions)
  | ({ readonly kind: "replay" } & Configuration & ReplayOptions)
  | ({ readonly kind: "calls" } & CallOptions)
  | ({ readonly kind: "direct" } & CallWindows)
  | { readonly kind: "methods"; readonly file: string }
  | ({ readonly kind: "threads" } & Configuration & CallWindows & ThreadOptions)
);

export interface CallOptions {
  /** Receives the calls. */
  readonly file: string;
  /** The CPU time that the recorded calls may take. */
  readonly seconds: number;
}

export interface CallWindows {
  readonly file: string;
  /** The number of equal parts into which the calls are divided. */
  readonly windows: number;
  readonly inFlight: number;
}

export interface ThreadOptions {
  /** The path of the workers' program. */
  readonly worker: string;
  /** Replaces `worker` if all roles are plain services, each of which has a program. The rewrite is then `service.ts`. */
  readonly plainPrograms?: readonly string[] | undefined;
  /** The number of threads, which is also that of the partitions. */
  readonly threads: number;
  readonly data: string;
}

/** The number of recorded calls, or a clause that says why the classes cannot be called directly. */
export type CallRecording = { readonly calls: number } | { readonly blocker: string };

/** The mean microseconds of a direct call, by `Role.method`. */
export type MethodTimes = { readonly [method: string]: number };

export interface TimedCalls {
  /** The wall-clock time of each window, divided by its calls. */
  readonly microseconds: readonly number[];
  /** The share of the calls that threw, from 0 to 1. */
  readonly failedShare: number;
  readonly firstFailure: string | null;
}

/** The instance whose handlers took longest in a short run, without a transport or a disk. */
export interface BusiestInstance {
  readonly name: string;
  readonly microseconds: number;
}

export interface RecordOptions {
  /** An upper limit. A short recording has fewer commands in flight. */
  readonly inFlight: number;
  /** The CPU time that the recording may take. */
  readonly seconds: number;
  readonly directory: string;
}

export interface ReplayOptions {
  /** See {@link RecordedProcess.file}. */
  readonly file: string;
  /** The least CPU time before the measurement, in which V8 optimises the code, and the least to measure. */
  readonly warmUpSeconds: number;
  readonly seconds: number;
  /** The directory of the TLS files, or undefined for plain TCP. */
  readonly tls: string | undefined;
  /** The parent of the directory for the log. */
  readonly data: string;
  readonly standInCore: number | undefined;
}

export interface Results {
  readonly profile: Profile;
  readonly trial: BusiestInstance;
  readonly record: Recordings;
  readonly replay: Replay;
  readonly calls: CallRecording;
  readonly direct: TimedCalls;
  readonly methods: MethodTimes;
  readonly threads: TimedCalls;
}

/** A message from a measuring process. */
export type Report =
  | { readonly progress: string }
  /** A process that takes turns waits for a message from its parent. */
  | { readonly wantsTurn: true }
  | { readonly result: Results[Job["kind"]] }
  | { readonly error: string; readonly isStalled: boolean };

export interface Recordings {
  readonly failedShare: number;
  readonly commands: number;
  readonly inFlight: number;
  /** The busiest instance of each component that has work. The one whose handlers took longest comes first. */
  readonly processes: readonly RecordedProcess[];
  /** The nodes of the system, as a certificate names them. */
  readonly identities: readonly string[];
  /** Describes the failed activations and undeliverable messages, if there were any. */
  readonly problem?: string | undefined;
}

export interface RecordedProcess {
  /** `Role/id#component.partition` */
  readonly name: string;
  readonly role: string;
  readonly component: string;
  /** The path of its recording, without an extension. */
  readonly file: string;
}

export interface Profile {
  /** The busiest node of each role. */
  readonly roles: { readonly [role: string]: RoleProfile };
  /** The mean number of messages, one after another, that a command takes. */
  readonly hops: number;
  readonly calibration: Calibration;
  readonly hasGeneratedClients: boolean;
  /** Present for services that can be called directly. */
  readonly plain?: MethodTimes | undefined;
  /** False if the commands were too expensive, or the clients too many, to count 100 different operation numbers. */
  readonly coversPeriod: boolean;
  /** Describes the failed activations and undeliverable messages, if there were any. */
  readonly problem?: string | undefined;
  readonly failures: Failures;
}

/** The commands of a profile that failed. The shares are from 0 to 1. */
export interface Failures {
  /** The share that threw or was rejected, and the most common error. */
  readonly rejected: number;
  readonly error: string | undefined;
  readonly unanswered: number;
  /** The share that got no answer because a handler did nothing with it, and the most common such `Role.handler`. */
  readonly ignored: number;
  readonly ignoredBy: string | undefined;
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

/** Costs as ratios to one message in a host, except for `flush`, which is a ratio to the calibrated flush. */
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
  /** The work of a loan on a partition and then on the coordinator: for each vote or commit, and for each copied value. */
  readonly loanStep: number;
  readonly lentValue: number;
  /** The time that a small call and its reply add on the application's thread, and on a worker. */
  readonly callOnMain: number;
  readonly callOnWorker: number;
}

export interface RoleProfile {
  readonly node: string;
  readonly nodes: number;
  /** The handlers that ran in the measured windows. */
  readonly handlers: { readonly [handler: string]: HandlerProfile };
  /** The state at the end of the run. */
  readonly sizes: { readonly [field: string]: FieldSize };
  /** The handlers that ran at any time, on any node. */
  readonly ran: readonly string[];
  /** The times of the fastest and of the slowest window, relative to the reported time. */
  readonly range: readonly [number, number];
}

export interface FieldSize {
  readonly entries: number;
  /** The primitives and objects at any depth. */
  readonly values: number;
}

export interface HandlerProfile {
  readonly activations: number;
  /** Those of them that follow the clock and not the load: ticks, and the heartbeats that ticks send. */
  readonly periodic?: { readonly activations: number; readonly perSecond: number };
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
  /**
   * How often each combination of effects occurs in one activation: `send Role.message`, `read field`, `write field`.
   * An activation may also `use`, `change`, `count`, `scan` or `scan inside` a field. `key field 2` is an access under
   * its second distinct key.
   */
  readonly paths: readonly { readonly effects: readonly string[]; readonly activations: number }[];
  /** The hot values of each column of the payload, and of `from.id`. The hottest comes first. */
  readonly columns: { readonly [column: string]: readonly HotValue[] };
  /** The calls of each pure function, if there are any. `microseconds` includes their time. */
  readonly pure?: { readonly [name: string]: PureCalls };
  /** The calls of each stage, if there are any. All other counts and times include them. */
  readonly stages?: { readonly [name: string]: StageCalls };
}

export interface StageCalls extends Pick<HandlerProfile, "microseconds" | "bytes" | "columns"> {
  readonly calls: number;
}

export interface PureCalls {
  readonly calls: number;
  readonly microseconds: number;
  /** How often a front would run the function for those calls. */
  readonly evaluations: number;
  /** The calls whose operands and result a front could forward, and the size of those. */
  readonly usable: number;
  readonly bytes: number;
}

export interface Traffic {
  readonly messages: number;
  readonly bytes: number;
  readonly nodes: number;
  /** Each of the messages has a deadline, and gets a reply. */
  readonly areRequests?: true;
  /** Pairs of a column of the received message and a column of the sent one that were always equal. */
  readonly copies: readonly Copy[];
}

export type Copy = readonly [received: string, sent: string];

/** A value that stays frequent throughout the run, with its share of the messages from 0 to 1. */
export type HotValue = readonly [value: string | number | boolean, share: number];

/** The cost of one saturated process, or the way in which it behaved differently than in the recording. */
export type Replay = ReplayedCost | { readonly divergence: string };

export interface ReplayedCost {
  /** The CPU time for each command of the whole system. */
  readonly microseconds: number;
  /** The share of the time in which the process ran, from 0 to 1. */
  readonly utilisation: number;
  readonly messagesPerWrite: number;
}
