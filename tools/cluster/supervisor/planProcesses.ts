import { type Deployment, isPort, printInstance } from "../../../runtime/index.ts";
import type { ProcessPlan } from "./ipc.ts";

/**
 * Plans one process per protocol instance, and one for the clients.
 *
 * @param basePort The first of the consecutive ports, or undefined for any free ports.
 * @param relayPort The port of a relay that replaces the built-in clients, if any.
 */
export function planProcesses(
  deployment: Deployment,
  basePort: number | undefined,
  relayPort?: number,
): readonly ProcessPlan[] {
  const isClient = (role: string): boolean => deployment.roles.get(role)?.external === true;
  const protocol = deployment.instances
    .filter(({ role }) => !isClient(role))
    .map((instance, index): ProcessPlan => ({
      name: printInstance(instance),
      kind: "protocol",
      instances: [instance.number],
      port: basePort === undefined ? 0 : basePort + index,
    }));
  const clients = deployment.instances
    .filter(({ role }) => isClient(role) && !isPort(deployment, role))
    .map(({ number }) => number);
  if (relayPort !== undefined) {
    const relay: ProcessPlan = {
      name: "relay",
      kind: "relay",
      instances: clients,
      port: undefined,
      relayPort,
    };
    return [...protocol, relay];
  }
  if (clients.length === 0) return protocol;
  return [...protocol, { name: "clients.1", kind: "clients", instances: clients, port: undefined }];
}
