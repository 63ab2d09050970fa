/** Runs a whole system on the calling thread. */
import { serverInstances } from "../kernel/system/membership.ts";
import type { OpenLog } from "../kernel/parts/durablePart.ts";
import { NodeRuntime } from "../kernel/host/nodeRuntime.ts";
import { MemoryTransport } from "../kernel/wire/memoryTransport.ts";
import { deliveryOf, type Delivery } from "../kernel/wire/transport.ts";
import { embedSystem, type EmbeddedSystem, type Servers, type ServersOptions, type StartOptions } from "./embed.ts";

/** Implements `start` of `riven/runtime` without the option `threads`. */
export function start(options: Omit<StartOptions, "threads">): Promise<EmbeddedSystem> {
  return embedSystem(options, { open: openServers, opensLogs: true });
}

async function openServers({ deployment, parts, data, log, toClient }: ServersOptions): Promise<Servers> {
  const logs: OpenLog[] = [];
  let receive: (delivery: Delivery) => void;
  let runtime: NodeRuntime;
  try {
    runtime = new NodeRuntime({
      parts,
      deployment,
      instances: serverInstances(deployment),
      data: data?.path,
      onLogOpened: (opened) => logs.push(opened),
      log,
      transport: (toServers, events) => {
        receive = toServers;
        return new MemoryTransport(toServers, events, (message) => {
          const isForClient = deployment.roles.get(message.destination.role)?.external === true;
          if (isForClient) toClient(message.destination, deliveryOf(message));
          return isForClient;
        });
      },
    });
    data?.recordLogs();
  } catch (error) {
    // An instance may refuse the state that it has restored. No log may write once the directory is unlocked.
    await Promise.allSettled(logs.map((opened) => opened.close()));
    throw error;
  }
  runtime.start();
  return {
    createTransport: (onAdmitted) => new MemoryTransport(receive, undefined, (message) => (onAdmitted(message), false)),
    withdraw: () => false,
    finish: () => runtime.finish(),
    async stop() {
      await runtime.settle();
      await runtime.stop();
    },
  };
}
