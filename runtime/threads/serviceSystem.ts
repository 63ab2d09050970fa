/** Describes a service on threads as a system, with the application's objects that it may use. */
import { EventEmitter } from "node:events";
import { handlesOf } from "../../decorators/schemaTests.ts";
import type { BuiltServices } from "../embedded/attachBuild.ts";
import { parametersOf, withApplicationPort } from "../system/applicationPort.ts";
import { Packing } from "../system/packing.ts";
import { describePlain } from "../system/plainSystem.ts";
import { requireFactories } from "../system/sharedPorts.ts";
import type { NodeClass, RewrittenSystem, SystemDefinition } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import type { Log } from "../wire/log.ts";
import { ApplicationObjects } from "./applicationObjects.ts";
import { findSink } from "./findSinks.ts";
import { selectHosted } from "./selectService.ts";
import { converterOf, plainCall, sendingHandles, type ArgumentContext, type ServiceCall } from "./sendArguments.ts";
import { asRewrite, nameOfService } from "./serviceMethods.ts";
import type { ThreadOptions } from "./serviceOptions.ts";
import { StateCopies } from "./stateCopies.ts";

export interface ServiceSystem {
  readonly system: SystemDefinition;
  readonly application: ApplicationObjects;
  /** Has the listeners, if the class extends `EventEmitter`. */
  readonly emitter: EventEmitter | undefined;
  /** Wraps the call of a method; see `methodsOf`. */
  readonly adapt: (method: string, call: ServiceCall, withoutDeadline: ServiceCall) => ServiceCall;
}

/** Only a service that uses an object of the application gets its port, and so pays for the contexts of its calls. */
export function rewriteOf(role: NodeClass, built: BuiltServices): RewrittenSystem {
  const name = nameOfService(role);
  const plain = built.plain?.[name];
  const described = plain === undefined ? selectHosted(asRewrite(built), name) : describePlain(plain);
  const { schema, roles = [role], sinks = plain?.sinks ?? [] } = described;
  const own = schema?.roles[name];
  const objects = [...(own === undefined ? [] : handlesOf(own)), ...sinks, ...(plain?.ports ?? [])];
  const emits = plain === undefined ? own?.emits === true : isEmitter(role);
  const callsBack = emits || objects.length > 0;
  // This thread has no loader, so it compares only the constants that are exported.
  const constants = described.constants?.filter(({ beside }) => beside === undefined);
  return { ...described, roles, constants, ...(schema && callsBack && { schema: withApplicationPort(schema, name) }) };
}

/** @throws Error when a port has no factory, or an argument of the constructor lacks its type. */
export function describeService(
  role: NodeClass,
  built: BuiltServices,
  { schema, packing = new Packing([]), sinks: hostedSinks = [] }: RewrittenSystem,
  { args = [], ports, log, partitions }: ThreadOptions & { readonly log: Log; readonly partitions: number },
): ServiceSystem {
  const name = nameOfService(role);
  const [plain, own, ids] = [built.plain?.[name], schema?.roles[name], defaultIds(name, 1)];
  requireFactories(plain?.ports ?? [], ports);
  const emitter = isEmitter(role) ? new EventEmitter() : undefined;
  const sinks = (plain?.sinks ?? hostedSinks).map((sink) => findSink(sink, role));
  const service = { role: name, id: ids[0] ?? "" };
  const copies = new StateCopies((plain ?? built.hosted?.[name])?.state);
  const application = new ApplicationObjects({ service, emitter, sinks, ports, packing, copies, log });
  const contextOf = (member: string): ArgumentContext => ({
    objects: application,
    packing,
    definitions: schema?.definitions ?? {},
    partitions,
    callsOf: (index) => copies.callsOf(member, index),
  });
  const parameters = (plain ?? own)?.parameters ?? [];
  const converted = converterOf(parameters, contextOf("constructor"), Infinity)?.(args) ?? [];
  return {
    system: { name, roles: [{ role, ids, configuration: [...converted, ...args.slice(converted.length)] }] },
    application,
    emitter,
    adapt: (method, call, withoutDeadline) =>
      copies.guard(
        method,
        plain === undefined
          ? sendingHandles(method, parametersOf(own, method), contextOf(method), (values) => call(...values))
          : plainCall(plain, method, contextOf(method), call, withoutDeadline),
      ),
  };
}

function isEmitter(role: NodeClass): boolean {
  return role.prototype instanceof EventEmitter;
}
