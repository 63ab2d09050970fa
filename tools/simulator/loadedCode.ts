/** The services of the loader that has supplied a system. The simulator itself loads nothing. */
import {
  deploy,
  type DeployedInstance,
  type Deployment,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../runtime/index.ts";
import { withHostCalls } from "./host/hostCalls.ts";

export interface LoadedCode {
  /** Evaluates the modules and `run.ts` again, as a new process does. Without it, all processes share one copy. */
  reload?:
    | ((isRewritten: boolean) => { readonly system: SystemDefinition; readonly rewritten: RewrittenSystem | undefined })
    | undefined;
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
  const { system, rewritten } = withHostCalls(() => reload(deployment.rewritten));
  const own = deploy(system, { rewritten: rewritten && { ...rewritten, routing: table }, clients, schema });
  const roles = [...deployment.roles].map(
    ([name, role]) =>
      [name, { ...role, ...own.roles.get(name), nodes: role.nodes, instances: role.instances }] as const,
  );
  return { ...own, nodes, instances, roles: new Map(roles) };
}
