/** The setup, commands and reports between the main thread and its workers. */
import type { MessagePort } from "node:worker_threads";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { LogReports } from "../parts/durable/durability/inspectData.ts";
import type { StartingValue } from "../state/constants/digests.ts";
import type { Members } from "../system/layOut.ts";
import type { ConsoleOutput } from "./consoleOutput.ts";
import type { PureSample } from "./pureAudit.ts";

/** The data that each worker gets of a system, or of a plain service. */
export interface CommonData {
  readonly name: string;
  /** The objects in the arguments of constructors that arrive with another prototype: Buffers, and records without one. */
  readonly reshaped: readonly object[];
}

export interface PlainData extends CommonData {
  /** The arguments of the constructor. */
  readonly configuration: readonly unknown[];
}

/** A system as data. Classes cannot cross threads, so each worker finds them in its own copy of the program. */
export interface SystemData extends CommonData {
  readonly checkOwnership: boolean;
  /** The nodes of each role, with their constructors' arguments. */
  readonly members: readonly (Omit<Members, "roleClass"> & { readonly role: string; readonly className: string })[];
  readonly schema: ProtocolSchema;
  readonly isRewritten: boolean;
  /** `service` has started it. */
  readonly isService: boolean;
  readonly partitions: number | undefined;
}

/** A worker finds this in `workerData.riven`. */
export interface WorkerSetup<System extends CommonData = CommonData> {
  readonly system: System;
  /** The directory for durable state, which the main thread has locked. */
  readonly data: string | undefined;
  /** The `process.env` that the modules see while they load. */
  readonly environment: NodeJS.ProcessEnv;
  readonly thread: number;
  /** The option of that name. A service that is not partitioned has one worker, and computes ahead on this many. */
  readonly threads: number;
  readonly ports: readonly (MessagePort | undefined)[];
  /** Carries each {@link WorkerReport}. */
  readonly reports: MessagePort;
  /** The memory of `Backlogs`. */
  readonly backlogs: SharedArrayBuffer;
  /** The memory of `CauseTable`, if a hosted system calls the application back. */
  readonly causes?: SharedArrayBuffer | undefined;
  /** The memory of this worker's `Activity`. */
  readonly activity: SharedArrayBuffer;
}

/** The digests of a worker's rewrite and values, for the comparison with the other threads. */
export interface WorkerDescription {
  /** See `Deployment.version`. */
  readonly version: string;
  /** The digests of the constants, and of the initial state of its nodes. */
  readonly values: readonly StartingValue[];
  readonly builtIns: readonly StartingValue[];
  /** The settings from which the caller of a plain service computes keys. */
  readonly keySettings?: Uint8Array | undefined;
}

/** The result of each command. A worker answers them in order. */
export interface Answers {
  /** The first command reads the worker's logs, and changes nothing. */
  readonly inspect: LogReports;
  /** The second lets the worker construct its instances, and write to their logs. */
  readonly open: WorkerDescription;
  readonly start: undefined;
  readonly finish: undefined;
  readonly settle: undefined;
  /** These two deliver the logs, and tell whether a timeout or a port's reply is still due. */
  readonly stop: boolean;
  readonly prepareExit: boolean;
}

export type WorkerCommand = keyof Answers;

export type WorkerReport =
  | ConsoleOutput
  | { readonly kind: "log"; readonly line: string; readonly level: "info" | undefined }
  | { readonly kind: "method"; readonly method: string }
  | { readonly kind: "sample"; readonly sample: PureSample }
  | { readonly kind: "failure"; readonly reason: string }
  | { readonly kind: "done"; readonly answer: Answers[WorkerCommand] };
