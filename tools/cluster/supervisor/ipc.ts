/** The IPC messages between the supervisor and its child processes. */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import type { ClientLoad } from "../load/clientPool.ts";
import type { LoadMeasurement } from "../load/loadMeter.ts";
import type { ProcessMeasurement } from "../load/runResult.ts";
import type { SystemDefinition } from "../../../runtime/index.ts";

/** The configuration of one process. */
export interface ProcessPlan {
  /** A name such as `Leader/leader#main.0`, `clients.1` or `relay`. */
  readonly name: string;
  readonly kind: "protocol" | "clients" | "relay";
  /** The numbers of the instances that it runs. */
  readonly instances: readonly number[];
  /** The port, or 0 for any free port. It is undefined for clients, which do not listen. */
  readonly port: number | undefined;
  /** The port on which a relay accepts clients, or 0 for any free port. */
  readonly relayPort?: number | undefined;
}

/** The configuration that all processes share. Each derives the same deployment from it. */
export interface RunPlan {
  /** The absolute path of the module whose default export is the system. */
  readonly modulePath: string;
  /** The absolute path of the module whose default export is the rewritten system; undefined to run it as written. */
  readonly rewrittenPath: string | undefined;
  /** The supervisor's schema, which the module at `modulePath` need not contain. */
  readonly schema: ProtocolSchema | undefined;
  /** Present when `modulePath` supplies no driver, and each process generates the system. */
  readonly generated?: SystemDefinition["generated"];
  readonly clients: number;
  readonly inflight: number;
  readonly partitions: number | undefined;
  /** The absolute path of the directory for durable state. */
  readonly data: string;
  /** The timeout of a client operation, or undefined for none. */
  readonly giveUpSeconds: number | undefined;
}

/** The name and the id of the cluster that a run forms. Each run has its own certificate authority. */
export const RUN_CLUSTER = "local";

/** A protocol process, as the others see it. */
export interface ProcessAddress extends Pick<ProcessPlan, "name" | "instances"> {
  /** Undefined while the process is not listening. */
  readonly port: number | undefined;
}

/** The calls that a child executes, in their order. Arguments and results are JSON. */
export interface ChildCommands {
  /** Returns the port, and whether a crash of this process loses volatile state. */
  describe(): { readonly port?: number; readonly hasVolatileState: boolean };
  place(processes: readonly ProcessAddress[]): void;
  /** Resolves once the process is connected to every listening process, or is running. It delays no later call. */
  until(condition: "joined" | "running"): Promise<void>;
  /** Returns the port of a relay. */
  start(): Promise<number> | undefined;
  /** Replaces the clients' load. */
  load(load: ClientLoad): void;
  beginWindow(): void;
  endWindow(): { readonly process: ProcessMeasurement; readonly load: LoadMeasurement | undefined };
  /** Stops the clients and completes the decided barrier rounds. */
  settle(): Promise<void>;
  stop(): Promise<void>;
}

export type Command = keyof ChildCommands;
export type ResultOf<C extends Command> = Awaited<ReturnType<ChildCommands[C]>>;

/** The supervisor owns the data directory, so a process asks it before and after opening its logs. */
export type StoreStep = "beginIncarnation" | "recordLogs";

export interface Assignment {
  readonly run: RunPlan;
  readonly process: ProcessPlan;
  readonly processes: readonly ProcessAddress[];
  /** The directory of the process's TLS files, or undefined for plain TCP. */
  readonly tls: string | undefined;
}

export type ToChild =
  /** Sent with the server handle that locks the data directory. */
  | { readonly kind: "lock" }
  | ({ readonly kind: "initialize" } & Assignment)
  | { readonly kind: "call"; readonly id: number; readonly command: Command; readonly args: readonly unknown[] }
  /** The answer to `store`. */
  | { readonly kind: "stored"; readonly incarnation: number };

export type FromChild =
  | { readonly kind: "result"; readonly id: number; readonly result?: unknown }
  | { readonly kind: "store"; readonly step: StoreStep }
  | { readonly kind: "signalled"; readonly signal: NodeJS.Signals }
  | { readonly kind: "log"; readonly line: string }
  | { readonly kind: "failed"; readonly message: string };
