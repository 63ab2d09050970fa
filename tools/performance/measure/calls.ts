/**
 * Records the calls of a system's clients, and makes the same calls again: directly on the classes, or on threads.
 * Each repetition is a process of its own, and takes a turn for each window of calls.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import { describeHandlers } from "../../../decorators/markers.ts";
import { attachBuild, type BuiltServices, service, stop } from "../../../runtime/entry/index.ts";
import {
  APPLICATION_PORT,
  decodePayload,
  embedOnThreads,
  externalClientsOf,
  resumptionOf,
  roleOf,
  type Deployment,
  type LogicalAddress,
  type Program,
  type SystemDefinition,
} from "../../../runtime/index.ts";

import { entry, sum } from "../../collections.ts";
import { errorText } from "../../errorText.ts";
import type {
  CallOptions,
  CallRecording,
  CallWindows,
  MethodTimes,
  ThreadOptions,
  TimedCalls,
} from "./measurements.ts";
import { steadyRun } from "./steadyRun.ts";
import { cpuTime, Stopwatch } from "./stopwatch.ts";

interface Call {
  readonly from: LogicalAddress;
  readonly to: LogicalAddress;
  readonly method: string;
  /** The names of the method's parameters, unless it takes one object and the sender. */
  readonly parameters: readonly string[] | undefined;
  readonly payload: Uint8Array;
}

type Methods = { readonly [method: string]: (...values: readonly unknown[]) => unknown };

/** Does all that is not to be timed, and returns a function that makes the call. */
type Prepare = (call: Call) => () => unknown;

const COMMANDS = { least: 360, most: 400_000, growth: 16 };

/** Records about `seconds` of work. A window cannot repeat the calls of another: a second `register("ann")` would fail. */
export function recordCalls(deployment: Deployment, { file, seconds }: CallOptions): CallRecording {
  if (deployment.roles.has(APPLICATION_PORT)) return { blocker: "no generated client has listeners or handles" };
  for (let commands = COMMANDS.least; ;) {
    const begun = cpuTime();
    const { calls, blocker } = runClients(deployment, commands);
    if (blocker !== undefined) return { blocker };
    const affordable = Math.min(COMMANDS.most, (commands * seconds * 1e6) / (cpuTime() - begun));
    if (affordable < 2 * commands) {
      writeFileSync(file, serialize(calls));
      return { calls: calls.length };
    }
    commands = Math.floor(Math.min(affordable, COMMANDS.growth * commands));
  }
}

function runClients(deployment: Deployment, commands: number) {
  const calls: Call[] = [];
  let blocker: string | undefined;
  steadyRun(
    deployment,
    { commands, inFlight: Infinity },
    {
      applied: ({ host }, input) => {
        if (input.kind !== "message") return;
        const { from, handler: method, payload, ask } = input.message;
        const { role, id } = host.instance;
        if (ask === undefined) blocker ??= `${role}.${method} is no @Ask method`;
        const { parameters } = deployment.roles.get(role)?.handlers.get(method) ?? {};
        calls.push({
          from: { role: from.role, id: from.id },
          to: { role, id },
          method,
          parameters,
          payload: Uint8Array.from(payload),
        });
      },
      sent: ({ host }, messages) => {
        const other = messages.find(({ handler }) => resumptionOf(handler) === undefined);
        if (other !== undefined) blocker ??= `${host.instance.role} sends messages to ${other.destination.role}`;
      },
      endWindow: () => undefined,
    },
  );
  return { calls, blocker };
}

export async function callDirectly(
  system: SystemDefinition,
  options: CallWindows,
  takeTurn: () => Promise<void>,
): Promise<TimedCalls> {
  return timeWindows(options, takeTurn, await constructPlainly(system));
}

/** Times each direct call by itself. The first half of the calls lets V8 compile the code. */
export async function timeMethods(system: SystemDefinition, file: string): Promise<MethodTimes> {
  const prepare = await constructPlainly(system);
  const calls = readCalls(file);
  const times = new Map<string, number[]>();
  const stopwatch = new Stopwatch();
  for (const [index, call] of calls.entries()) {
    const run = prepare(call);
    stopwatch.lap();
    try {
      const result = run();
      if (result instanceof Promise) await result;
    } catch {
      // A rejected request takes time too.
    }
    const microseconds = stopwatch.lap();
    if (index >= calls.length / 2) entry(times, `${call.to.role}.${call.method}`, () => []).push(microseconds);
  }
  return Object.fromEntries([...times].map(([method, each]) => [method, sum(each) / each.length]));
}

/** @param system Its modules must not be bound, so that its classes are the plain ones. */
async function constructPlainly(system: SystemDefinition): Promise<Prepare> {
  const nodes = new Map<string, Methods>();
  for (const { role, ids, configuration = [], configurations } of system.roles) {
    for (const id of ids) {
      const node = new role(...((configurations?.[id] ?? configuration) as never[])) as Methods;
      for (const [method, { kind }] of describeHandlers(role)) if (kind === "start") await node[method]?.();
      nodes.set(`${roleOf(role).name}/${id}`, node);
    }
  }
  return (call) => {
    const node = nodes.get(`${call.to.role}/${call.to.id}`) as Methods;
    const values = call.parameters === undefined ? [...argumentsOf(call), call.from] : argumentsOf(call);
    return () => node[call.method]?.(...values);
  };
}

/** One client of each role makes all calls, as an application does. */
export async function callOnThreads(
  program: Program,
  options: CallWindows & ThreadOptions,
  takeTurn: () => Promise<void>,
): Promise<TimedCalls> {
  if (options.plainPrograms !== undefined) return callPlainServices(program, options, takeTurn);
  const { worker, threads, data } = options;
  const embedded = await embedOnThreads(
    { ...program, partitions: threads, data, log: () => undefined },
    { program: worker, threads, mayExitWhenIdle: false },
  );
  const remotes = new Map<string, Methods>();
  for (const { driver } of externalClientsOf(program.system)) {
    const client = embedded.connect(driver);
    for (const { role, ids } of program.system.roles) {
      for (const id of ids) {
        const remote = client.at(role, id, { deadline: Infinity }) as Methods;
        remotes.set(`${roleOf(driver).name} ${roleOf(role).name}/${id}`, remote);
      }
    }
  }
  try {
    return await timeWindows(options, takeTurn, (call) => {
      const remote = remotes.get(`${call.from.role} ${call.to.role}/${call.to.id}`) as Methods;
      const values = argumentsOf(call);
      return () => remote[call.method]?.(...values);
    });
  } finally {
    await embedded.stop();
  }
}

async function callPlainServices(
  { system, rewritten }: Program,
  options: CallWindows & ThreadOptions,
  takeTurn: () => Promise<void>,
): Promise<TimedCalls> {
  const { threads, plainPrograms } = options;
  const started = new Map<string, Methods>();
  try {
    for (const [index, { role, configuration: args = [] }] of system.roles.entries()) {
      attachBuild([role], { services: rewritten as BuiltServices, program: plainPrograms?.[index] });
      const settings = { args, threads, ports: system.ports ?? {}, checkSources: false, log: () => undefined };
      started.set(roleOf(role).name, await service(role as new (...args: readonly unknown[]) => object, settings));
    }
    return await timeWindows(options, takeTurn, (call) => {
      const [methods, values] = [started.get(call.to.role), argumentsOf(call)];
      return () => methods?.[call.method]?.(...values);
    });
  } finally {
    for (const methods of started.values()) await stop(methods);
  }
}

function argumentsOf({ parameters, payload }: Call): readonly unknown[] {
  const decoded = decodePayload(payload);
  return parameters?.map((name): unknown => Reflect.get(decoded as object, name)) ?? [decoded];
}

function readCalls(file: string): readonly Call[] {
  return deserialize(readFileSync(file)) as readonly Call[];
}

async function timeWindows(
  { file, windows, inFlight }: CallWindows,
  takeTurn: () => Promise<void>,
  prepare: Prepare,
): Promise<TimedCalls> {
  const calls = readCalls(file);
  const length = Math.max(1, Math.floor(calls.length / windows));
  const microseconds: number[] = [];
  let failures = 0;
  let firstFailure: string | undefined;
  for (let window = 0; window < windows; window++) {
    await takeTurn();
    const prepared = calls.slice(window * length, (window + 1) * length).map(prepare);
    let next = 0;
    const keepCalling = async (): Promise<void> => {
      for (let call = prepared[next++]; call !== undefined; call = prepared[next++]) {
        try {
          const result = call();
          if (result instanceof Promise) await result;
        } catch (error) {
          failures++;
          firstFailure ??= errorText(error);
        }
      }
    };
    const begun = performance.now();
    await Promise.all(Array.from({ length: Math.min(inFlight, length) }, keepCalling));
    microseconds.push(((performance.now() - begun) * 1000) / length);
  }
  return { microseconds, failedShare: failures / (windows * length), firstFailure: firstFailure ?? null };
}
