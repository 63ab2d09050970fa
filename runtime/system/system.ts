/**
 * The definition of a system, as a protocol's `run.ts` gives it: roles, their nodes, and the clients.
 *
 *     export default system({ name: "voting", roles: [instances(Leader, 1), instances(Participant, 3)] });
 *
 * `system` refuses what the types cannot exclude, such as `instances(Participant, ["a", "a"])`, which gives two nodes
 * one id.
 */
import type { ModuleConstant } from "../state/constants/moduleConstant.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { describeRole, Role, type RoleOptions } from "../../decorators/markers.ts";
import type { BuiltSources, ProtocolSchema, WorkloadSpec } from "../../decorators/schema.ts";
import type { ExternalEvent, Snapshot } from "../../decorators/snapshot.ts";
import { ISSUE_OPERATION, issuesOperations, roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import type { RoutingTable } from "../wire/routing/routingTable.ts";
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
 * - `load`: more keys, and every client waits for replies; for measuring
 */
export type ClientStyle = "generated" | "boundary" | "long" | "load";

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
  /** Those of {@link roles} on whose methods no proof relies. A process freezes the methods of the others. */
  readonly unfrozenRoles?: readonly RoleClass[];
  /** The services that extend a class from outside the project, which is `depth` classes above them and is not frozen. */
  readonly foreignBases?: readonly { readonly role: RoleClass; readonly depth: number }[];
  /** The constants and classes on which the rewrite relies. A process freezes them before it runs a role. */
  readonly constants?: readonly ModuleConstant[] | undefined;
  /** The exported error classes, by name, for a program that runs without the loader, which would find them. */
  readonly errors?: { readonly [name: string]: { readonly prototype: object } };
  /** The features that {@link roles} may use. With the routing table, they decide which parts of the runtime load. */
  readonly uses?: readonly ("promises" | "journals")[];
  readonly routing: RoutingTable;
  /** The types that the protocol had when it was built. */
  readonly schema?: ProtocolSchema;
  /** The rewrite starts only if these are unchanged. A bundler that has checked them removes the property. */
  readonly sources?: BuiltSources | undefined;
}

/**
 * Declares a system, and checks the conditions that its type cannot express.
 *
 * @returns the same definition.
 * @throws Error when a class is not a role or is listed twice, a role has no nodes or duplicate ids, a driver does not
 *   extend an external role, or a handler has a reserved name.
 * @example
 * export default system({
 *   name: "voting",
 *   roles: [instances(Leader, 1), instances(Participant, 3)],
 *   clients: { driver: Voter },
 * });
 */
export function system(definition: SystemDefinition): SystemDefinition {
  const problem = findProblem(definition);
  if (problem !== undefined) throw new Error(`system ${JSON.stringify(definition.name)}: ${problem}`);
  return definition;
}

/**
 * Declares the nodes of one role.
 *
 * @param nodes The ids, or a count, or an object that gives each id its own constructor arguments. Counted nodes are
 *   named after the role: `participant-1`, `participant-2` and so on.
 * @param configuration The arguments of the role's constructor, for all nodes.
 * @throws RangeError when the count is not a positive integer.
 * @example
 * instances(Participant, 3);
 * instances(Leader, ["east", "west"], { quorum: 2 });
 * instances(Replica, { east: [{ priority: 2 }], west: [{ priority: 1 }] });
 */
export function instances<Configuration extends readonly unknown[]>(
  role: NodeClass & (new (...configuration: Configuration) => object),
  nodes: number | readonly string[],
  ...configuration: Configuration
): RoleInstances;
export function instances<Configuration extends readonly unknown[]>(
  role: NodeClass & (new (...configuration: Configuration) => object),
  nodes: { readonly [id: string]: NoInfer<Configuration> },
): RoleInstances;
export function instances(
  role: NodeClass,
  nodes: number | readonly string[] | NonNullable<RoleInstances["configurations"]>,
  ...configuration: readonly unknown[]
): RoleInstances {
  if (typeof nodes === "number") return { role, ids: defaultIds(role.name, nodes), configuration };
  return isList(nodes) ? { role, ids: nodes, configuration } : { role, ids: Object.keys(nodes), configurations: nodes };
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

/** Returns the constructor arguments of a node, or undefined if neither the node nor its role has any. */
export function configurationOf(
  { configuration, configurations = {} }: Pick<RoleInstances, "configuration" | "configurations">,
  id: string,
): readonly unknown[] | undefined {
  return Object.hasOwn(configurations, id) ? configurations[id] : configuration;
}

/** Lists the entries of `clients`, in whichever form the system gives them. */
export function externalClientsOf({ clients = [] }: Pick<SystemDefinition, "clients">): readonly ExternalClients[] {
  return "driver" in clients ? [clients] : clients;
}

/** Creates a driver that issues no operations and ignores its messages. It stands for an external role's class. */
export function passiveDriver(
  name: string,
  handlers: Iterable<string>,
  options: RoleOptions = {},
): ExternalClients["driver"] {
  class PassiveDriver {
    get [Symbol.toStringTag](): string {
      return name;
    }
  }
  Object.defineProperty(PassiveDriver, "name", { value: name });
  for (const handler of handlers) Object.defineProperty(PassiveDriver.prototype, handler, { value: () => undefined });
  // The method would otherwise be taken for the one that issues operations.
  if ("request" in PassiveDriver.prototype) Object.defineProperty(PassiveDriver.prototype, ISSUE_OPERATION, {});
  Role({ ...options, external: true })(PassiveDriver);
  return PassiveDriver;
}

/** Creates a passive driver for each external role of a schema, except its ports. */
export function passiveClients(schema: ProtocolSchema | undefined): readonly ExternalClients[] {
  return Object.entries(schema?.roles ?? {}).flatMap(([name, { external, isPort, handlers }]) =>
    external && !isPort ? [{ driver: passiveDriver(name, Object.keys(handlers)) }] : [],
  );
}

/** The id of a port's only node. */
export const PORT_NODE = "port";

/** Adds a node for each port of a schema, which gives its requests an address. */
export function withPortNodes(definition: SystemDefinition, schema: ProtocolSchema | undefined): SystemDefinition {
  const ports = Object.entries(schema?.roles ?? {}).flatMap(([name, { isPort, handlers }]) =>
    isPort ? [{ driver: passiveDriver(name, Object.keys(handlers)), nodes: [PORT_NODE] }] : [],
  );
  return { ...definition, clients: [...externalClientsOf(definition), ...ports] };
}

/** Returns the ids of an external role's nodes in a run with the given number of clients. */
export function externalIds({ driver, nodes }: ExternalClients, clients: number): readonly string[] {
  return typeof nodes === "object" ? nodes : defaultIds(roleOf(driver).name, nodes ?? clients);
}

/** Returns `participant-1`, `participant-2`, … for the role `Participant`. */
export function defaultIds(role: string, nodes: number): readonly string[] {
  if (!Number.isSafeInteger(nodes) || nodes < 1) {
    throw new RangeError(`The number of nodes of ${role} must be a positive integer, not ${String(nodes)}.`);
  }
  const stem = role.replace(/(?<=[a-z0-9])(?=[A-Z])/g, "-").toLowerCase();
  return Array.from({ length: nodes }, (_, i) => `${stem}-${String(i + 1)}`);
}

function findProblem({ name, roles, clients }: SystemDefinition): string | undefined {
  if (name === "") return "a system needs a name.";
  if (roles.length === 0) return "a system needs at least one role: roles: [instances(Leader, 1)].";
  const seen = new Set<string>();
  for (const { role, ids, configurations = {} } of roles) {
    const description = describeRole(role);
    if (description?.external === true) {
      return `${description.name} is external, so it belongs in clients, not in roles. ${howToAddClients(description.name)}`;
    }
    const problem = findProblemInRole(role, seen) ?? findProblemInIds(role.name, ids);
    if (problem !== undefined) return problem;
    const [id] = Object.entries(configurations).find(([, own]) => !isList(own)) ?? [];
    if (id !== undefined)
      return `the arguments of ${role.name} ${id} must be an array, as in { ${JSON.stringify(id)}: [argument] }.`;
  }
  const externals = externalClientsOf({ clients });
  for (const external of externals) {
    const problem = findProblemInClients(external, seen);
    if (problem !== undefined) return problem;
  }
  if (externals.length > 0 && !externals.some(({ driver }) => issuesOperations(driver))) {
    const drivers = externals.map(({ driver }) => driver.name).join(" or ");
    return `the clients' driver ${drivers} needs a method request(n), which sends its n-th operation.`;
  }
  return undefined;
}

function findProblemInClients(external: ExternalClients, seen: Set<string>): string | undefined {
  const { driver } = external;
  const description = describeRole(driver);
  if (description?.external === false) {
    return (
      `the clients' driver ${driver.name} must extend an external role: @Role({ external: true }). ` +
      `If ${description.name} is part of the system, move it to roles: instances(${description.name}, 1).`
    );
  }
  return findProblemInRole(driver, seen) ?? findProblemInIds(roleOf(driver).name, externalIds(external, 1));
}

/** Explains how to give a system the nodes of an external role. */
export function howToAddClients(role: string): string {
  return (
    `Write a class ${role}Driver that extends ${role} and implements its methods, and list it beside the other drivers: ` +
    `clients: [{ driver: … }, { driver: ${role}Driver, nodes: 1 }]. Without nodes, --clients sets the number. ` +
    "A system without drivers needs the schema that riven build writes."
  );
}

function findProblemInRole(role: RoleClass, seen: Set<string>): string | undefined {
  const description = describeRole(role);
  if (description === undefined) return `${role.name} is not a role: put @Role() on the class.`;
  if (description.name === "")
    return "the class of a role has no name, which a bundler may have removed. Use riven/unplugin, which keeps it.";
  if (seen.has(description.name))
    return `the role ${description.name} is listed twice; give all its nodes in one entry.`;
  seen.add(description.name);
  const reserved = [...triggersOf(role).keys()].find((handler) => RESERVED_HANDLERS.has(handler));
  if (reserved !== undefined) return `${role.name} has a handler called ${reserved}, which is a reserved name.`;
  return undefined;
}

/** Every `Ref` has an `id`, and a `then` method would make it thenable. */
const RESERVED_HANDLERS: ReadonlySet<string> = new Set(["id", "then"]);

function findProblemInIds(role: string, ids: readonly string[]): string | undefined {
  if (ids.length === 0) return `${role} has no nodes.`;
  if (ids.includes("")) return `a node of ${role} has an empty id.`;
  const repeated = ids.find((id, index) => ids.indexOf(id) !== index);
  return repeated === undefined ? undefined : `${role} has two nodes called ${JSON.stringify(repeated)}.`;
}
