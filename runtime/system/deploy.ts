/**
 * Checks that a build fits a system, and lays the system out. It is refused if `run.ts` lists a subclass of `Leader`
 * that the compiler has not seen, or if the types have changed since the build.
 */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import type { LogicalAddress } from "../wire/address.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import type { RewrittenSystem, SystemDefinition } from "./system.ts";
import { configurationOf, externalClientsOf, externalIds, withPortNodes } from "./systemNodes.ts";
import { passiveClients } from "./passiveDrivers.ts";
import { checkMembers } from "./checkArguments.ts";
import type { Deployment } from "./deployment.ts";
import { checkRoutes } from "./checkRoutes.ts";
import { validationPart } from "../schema/inputRules.ts";
import { APPLICATION_PORT, findUseOfApplication, withApplicationPort } from "./applicationPort.ts";
import { layOut, type Members } from "./layOut.ts";

export interface DeploymentOptions {
  /** Without it, the system runs as written. */
  readonly rewritten?: RewrittenSystem | undefined;
  /** The schema that input is validated with. @defaultValue that of the system, or else that of its rewrite */
  readonly schema?: ProtocolSchema | undefined;
  /** The number of nodes of each external role whose entry has no `nodes`. @defaultValue 1 */
  readonly clients?: number | undefined;
  /** Overrides the routing table's partition count for every partitioned component. */
  readonly partitions?: number | undefined;
  /** The external roles that admit nodes with any id, in addition to those that the system lists. */
  readonly open?: readonly string[] | undefined;
  /** Selects the nodes whose arguments are validated. A process need not have the secrets of others. @defaultValue all */
  readonly validates?: ((node: LogicalAddress) => boolean) | undefined;
}

/**
 * Computes the deployment of a system.
 *
 * @throws Error when the rewrite does not fit the system: a role, component class or timer is missing or unknown, or
 *   the types have changed since the build.
 */
export function deploy(declared: SystemDefinition, options: DeploymentOptions = {}): Deployment {
  const { clients = 1, rewritten, partitions } = options;
  const schema = withNeededPort(schemaOf(declared, options), declared);
  const system = declared.clients === undefined ? { ...declared, clients: passiveClients(schema) } : declared;
  for (const { role } of system.roles) requireAnalysed(role, rewritten);
  checkBuiltSchema(schema, rewritten?.schema);
  const members = membersOf(withPortNodes(system, schema), clients, options.open ?? []);
  for (const { roleClass, configurations } of members) {
    const { name, external } = roleOf(roleClass);
    const validated = [...configurations].filter(([id]) => options.validates?.({ role: name, id }) !== false);
    checkMembers({ roleClass, configurations: new Map(validated) }, schema, rewritten);
    if (rewritten !== undefined && !external) checkRoutes(roleClass, rewritten);
  }
  return layOut({ system, members, clients, rewritten, schema, partitions, validation: validationPart });
}

/** Only `service` has added the application's port already. The simulator stands in for it. */
function withNeededPort(schema: ProtocolSchema | undefined, { roles }: SystemDefinition): ProtocolSchema | undefined {
  if (schema === undefined || APPLICATION_PORT in schema.roles) return schema;
  const users = roles.map(({ role }) => roleOf(role).name).filter((name) => findUseOfApplication(schema.roles[name]));
  return users.length === 0 ? schema : withApplicationPort(schema, ...users);
}

function schemaOf(system: SystemDefinition, options: DeploymentOptions): ProtocolSchema | undefined {
  const built = options.rewritten?.schema;
  const schema = options.schema ?? system.schema ?? built ?? system.rewritten?.schema;
  if (schema === undefined) return undefined;
  // The original keeps a NaN that the plan excludes, even if its schema comes from the build.
  if (options.rewritten === undefined) return schema.plan === undefined ? schema : { ...schema, plan: undefined };
  // A schema that was derived without this rewrite's plan does not know what its proofs rely on.
  return built === undefined || built === schema ? schema : { ...schema, plan: built.plan };
}

/**
 * A rewrite is proven for the classes that the compiler saw, and its components would ignore the overrides of a
 * subclass.
 */
function requireAnalysed(role: RoleClass, rewritten: RewrittenSystem | undefined): void {
  if (rewritten?.roles?.includes(role) !== false || Object.keys(rewritten.components).length === 0) return;
  const { name } = roleOf(role);
  const isNameKnown = rewritten.roles.some((analysed) => roleOf(analysed).name === name);
  const given = role.name === name ? "another class of that name" : `its subclass ${role.name}`;
  const problem = isNameKnown ? `is proven for ${name}, and not for ${given}` : `was built without the role ${name}`;
  throw new Error(`The rewrite ${problem}. Run a class that has @Role() in the protocol's folder, and build again.`);
}

/**
 * Refuses components that were built for other types. They would misread input and durable state that have the current
 * ones.
 */
function checkBuiltSchema(current: ProtocolSchema | undefined, built: ProtocolSchema | undefined): void {
  if (current === undefined || built === undefined || current === built) return;
  for (const section of ["roles", "definitions"] as const) {
    for (const [name, type] of Object.entries<unknown>(current[section])) {
      if (!Object.hasOwn(built[section], name) || JSON.stringify(type) === JSON.stringify(built[section][name]))
        continue;
      throw new Error(
        `The types of ${name} have changed since the rewritten system was built. Build it again: riven build.`,
      );
    }
  }
}

function membersOf(system: SystemDefinition, clients: number, open: readonly string[]): readonly Members[] {
  return [
    ...system.roles.map((declared) => ({
      roleClass: declared.role,
      ids: declared.ids,
      configurations: new Map(declared.ids.map((id) => [id, configurationOf(declared, id) ?? []])),
      isOpen: false,
    })),
    ...externalClientsOf(system).map((external) => ({
      roleClass: external.driver,
      ids: externalIds(external, clients),
      configurations: new Map(),
      isOpen: open.includes(roleOf(external.driver).name),
    })),
  ];
}
