/** What the supervisor and its processes tell each other, over the channel that `fork` gives them. */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import type { ClientLoad } from "../clients/clientPool.ts";
import type { LoadMeasurement } from "../clients/loadMeter.ts";
import type { ProcessMeasurement } from "../runResult.ts";
import type { ProcessEpoch, ProcessAddress, SystemDefinition } from "../../../runtime/index.ts";
import type { ProfileEntry } from "./profile.ts";

/** Everything a process needs to know to become its part of the run. */
export interface ProcessPlan extends ProcessEpoch {
  /** `Leader/leader#main.0`, or `clients.1`, or `relay`. */
  readonly name: string;
  readonly kind: "protocol" | "clients" | "relay";
  /** The numbers of the instances that it runs. */
  readonly instances: readonly number[];
  /** 0 for any free port. Clients do not listen. */
  readonly port: number | undefined;
  /** Where a relay takes clients; 0 for any free port. */
  readonly relayPort?: number | undefined;
}

/** What all processes of a run have in common; each lays out the same deployment from it. */
export interface RunPlan {
  /** The absolute path of the module whose default export is the system. */
  readonly modulePath: string;
  /** The absolute path of the module whose default export is the rewritten system; undefined to run it as written. */
  readonly rewrittenPath: string | undefined;
  /** The supervisor's schema, which the module at `modulePath` need not contain. */
  readonly schema: ProtocolSchema | undefined;
  /** Present when there is no module at `modulePath`, and each process generates the system. */
  readonly generated?: SystemDefinition["generated"];
  readonly clients: number;
  readonly inflight: number;
  readonly partitions: number | undefined;
  /** The absolute path of the directory for durable state. */
  readonly data: string;
  /** After how long a client gives an operation up; undefined for never. */
  readonly giveUpSeconds: number | undefined;
}

export type ToChild =
  /** Comes with the server that locks the data directory. */
  | { readonly kind: "lock" }
  | { readonly kind: "initialize"; readonly run: RunPlan; readonly process: ProcessPlan }
  | { readonly kind: "join"; readonly processes: readonly ProcessAddress[] }
  | { readonly kind: "start" }
  /** From now on clients do this. */
  | { readonly kind: "load"; readonly load: ClientLoad }
  | { readonly kind: "begin" }
  | { readonly kind: "end" }
  | { readonly kind: "profile"; readonly seconds: number }
  /** Take no more work, and do what is decided. */
  | { readonly kind: "settle" }
  | { readonly kind: "stop" };

export type FromChild =
  | {
      readonly kind: "listening";
      readonly port?: number;
      /** Whether its end takes volatile state along. */
      readonly hasVolatileState: boolean;
    }
  | { readonly kind: "joined" }
  | { readonly kind: "started"; /** Of a relay: where it takes clients. */ readonly relayPort?: number }
  | { readonly kind: "measured"; readonly process: ProcessMeasurement; readonly load?: LoadMeasurement }
  | { readonly kind: "profiled"; readonly entries: readonly ProfileEntry[] }
  | { readonly kind: "settled" }
  | { readonly kind: "signalled"; readonly signal: NodeJS.Signals }
  | { readonly kind: "log"; readonly line: string }
  | {
      readonly kind: "failed";
      readonly message: string;
      /** Whether it is another process that could not be reached. */
      readonly isPeerUnreachable?: boolean;
    };
