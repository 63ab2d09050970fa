/**
 * Lays a system out with the nodes that a cluster file lists, or that the system itself declares.
 *
 *     system({ name: "voting", roles: [instances(Leader, 1), instances(Participant, 3)] });
 *
 * A cluster file may list five participants instead, and give them other leading arguments. It is refused if it omits
 * the role `Leader`, or names a role that the system lacks.
 */
import { roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import type { Deployment } from "./deployment.ts";
import { requireNoApplication } from "./applicationPort.ts";
import { deploy, type DeploymentOptions } from "./deploy.ts";
import type { ExternalClients, RewrittenSystem, SystemDefinition } from "./system.ts";
import { configurationOf, externalClientsOf, externalIds } from "./systemNodes.ts";
import { passiveClients, passiveDriver } from "./passiveDrivers.ts";
import type { LogicalAddress } from "../wire/address.ts";
import { DEFAULT_DEADLINE } from "../../decorators/markers.ts";

/** The code that processes and clients run. */
export interface Program {
  /** The default export of `run.ts`. */
  readonly system: SystemDefinition;
  /**
   * The default export of `rewritten/index.ts`.
   *
   * @defaultValue The rewrite that `riven/unplugin` or `riven/transformer` attached to the system, if any.
   */
  readonly rewritten?: RewrittenSystem | undefined;
}

/** The nodes of a system and the form in which it runs. */
export interface Membership {
  /** False to run the protocol as written. */
  readonly rewritten: boolean;
  /** Overrides the partition count of every partitioned component. */
  readonly partitions?: number;
  readonly roles: { readonly [role: string]: ClusterRole };
  /** The ids of each external role's nodes, or `any` to admit every client that has a certificate. */
  readonly clients: { readonly [role: string]: "any" | readonly string[] };
}

export interface ClusterRole {
  readonly nodes: readonly string[];
  /** The constructor's leading arguments. The system supplies the others, such as a secret. */
  readonly configuration?: readonly unknown[];
  /** The arguments of single nodes, by id, which replace `configuration`. */
  readonly configurations?: { readonly [id: string]: readonly unknown[] };
  /** Stops a whole node while one of its processes is silent. @defaultValue true for a role with several nodes */
  readonly stopsTogether?: boolean;
}

/** Returns the membership that a system declares. An external role is open unless its driver has `nodes`. */
export function declaredMembership(program: Program): Membership {
  const { system, rewritten = system.rewritten } = program;
  const listed = new Map(
    externalClientsOf(system).flatMap((clients) =>
      clients.nodes === undefined ? [] : [[roleOf(clients.driver).name, externalIds(clients, 1)]],
    ),
  );
  const externals = externalRoles(program).map(({ driver }) => driver.name);
  return {
    rewritten: rewritten !== undefined,
    roles: Object.fromEntries(system.roles.map(({ role, ids }) => [roleOf(role).name, { nodes: ids }])),
    clients: Object.fromEntries(externals.map((name) => [name, listed.get(name) ?? "any"])),
  };
}

/** Describes the external roles without their load drivers, whose helper methods must not affect the wire format. */
function externalRoles({ system, rewritten = system.rewritten }: Program): readonly ExternalClients[] {
  const schema = system.schema ?? rewritten?.schema;
  if (schema !== undefined) return passiveClients(schema);
  return externalClientsOf(system).map(({ driver }) => {
    const { name, asks = new Map<string, number>() } = roleOf(driver);
    const [deadline = DEFAULT_DEADLINE] = asks.values();
    return { driver: passiveDriver(name, triggersOf(driver).keys(), { asks: [...asks.keys()], deadline }) };
  });
}

/**
 * Lays out a system with the given membership.
 *
 * @param local The clients that this process hosts.
 * @throws Error when the membership does not fit the system, or does not admit a local client.
 */
export function deployMembership(
  program: Program,
  membership: Membership,
  local: readonly LogicalAddress[] = [],
  validates?: DeploymentOptions["validates"],
): Deployment {
  const { system, rewritten = system.rewritten } = program;
  const schema = system.schema ?? rewritten?.schema;
  requireNoApplication({ ...system, ...(schema && { schema }) });
  const externals = externalRoles(program);
  requireSameNames(
    "roles",
    system.roles.map(({ role }) => roleOf(role).name),
    membership.roles,
  );
  const hint =
    externals.length === 0
      ? " Run riven build, and pass its output as rewritten. To run the original, pass { ...system, schema }, with the schema that rewritten/index.ts exports."
      : "";
  requireSameNames(
    "external roles",
    externals.map(({ driver }) => driver.name),
    membership.clients,
    hint,
  );
  if (membership.rewritten && rewritten === undefined) {
    throw new Error(
      "The cluster runs the rewritten protocol, but no rewrite was given. Pass the default export of rewritten/index.ts as rewritten.",
    );
  }
  for (const { role, id } of local) {
    const ids = membership.clients[role];
    if (ids === undefined) {
      const problem = hint === "" ? "is not an external role of" : "is unknown without the schema of";
      throw new Error(`${role} ${problem} ${system.name}.${hint}`);
    }
    if (ids !== "any" && !ids.includes(id)) throw new Error(`There is no ${role} ${id}. There are: ${ids.join(", ")}.`);
  }
  const roles = system.roles.map((declared) => {
    const { name } = roleOf(declared.role);
    const listed = membership.roles[name] ?? { nodes: [] };
    const { parameters = [], rest } = schema?.roles[name] ?? {};
    const own = listed.nodes.map((id) => {
      const [given = [], defaults = []] = [configurationOf(listed, id), configurationOf(declared, id)];
      const replacesRest = rest !== undefined && given.length > parameters.length;
      return [id, replacesRest ? given : [...given, ...defaults.slice(given.length)]] as const;
    });
    return { role: declared.role, ids: listed.nodes, configurations: Object.fromEntries(own) };
  });
  const clients = externals.map(({ driver }) => {
    const ids = membership.clients[driver.name] ?? "any";
    return {
      driver,
      nodes: ids === "any" ? local.filter(({ role }) => role === driver.name).map(({ id }) => id) : ids,
    };
  });
  return deploy(
    { ...system, roles, clients },
    {
      rewritten: membership.rewritten ? rewritten : undefined,
      schema,
      validates,
      partitions: membership.partitions,
      open: Object.keys(membership.clients).filter((role) => membership.clients[role] === "any"),
    },
  );
}

function requireSameNames(kind: string, declared: readonly string[], listed: object, hint = ""): void {
  const [ours, theirs] = [declared, Object.keys(listed)].map((names) => names.toSorted().join(", ") || "none");
  if (ours === theirs) return;
  throw new Error(`The system has the ${kind} ${String(ours)}, but its configuration lists ${String(theirs)}.${hint}`);
}
