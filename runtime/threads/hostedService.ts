/** Starts a service that does not run plain: as a system with one node, whose only client is the application. */
import { callRecorder } from "../../decorators/callRecorder.ts";
import type { NamedSchema, ProtocolSchema } from "../../decorators/schema.ts";
import type { BuiltServices } from "../embedded/attachBuild.ts";
import { partsOfArguments } from "../state/constants/argumentParts.ts";
import { findUseOfApplication, parametersOf, withApplicationPort } from "../system/applicationPort.ts";
import { MAIN } from "../system/defaultRouting.ts";
import { Packing } from "../system/packing.ts";
import type { RewrittenSystem } from "../system/system.ts";
import { selectHosted } from "./selectService.ts";
import { refusingAliases, sendingHandles } from "./sendArguments.ts";
import { APPLICATION, asRewrite, callsOf } from "./serviceClient.ts";
import { methodsOf } from "./serviceMethods.ts";
import { keepObjects, type ServiceStart, type StartedService } from "./serviceStart.ts";
import { embedOnThreads, THIS_THREAD } from "./startThreads.ts";

export async function startHosted(start: ServiceStart, built: BuiltServices): Promise<StartedService> {
  const { role, name, id, args = [], data, ports, log, threads, program } = start;
  const rewritten = rewriteOf(start, built);
  const { schema, routing, sinks = [], packing = new Packing([]) } = rewritten;
  const own = schema?.roles[name];
  const { application, copies, emitter, configuration, contextOf } = keepObjects(start, {
    parameters: own?.parameters ?? [],
    state: built.hosted?.[name]?.state,
    sinks,
    packing,
  });
  const { components = {}, handlers = {} } = routing.roles[name] ?? {};
  const isPartitioned = components[MAIN]?.partitioned === true;
  const partitions = isPartitioned ? start.partitions : 1;
  const system = { name, roles: [{ role, ids: [id], configuration }] };
  const options = { system, rewritten, partitions, data, ports, log };
  const { readsClock, readsRandom } = built.hosted?.[name] ?? {};
  const settings = { program, threads, mayExitWhenIdle: true, application, readsClock, readsRandom };
  const embedded = start.isOnThisThread
    ? await (await THIS_THREAD.load()).embedOnThisThread(options, application)
    : await embedOnThreads(options, { ...settings, given: partsOfArguments(args, own?.parameters ?? []) });
  const callOf = callsOf(role, embedded.connect(APPLICATION), Infinity);
  const methods = methodsOf(role, (method) => {
    const call = callOf(method);
    const parameters = parametersOf(own, method);
    const send = call && sendingHandles(method, parameters, contextOf(method), call);
    const isUnchanged = schema?.payloads?.[`${name}.${method}`]?.includes("frozen") === true;
    return send && copies.guard(method, isUnchanged ? send : refusingAliases(method, parameters, send));
  });
  callRecorder()?.recordService(methods, name, args);
  const keys = Object.values(handlers).flatMap(({ by }) => by?.replaceAll(/\bm\./g, "") ?? []);
  const lifetime = { stop: () => embedded.stop({ drain: true }), stopped: embedded.stopped };
  return { methods, lifetime, emitter, partitions, keys: isPartitioned ? keys : undefined };
}

/** Only a service that uses an object of the application gets its port, and so pays for the contexts of its calls. */
function rewriteOf({ role, name, isOnThisThread }: ServiceStart, built: BuiltServices): RewrittenSystem {
  const described = selectHosted(asRewrite(built), name);
  const { roles = [role] } = described;
  // On one thread, the sinks that the service calls are the application's own.
  const sinks = isOnThisThread ? [] : (described.sinks ?? []);
  const schema = described.schema && withSinksAsHandles(described.schema, name);
  const own = schema?.roles[name];
  const callsBack = sinks.length > 0 || findUseOfApplication(own) !== undefined;
  // This thread has no loader, so it compares only the constants that are exported.
  const constants = described.constants?.filter(({ beside }) => beside === undefined);
  return {
    ...described,
    roles,
    sinks,
    constants,
    ...(schema && callsBack && { schema: withApplicationPort(schema, name) }),
  };
}

/** A cluster's servers construct such an argument themselves, so the build has not made it a handle. */
function withSinksAsHandles(schema: ProtocolSchema, name: string): ProtocolSchema {
  const role = schema.roles[name];
  if (role === undefined) return schema;
  const parameters = role.parameters.map(({ sink, ...parameter }): NamedSchema =>
    sink === undefined ? parameter : { ...parameter, schema: { kind: "number" }, handle: sink },
  );
  return { ...schema, roles: { ...schema.roles, [name]: { ...role, parameters } } };
}
