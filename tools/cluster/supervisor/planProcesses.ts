import { type Deployment, isPort, issuingInstances, printInstance } from "../../../runtime/index.ts";
import type { ProcessPlan } from "./ipc.ts";

/**
 * Plans one process per protocol instance, and distributes the clients over further processes.
 *
 * @param basePort The first of the consecutive ports, or undefined for any free ports.
 * @param relayPort The port of a relay that replaces the built-in clients, if any.
 */
export function planProcesses(
  deployment: Deployment,
  clientProcesses: number,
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
  // The load is shared equally among the processes, so each of them needs a client that issues operations.
  const issuing = new Set(issuingInstances(deployment).map(({ number }) => number));
  const issuingFirst = [...issuing, ...clients.filter((number) => !issuing.has(number))];
  const processes = Math.min(clientProcesses, Math.max(1, issuing.size), clients.length);
  return [
    ...protocol,
    ...Array.from({ length: processes }, (_, index): ProcessPlan => ({
      name: `clients.${String(index + 1)}`,
      kind: "clients",
      instances: issuingFirst.filter((__, client) => client % processes === index),
      port: undefined,
    })),
  ];
}
