import { type Deployment, INITIAL_EPOCH, issuingInstances, printInstance } from "../../../runtime/index.ts";
import type { ProcessPlan } from "./ipc.ts";

/**
 * One process for each instance of the protocol, and the clients shared out over some more.
 *
 * @param basePort the port of the first process, the next one for the second and so on; undefined for any free ones
 * @param relayPort where one relay takes all clients instead; undefined for clients of our own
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
      ...INITIAL_EPOCH,
    }));
  const clients = deployment.instances.filter(({ role }) => isClient(role)).map(({ number }) => number);
  if (relayPort !== undefined) {
    const relay: ProcessPlan = {
      name: "relay",
      kind: "relay",
      instances: clients,
      port: undefined,
      relayPort,
      ...INITIAL_EPOCH,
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
      ...INITIAL_EPOCH,
    })),
  ];
}
