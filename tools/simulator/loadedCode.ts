/** The services of the loader that has supplied a system. The simulator itself loads nothing. */
import {
  deploy,
  type DeployedInstance,
  type Deployment,
  type RewrittenSystem,
  type RoutingTable,
  type SystemDefinition,
} from "../../runtime/index.ts";
import { mapValues } from "../collections.ts";
import { withHostCalls } from "./host/hostCalls.ts";

interface LoadedCopy {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem | undefined;
}

export interface LoadedCode {
  /**
   * Evaluates the modules and `run.ts` again, as a new process does. Without it, all processes share one copy.
   *
   * @param seed Names the process. It determines what its packages draw while they load.
   */
  reload?: ((isRewritten: boolean, seed: string) => LoadedCopy) | undefined;
  /** If `reload` also copies the installed packages: those that it cannot copy, each with the reason. */
  readonly sharedPackages?: ReadonlyMap<string, string> | undefined;
  /** Runs an activation of the original, and records the branches that it takes. */
  readonly cover: <T>(activation: () => T) => T;
}

export interface LoadedDefinition extends SystemDefinition {
  readonly code?: LoadedCode;
}

export function codeOf({ system }: { readonly system: LoadedDefinition }): LoadedCode | undefined {
  return system.code;
}

/** Gives a server's process its own classes, module variables and arguments, but the addresses and routes of the run. */
export function inOwnProcess(deployment: Deployment, instance: DeployedInstance): Deployment {
  const { table, clients, schema, nodes, instances } = deployment;
  const reload = codeOf(deployment)?.reload;
  if (reload === undefined || deployment.roles.get(instance.role)?.external === true) return deployment;
  const seed = `${instance.role} ${instance.id} ${String(instance.partition)}`;
  const { system, rewritten } = withHostCalls(() => reload(deployment.rewritten, seed));
  const routed = rewritten && { ...rewritten, routing: withClassesOf(rewritten.routing, table) };
  const own = deploy(system, { rewritten: routed, clients, schema });
  const roles = [...deployment.roles].map(
    ([name, role]) =>
      [name, { ...role, ...own.roles.get(name), nodes: role.nodes, instances: role.instances }] as const,
  );
  return { ...own, nodes, instances, roles: new Map(roles) };
}

/** A loan recognises an instance by its prototype, so a process must list the classes of its own copy of the modules. */
function withClassesOf(loaded: RoutingTable, table: RoutingTable): RoutingTable {
  const roles = mapValues(table.roles, (routes, role) => {
    const components = mapValues(routes.components, (route, component) => {
      const classes = loaded.roles[role]?.components[component]?.classes;
      return classes === undefined ? route : { ...route, classes };
    });
    return { ...routes, components };
  });
  return { ...table, roles };
}
