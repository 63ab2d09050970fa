/**
 * Hosts a system that has asked for threads on the thread of a test, with the same partitions and logs.
 *
 * A service has one component, which copies the members of its class. The class itself therefore runs in its place, so
 * that a spy on it has an effect. The test may replace a method or a constant, so neither is watched.
 */
import { isPromise } from "node:util/types";
import { ambient, boundGlobals } from "../../decorators/ambient.ts";
import { callRecorder } from "../../decorators/callRecorder.ts";
import { embedSystem } from "../embedded/embed.ts";
import type { EmbeddedSystem, Servers, ServersOptions, StartOptions } from "../embedded/embeddedSystem.ts";
import { startRuntime } from "../embedded/start.ts";
import type { ServicePart } from "../host/interfaces/servicePart.ts";
import { ALL_PARTS } from "../parts/allParts.ts";
import { servicePart } from "../parts/callbacks/servicePart.ts";
import { findCallersCopy } from "../state/constants/constantParts.ts";
import { isCode } from "../state/constants/part.ts";
import { markConstant } from "../state/fixedObjects.ts";
import { stubs } from "../state/owner.ts";
import type { ApplicationPort } from "../system/applicationPort.ts";
import type { Deployment } from "../system/deployment.ts";
import { withDeadline } from "../system/lifetime.ts";
import { serverInstances } from "../system/targets.ts";
import { MessageList } from "../wire/arrival.ts";
import { inEmptyContext } from "../wire/asyncContext.ts";
import type { Message } from "../wire/message.ts";
import { directTransport, type Receive } from "../wire/transport.ts";
import { currentMethod } from "./currentMethod.ts";
import { deliveryOf } from "./delivery.ts";
import { finishOnThisThread } from "./finishOnThisThread.ts";
import { systemDataOf } from "./systemData.ts";

/** @param application Present for a service. */
export function embedOnThisThread(options: StartOptions, application?: ApplicationPort): Promise<EmbeddedSystem> {
  const open = (given: ServersOptions): Promise<Servers> => inEmptyContext(() => openServers(given, application));
  return embedSystem(options, { open, opensLogs: true, omitsSpans: application !== undefined });
}

async function openServers(options: ServersOptions, application: ApplicationPort | undefined): Promise<Servers> {
  const { deployment, membership, openPorts, data, log } = options;
  // This refuses the arguments that a thread could not get.
  const { name } = systemDataOf(deployment, membership);
  requireLoaderOrThreads(deployment);
  markConstants(deployment);
  stubs.areAllowed = true;
  let receive: Receive;
  const instances = serverInstances(deployment);
  const ports = openPorts?.({
    deployment,
    instances,
    log,
    application,
    send: (reply) => receive(new MessageList([reply])),
  });
  const deliver = deliveryOf(options, ports);
  const output: Message[] = [];
  const route = (message: Message): void => {
    if (deployment.roles.get(message.destination.role)?.external === true) output.push(message);
    else receive(new MessageList([message]));
  };
  let stopping: Promise<unknown> | undefined;
  const end = (): Promise<unknown> => (stopping ??= Promise.all([runtime.stop(), ports?.close()]));
  const fail = (cause: Error): void => {
    const error = new Error(`${name} has stopped, because ${cause.message}`, { cause });
    // An activation may be on the stack.
    void Promise.resolve().then(
      () =>
        stopping ??
        end()
          .catch(() => undefined)
          .then(() => options.onFailure(error)),
    );
  };
  const runtime = await startRuntime(data, {
    parts: { ...ALL_PARTS, ...(application && { service: classAsWritten }) },
    // The components of a role are copies, which a spy would silently miss.
    deployment: { ...deployment, isOnThread: true, constants: [], ...(application && { frozenRoles: [] }) },
    log,
    sendsPortCalls: true,
    onStorageFailure: fail,
    transport: (toServers) => {
      receive = toServers;
      const transport = directTransport((messages) =>
        messages.forEach((sent) => route(withDeadline(deployment, sent))),
      );
      return { ...transport, flush: () => deliver(output.splice(0)) };
    },
  });
  return {
    createTransport: (onAdmitted) =>
      directTransport((messages) => {
        for (const message of messages) onAdmitted(message);
        receive(new MessageList(messages));
      }),
    finish: () =>
      finishOnThisThread(
        () => runtime.depth + runtime.held + output.length > 0 || runtime.hasOpenRequests(),
        () => runtime.hosts.flatMap((host) => [...host.timeouts]),
      ),
    async stop() {
      if (stopping === undefined) await runtime.settle();
      await end();
    },
  };
}

function requireLoaderOrThreads({ roles, schema }: Deployment): void {
  const needing = roles.keys().find((role) => {
    const { needsLoader = false, boundDeclarations = [] } = schema?.roles[role] ?? {};
    return needsLoader || boundDeclarations.length > 0;
  });
  if (needing === undefined || ambient.isLoaded === true) return;
  throw new Error(
    `${needing} is hosted, and uses promises, timers or functions such as structuredClone, so it needs Riven's loader to ` +
      "run on the thread of a test. Give Jest the transformer riven/transformer, or Node the flag --import riven/register. " +
      "Or set RIVEN_THREADS=real for worker threads, which see no mocks. See node_modules/riven/docs/guides/test.md.",
  );
}

/** The hosts must leave a constant as it is, even if their state holds it. */
function markConstants({ constants }: Deployment): void {
  const visible = constants.filter(({ beside }) => beside === undefined || ambient.modules !== undefined);
  for (const constant of visible)
    for (const { object } of findCallersCopy({ ...constant, isFinalAfterLoad: true }).parts)
      if (!isCode(object)) markConstant(object, false);
}

/** The application's end records the calls, because each partition sees only some. */
function unrecorded<T>(work: () => T): T {
  const recorder = callRecorder();
  return recorder === undefined ? work() : recorder.without(work);
}

const classAsWritten: ServicePart = (host) => {
  const adapter = servicePart(host);
  return {
    ...adapter,
    construct: (create, values) => unrecorded(() => adapter.construct(create, values)),
    methodOf(object, name) {
      if (!(name in object)) return undefined;
      const current = currentMethod(object, name);
      const method = adapter.methodOf({ [name]: current }, name) ?? current;
      return function (...values) {
        const result = unrecorded(() => method.apply(this, values));
        if (!isPromise(result)) return result;
        // Only a stub returns a native promise, as after `mockResolvedValue`.
        return new (boundGlobals().Promise)((resolve, reject) => {
          const inHost = (settle: typeof reject) => (outcome: unknown) => host.activate(() => settle(outcome));
          void result.then(inHost(resolve), inHost(reject));
        });
      };
    },
  };
};
