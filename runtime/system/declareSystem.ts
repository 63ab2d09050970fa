/**
 * Declares a system, as a protocol's `run.ts` does.
 *
 *     export default system({ name: "voting", roles: [instances(Leader, 1), instances(Participant, 3)] });
 *
 * `system` refuses what the types cannot exclude, such as `instances(Participant, ["a", "a"])`, which gives two nodes
 * one id.
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { describeRole } from "../../decorators/markers.ts";
import { issuesOperations, roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import type { NodeClass, RoleInstances, ExternalClients, SystemDefinition } from "./system.ts";
import { externalClientsOf, externalIds, defaultIds } from "./systemNodes.ts";
import { howToAddClients } from "./passiveDrivers.ts";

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

function findProblemInIds(role: string, ids: readonly string[]): string | undefined {
  if (ids.length === 0) return `${role} has no nodes.`;
  if (ids.includes("")) return `a node of ${role} has an empty id.`;
  const repeated = ids.find((id, index) => ids.indexOf(id) !== index);
  return repeated === undefined ? undefined : `${role} has two nodes called ${JSON.stringify(repeated)}.`;
}

/** Every `Ref` has an `id`, and a `then` method would make it thenable. */
const RESERVED_HANDLERS: ReadonlySet<string> = new Set(["id", "then"]);
