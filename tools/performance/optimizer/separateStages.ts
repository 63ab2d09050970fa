/** A profile counts a stage as a part of its callers. For pricing, a stage that moves is a handler of its own. */
import { effectsIn, type Handler, isStage, memberOfField, type Role } from "../../../plugin/model/index.ts";
import { total } from "../../collections.ts";
import type { HandlerProfile, RoleProfile, StageCalls, Traffic } from "../measure/measurements.ts";

export function separateStages(role: Role, profile: RoleProfile): RoleProfile {
  return role.handlers
    .filter(isStage)
    .reduce((rest, stage) => separate(role, stage, rest), joinVariants(role, profile));
}

/** A handler loses its variants if the code that tells them apart has moved into a stage. */
function joinVariants({ handlers }: Role, profile: RoleProfile): RoleProfile {
  const nameOf = (counted: string): string =>
    handlers.find(({ name, variant }) => !variant && counted.startsWith(`${name}:`))?.name ?? counted;
  const entries = Object.entries(profile.handlers).map(([name, counted]) => [nameOf(name), counted] as const);
  return { ...profile, handlers: merge(entries, addProfiles), ran: profile.ran.map(nameOf) };
}

/** The hot values are those of the more frequent part. */
function addProfiles(a: HandlerProfile, b: HandlerProfile): HandlerProfile {
  const both = <T>(part: (profile: HandlerProfile) => { readonly [key: string]: T } | undefined) =>
    [a, b].flatMap((profile) => Object.entries(part(profile) ?? {}));
  return {
    ...(a.activations >= b.activations ? a : b),
    activations: a.activations + b.activations,
    microseconds: a.microseconds + b.microseconds,
    bytes: a.bytes + b.bytes,
    timers: a.timers + b.timers,
    records: a.records + b.records,
    paths: [...a.paths, ...b.paths],
    sends: merge(
      both(({ sends }) => sends),
      addTraffic,
    ),
    operations: merge(
      both(({ operations }) => operations),
      (x, y) => x + y,
    ),
    stages: merge(
      both(({ stages }) => stages),
      (x, y) => ({
        columns: (x.calls >= y.calls ? x : y).columns,
        calls: x.calls + y.calls,
        bytes: x.bytes + y.bytes,
        microseconds: x.microseconds + y.microseconds,
      }),
    ),
  };
}

function addTraffic(a: Traffic, b: Traffic): Traffic {
  return { ...a, messages: a.messages + b.messages, bytes: a.bytes + b.bytes };
}

function separate(role: Role, stage: Handler, profile: RoleProfile): RoleProfile {
  const accesses = [...effectsIn(stage), ...(stage.body?.reads ?? [])];
  const fields = new Set(accesses.flatMap((access) => ("cell" in access ? memberOfField(access.cell.field) : [])));
  const callers = Object.entries(profile.handlers).flatMap(([name, handler]) => {
    const calls = handler.stages && Object.hasOwn(handler.stages, stage.name) ? handler.stages[stage.name] : undefined;
    const declared = role.handlers.find((other) => other.name === name);
    return calls === undefined ? [] : [divide(name, handler, calls, fields, sharesOfSends(stage, declared))];
  });
  const [busiest] = callers.toSorted((a, b) => b.calls.calls - a.calls.calls);
  if (busiest === undefined) return profile;
  const activations = total(callers, ({ calls }) => calls.calls);
  const sends = callers.flatMap((caller) => caller.sends);
  const operations = callers.flatMap((caller) => caller.operations);
  const own: HandlerProfile = {
    activations,
    microseconds: total(callers, ({ microseconds }) => microseconds),
    bytes: total(callers, ({ calls }) => calls.bytes),
    senders: {},
    sends: merge(sends, addTraffic),
    operations: merge(operations, (a, b) => a + b),
    timers: 0,
    // The sender logs the calls, so its own records remain.
    records: role.fields.some(({ name, durable }) => durable && fields.has(name)) ? activations : 0,
    paths: [
      {
        effects: [...sends.map(([message]) => `send ${message}`), ...[...fields].map((field) => `write ${field}`)],
        activations,
      },
    ],
    columns: busiest.calls.columns,
  };
  const rests = Object.fromEntries(callers.map(({ name, rest }) => [name, rest]));
  return {
    ...profile,
    handlers: { ...profile.handlers, ...rests, [stage.name]: own },
    ran: [...profile.ran, stage.name],
  };
}

/** Divides the counts of one caller. A stage has all operations on its fields, which no caller may use. */
function divide(
  name: string,
  handler: HandlerProfile,
  calls: StageCalls,
  fields: ReadonlySet<string>,
  shareOf: (message: string) => number,
) {
  const microseconds = Math.min(calls.microseconds, handler.microseconds);
  const sendsOf = (share: (message: string) => number): readonly (readonly [string, Traffic])[] =>
    Object.entries(handler.sends)
      .filter(([message]) => share(message) > 0)
      .map(([message, traffic]) => [
        message,
        { ...traffic, messages: traffic.messages * share(message), bytes: traffic.bytes * share(message) },
      ]);
  const operations = Object.entries(handler.operations);
  const rest: HandlerProfile = {
    ...handler,
    microseconds: handler.microseconds - microseconds,
    sends: Object.fromEntries(sendsOf((message) => 1 - shareOf(message))),
    operations: Object.fromEntries(operations.filter(([field]) => !fields.has(field))),
  };
  return {
    name,
    calls,
    rest,
    microseconds,
    sends: sendsOf(shareOf),
    operations: operations.filter(([field]) => fields.has(field)),
  };
}

/** Estimates the stage's share of the messages of one kind, from the statements that send them. */
function sharesOfSends(stage: Handler, caller: Handler | undefined): (message: string) => number {
  const statements = (handler: Handler | undefined, message: string): number =>
    effectsIn(handler).filter(
      (effect) => effect.kind === "send" && effect.roles.some((to) => `${to}.${effect.message}` === message),
    ).length;
  return (message) =>
    statements(stage, message) / Math.max(1, statements(stage, message) + statements(caller, message));
}

function merge<T>(entries: readonly (readonly [string, T])[], add: (a: T, b: T) => T): { readonly [key: string]: T } {
  const groups = [...Map.groupBy(entries, ([key]) => key)];
  return Object.fromEntries(groups.map(([key, group]) => [key, group.map(([, value]) => value).reduce(add)]));
}
