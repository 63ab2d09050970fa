/** What the main thread and its workers tell each other, apart from the messages of the system. */
import type { MessagePort } from "node:worker_threads";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { StartingValue } from "../kernel/constants/digests.ts";
import type { Membership } from "../kernel/system/membership.ts";
import type { SystemDefinition } from "../kernel/system/system.ts";

/** A system as data. Classes cannot cross threads, so each worker finds them in its own copy of the program. */
export interface SystemData extends Pick<SystemDefinition, "name" | "checkOwnership"> {
  /** The name of each role's class, and the constructor arguments of its nodes, by id. */
  readonly roles: readonly {
    readonly className: string;
    readonly configurations: { readonly [id: string]: readonly unknown[] };
  }[];
  /** The Buffers among those arguments, which arrive as plain `Uint8Array`s. */
  readonly buffers: readonly Uint8Array[];
  readonly schema: ProtocolSchema;
  readonly membership: Membership;
}

/** A worker finds this in `workerData.riven`. */
export interface WorkerSetup {
  readonly system: SystemData;
  /** The directory for durable state, which the main thread has locked. */
  readonly data: string | undefined;
  readonly thread: number;
  readonly ports: readonly (MessagePort | undefined)[];
  /** The memory of `Backlogs`. */
  readonly backlogs: SharedArrayBuffer;
}

/** What a worker has loaded, for the comparison with the other threads. */
export interface WorkerDescription {
  /** See `Deployment.version`. */
  readonly version: string;
  /** The digests of the constants, and of the initial state of its nodes. */
  readonly values: readonly StartingValue[];
}

/** A worker answers each command, in order. It answers `describe` once it has recovered its durable state. */
export type Command = "describe" | "start" | "finish" | "settle" | "stop" | "flushOutput";

export type WorkerReport =
  | { readonly kind: "log"; readonly line: string; readonly level: "info" | undefined }
  | { readonly kind: "done"; readonly description: WorkerDescription | undefined };
