/** The definition of a system, as `run.ts` gives it, and that of its rewrite, as `rewritten/index.ts` does. */
import type { ModuleConstant } from "../state/constants/moduleConstant.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import type { BuiltSources, ProtocolSchema, WorkloadSpec } from "../../decorators/schema.ts";
import type { ExternalEvent, Snapshot } from "../../decorators/snapshot.ts";
import type { RoutingTable } from "../wire/routing/routingTable.ts";
import type { HostedLinks } from "../../decorators/plainService.ts";
import type { Packing } from "./packing.ts";
import type { LogicalAddress } from "../wire/address.ts";

/** A constructible class: a role that is not external, or one of its components. */
export type NodeClass = new (...args: never[]) => object;

/** The nodes of one role. */
export interface RoleInstances {
  readonly role: NodeClass;
  readonly ids: readonly string[];
  /** The constructor arguments of the nodes that have none of their own. All instances of a node get equal copies. */
  readonly configuration?: readonly unknown[];
  /** The constructor arguments of single nodes, by id. */
  readonly configurations?: { readonly [id: string]: readonly unknown[] };
}

/**
 * A closed-loop client: an external role, extended by a class that issues operations.
 *
 * `request(n)` sends the messages of the client's n-th operation (counting from 0) and returns the operation's id. It
 * may instead return a promise, such as that of a call to an `@Ask` handler: the operation completes when the promise
 * settles. The handlers of the external role return the id of the operation that the received message completes, or
 * undefined.
 */
export interface ClientDriver {
  /**
   * @param choose Given only by the simulator. Choices made with it are recorded, replayed and shrunk with the run.
   * @returns the operation's id, or undefined if the client does not wait for its completion.
   */
  request(n: number, choose?: Choose): string | undefined | Promise<unknown>;
}

/** Returns an integer from 0 to `n - 1`. */
export type Choose = (n: number) => number;

/**
 * The behaviour of generated clients.
 *
 * - `generated`: a few distinct keys, literals from the source, and values received earlier
 * - `boundary`: the same, mixed with values such as `""`, `Infinity` and `1e300`
 * - `long`: also bursts of one operation, as long as the numbers in the source
 * - `recorded`: the calls of one of the author's tests, and mutations of them
 * - `load`: more keys, and every client waits for replies; for measuring
 */
export type ClientStyle = "generated" | "boundary" | "long" | "recorded" | "load";

/** The nodes of one external role. */
export interface ExternalClients {
  /** Extends the external role. It implements {@link ClientDriver}, unless the role only receives. */
  readonly driver: new () => object & Partial<ClientDriver>;
  /**
   * The number of nodes, or their ids. A role that another role reaches with `peer(() => Role)` needs `nodes: 1`.
   *
   * @defaultValue the number of clients of the run (`--clients`)
   */
  readonly nodes?: number | readonly string[];
}

/**
 * The factory of each port, by name. It receives the asking node, and returns the port's implementation or a promise of
 * it. The objects that it creates for one node must be interchangeable handles to one service.
 */
export type Ports = { readonly [name: string]: (node: LogicalAddress) => object };

export interface SystemDefinition {
  readonly name: string;
  readonly roles: readonly RoleInstances[];
  /**
   * One load driver for each external role. Without them, `riven run` and `riven bench` generate clients.
   */
  readonly clients?: ExternalClients | readonly ExternalClients[] | undefined;
  /** Implements the ports in every process that hosts a role. Clients and the simulator never call these factories. */
  readonly ports?: Ports;
  /**
   * Conditions that every simulated run must satisfy, over the clients' history (`holds`) or over all nodes at every
   * moment (`always`). The `@Invariant()` methods of roles are checked without being listed. Add those of another class
   * with `...invariantsOf(Safety)`.
   */
  readonly invariants?: readonly (Invariant | SnapshotInvariant)[];
  /** The size of simulated runs. Defaults: 2 clients, 4 operations each. */
  readonly simulation?: {
    readonly clients?: number;
    readonly operations?: number;
    /** Enables message loss, crashes and restarts. */
    readonly faults?: boolean;
    /** Creates one fake for each node, synchronously. By default, answers are generated from the port's types. */
    readonly ports?: Ports;
  };
  /**
   * Stops an instance of a rewritten role when a handler touches state that the instance does not own.
   *
   * @defaultValue true
   */
  readonly checkOwnership?: boolean;
  /** The rewrite that runs unless an option overrides it. `riven/unplugin` and `riven/transformer` set it. */
  readonly rewritten?: RewrittenSystem;
  /**
   * The types at the protocol's boundaries, with which input is validated. The command line, bundlers and
   * `riven/transformer` derive them from the source. Other programs get them from `rewritten/index.ts`.
   */
  readonly schema?: ProtocolSchema | undefined;
  /** The inputs from which `generateSystem` created the clients. Only that function sets it. */
  readonly generated?: {
    readonly spec: WorkloadSpec;
    readonly style: ClientStyle;
    /** The absolute paths of the role modules, for other processes to load. */ readonly modules?: readonly string[];
  };
  /** The migration that stored data must have had before this version uses it. Only `riven deploy --migration` sets it. */
  readonly migration?: { readonly name: string; readonly digest: string } | undefined;
}

export type { ExternalEvent } from "../../decorators/snapshot.ts";

/** A condition over all nodes that must hold at every moment of every run of the protocol as written. */
export interface SnapshotInvariant {
  readonly name: string;
  /** Tests the condition. Throwing counts as a violation, with the error as its reason. */
  readonly always: (snapshot: Snapshot) => boolean;
}

/** A condition on the history that external nodes observed, checked at the end of every run. */
export interface Invariant {
  readonly name: string;
  readonly holds: (history: readonly ExternalEvent[]) => boolean;
}

/** The default export of `rewritten/index.ts`: the class of each component, and the table that routes to them. */
export interface RewrittenSystem {
  readonly components: { readonly [role: string]: { readonly [component: string]: NodeClass } };
  /** The classes for which the rewrite is proven. A system with any other role does not start. */
  readonly roles?: readonly RoleClass[];
  /** Those of {@link roles} on whose methods no proof relies. A process compares the methods of the others. */
  readonly unfrozenRoles?: readonly RoleClass[];
  /** The services that extend a class from outside the project, which is `depth` classes above them and is not compared. */
  readonly foreignBases?: readonly { readonly role: RoleClass; readonly depth: number }[];
  /** The constants and classes on which the rewrite relies. They must not change. */
  readonly constants?: readonly ModuleConstant[] | undefined;
  /** The exported error classes, by name, for a program that runs without the loader, which would find them. */
  readonly errors?: { readonly [name: string]: { readonly prototype: object } };
  /** Present for a service on threads. It copies errors, and the instances that keep their classes. @internal */
  readonly packing?: Packing | undefined;
  /** The sinks and the error classes of the services that do not run plain. Only `service` uses them. */
  readonly hosted?: { readonly [service: string]: HostedLinks };
  /** Those of the service that has been started. @internal */
  readonly sinks?: HostedLinks["sinks"];
  readonly routing: RoutingTable;
  /** The types that the protocol had when it was built. */
  readonly schema?: ProtocolSchema;
  /** The rewrite starts only if these are unchanged. A bundler that has checked them removes the property. */
  readonly sources?: BuiltSources | undefined;
}
