/** Runs a whole system on the calling thread. */
import { serverInstances } from "../system/targets.ts";
import type { OpenLog } from "../host/interfaces/durablePart.ts";
import { NodeRuntime, type NodeRuntimeOptions } from "../host/nodeRuntime.ts";
import { type Receive, directTransport } from "../wire/transport.ts";
import { embedSystem } from "./embed.ts";
import type { EmbeddedSystem, Servers, ServersOptions, StartOptions } from "./embeddedSystem.ts";
import { ALL_PARTS } from "../parts/allParts.ts";
import type { Message } from "../wire/message.ts";
import { MessageList } from "../wire/arrival.ts";

/** Implements `start` of `riven/runtime` without the option `threads`. */
export function start(options: Omit<StartOptions, "threads">): Promise<EmbeddedSystem> {
  return embedSystem(options, { open: openServers, opensLogs: true });
}

async function openServers({ deployment, data, log, toClients }: ServersOptions): Promise<Servers> {
  const isForClient = ({ destination }: Message): boolean => deployment.roles.get(destination.role)?.external === true;
  let receive: Receive;
  const runtime = await startRuntime(data, {
    parts: ALL_PARTS,
    deployment,
    log,
    transport: (toServers) => {
      receive = toServers;
      return directTransport((messages) => {
        toClients(messages.filter(isForClient));
        receive(new MessageList(messages.filter((message) => !isForClient(message))));
      });
    },
  });
  return {
    createTransport: (onAdmitted) =>
      directTransport((messages) => {
        for (const message of messages) onAdmitted(message);
        receive(new MessageList(messages));
      }),
    finish: () => runtime.finish(),
    async stop() {
      await runtime.settle();
      await runtime.stop();
    },
  };
}

/** Constructs and starts all servers. */
export async function startRuntime(
  data: ServersOptions["data"],
  options: Omit<NodeRuntimeOptions, "instances" | "data" | "onLogOpened">,
): Promise<NodeRuntime> {
  const logs: OpenLog[] = [];
  let runtime: NodeRuntime;
  try {
    const instances = serverInstances(options.deployment);
    runtime = new NodeRuntime({ ...options, instances, data: data?.path, onLogOpened: (opened) => logs.push(opened) });
    data?.recordLogs();
  } catch (error) {
    // An instance may refuse the state that it has restored. No log may write once the directory is unlocked.
    await Promise.allSettled(logs.map((opened) => opened.close()));
    throw error;
  }
  runtime.start();
  return runtime;
}
