/**
 * Sketches the components that a role would have if an edit of its code made a refused step legal. A sketch has no
 * proof and cannot be emitted. It only says where each effect would run, which is enough to price it.
 */
import { inferEffectFootprint, inferFootprint, usedFields } from "../analysis/footprints/inferFootprints.ts";
import { findQuorum } from "../analysis/footprints/ties.ts";
import { printKey, routableKeys } from "../analysis/keys/keyTerms.ts";
import type { Component, Forward, Partitioning, RoutingKey } from "../model/component.ts";
import type { Effect } from "../model/effect.ts";
import { effectsIn, isStage, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import { termsWithin } from "../model/term.ts";
import { sendsOf } from "./steps.ts";

/** Returns the components of a plan after one more step, or undefined if the plan has no place for it. */
export type Sketch = (components: readonly Component[]) => readonly Component[] | undefined;

/** A field that a handler uses at `span`, with the other handlers that use it. */
export interface SharedField {
  readonly field: string;
  readonly span: Span;
  readonly handlers: readonly string[];
}

/** Some effects of one handler. */
export interface HandlerPart {
  readonly handler: Handler;
  readonly effects: readonly Effect[];
}

type ForwardKind = Pick<Forward, "channel" | "isSketchedExecutor">;

/** Moves effects to a new component, whose partitions share them evenly. */
export function sketchDownstream(name: string, parts: readonly HandlerPart[], kind: ForwardKind = {}): Sketch {
  return (components) => {
    const forwards = parts.flatMap((part) => forwardOf(part, components, kind));
    const [first] = components;
    if (first === undefined || forwards.length === 0) return undefined;
    return [...components, partitioned({ role: first.role, name, handlers: [], forwards }, "")];
  };
}

/** Moves a handler to a new component, which reports to the old one whenever the effects of `report` are due. */
export function sketchCollector(name: string, report: HandlerPart, by: string | undefined): Sketch {
  const moved = report.handler.name;
  return (components) => {
    const host = components.find(({ handlers }) => handlers.includes(moved));
    if (host === undefined) return undefined;
    const reports = forwardOf(report, components).map((forward) => ({ ...forward, from: name }));
    const rest = {
      ...host,
      handlers: host.handlers.filter((handler) => handler !== moved),
      forwards: [...host.forwards, ...reports],
    };
    const collector = partitioned({ role: host.role, name, handlers: [moved], forwards: [] }, by ?? "");
    return [...components.with(components.indexOf(host), rest), collector];
  };
}

/** Moves a handler to a new component, together with the parts of other handlers that it depends on. */
export function sketchProxy(
  name: string,
  handler: Handler,
  parts: readonly HandlerPart[],
  by: string | undefined,
): Sketch {
  return (components) => {
    const rest = sketchCollector(name, { handler, effects: [] }, by)(components);
    const proxy = rest?.at(-1);
    const forwards = parts.flatMap((part) => forwardOf(part, components, { channel: "ordered" }));
    return proxy && rest?.with(-1, partitioned({ ...proxy, forwards }, by ?? ""));
  };
}

/** Partitions a component by a column. A message that lacks the column is assumed to get it. */
export function sketchPartitioning(name: string, by: string): Sketch {
  return (components) => {
    const index = components.findIndex((component) => component.name === name);
    const whole = components[index];
    return whole && components.with(index, partitioned(whole, by));
  };
}

function partitioned(component: Pick<Component, "role" | "name" | "handlers" | "forwards">, by: string): Component {
  const key: RoutingKey = [by === "from.id" ? { kind: "sender" } : { kind: "column", path: by.split(".") }];
  const routes = [...component.handlers, ...component.forwards.map(({ name }) => name)];
  const keys = Object.fromEntries(routes.map((route) => [route, key]));
  const partitioning: Partitioning = { partitions: 2, keys, positions: {} };
  return { ...component, partitioning, proofs: [] };
}

/** Returns the forward of the effects that the plan has not moved yet, if there are any. */
function forwardOf({ handler, effects }: HandlerPart, components: readonly Component[], kind: ForwardKind = {}) {
  const earlier = components.flatMap(({ forwards }) => forwards.filter((other) => other.handler === handler.name));
  const left = effects.filter(({ id }) => !earlier.some((other) => other.effects.includes(id)));
  const host = components.find(({ handlers }) => handlers.includes(handler.name));
  if (host === undefined || left[0] === undefined) return [];
  const forward: Forward = {
    name: `${handler.name} ${String(earlier.length)}`,
    handler: handler.name,
    from: host.name,
    // The name lies in no loop, so one forward serves all iterations.
    region: handler.nameSpan,
    effects: left.map(({ id }) => id),
    live: [],
    hoisted: [],
    ...kind,
  };
  return [forward];
}

/** Lists the columns of a handler's message, and `from.id`. */
export function columnsOfMessage(handler: Handler): readonly string[] {
  return routableKeys(handler).map(printKey);
}

/**
 * Returns the map and the column of each access that selects an entry of a map. A member of a set, as in `seen.add(m.id)`, and an inner
 * key, as in `acks.get(slot).add(from.id)`, do not say what a command is about.
 */
export function keyedAccesses(
  role: Role,
  handler: Handler,
): readonly { readonly field: string; readonly by: string }[] {
  const columns = columnsOfMessage(handler);
  return inferFootprint(role, handler)
    .accesses.filter(({ cell }) => mapsOf(role).includes(cell.field))
    .flatMap(({ cell }) => cell.keys.slice(0, 1).map((key) => ({ field: cell.field, by: printKey(key) })))
    .filter(({ by }) => columns.includes(by));
}

/** Tests whether a handler records its sender in a collection, or counts its messages up to a threshold. */
export function countsVotes(handler: Handler): boolean {
  const recordsSender = (effect: Effect): boolean =>
    effect.kind === "write" &&
    effect.cell.keys.flatMap((key) => termsWithin(key)).some(({ kind }) => kind === "sender");
  return effectsIn(handler).some(recordsSender) || findQuorum(handler) !== undefined;
}

/** Lists the state that a handler shares with other handlers, and that therefore cannot move with it alone. */
export function sharedStateOf(role: Role, handler: Handler): readonly SharedField[] {
  const { accesses, uses } = inferFootprint(role, handler);
  return role.fields.flatMap(({ name: field, is }) => {
    if (is.kind !== "state" || !uses.includes(field)) return [];
    const others = role.handlers.filter(
      (other) => other !== handler && inferFootprint(role, other).uses.includes(field),
    );
    const span = accesses.find(({ cell }) => cell.field === field)?.span ?? handler.nameSpan;
    return others.length === 0 || others.some(isStage)
      ? []
      : [{ field, span, handlers: others.map(({ name }) => name) }];
  });
}

/**
 * Returns the code that a proxy leader would have beside the handler that counts the votes: all uses of that handler's
 * state, and the sends that ask for the votes.
 */
export function proxyOf(
  protocol: Protocol,
  role: Role,
  handler: Handler,
): { readonly sends: readonly string[]; readonly parts: readonly HandlerPart[] } {
  const fields = usedFields(role, [handler]);
  const others = role.handlers.filter((other) => other !== handler);
  const voters = sendsOf(protocol.roles.flatMap(({ handlers }) => handlers))
    .filter(({ effect }) => effect.message === handler.name && effect.roles.includes(role.name))
    .map((send) => send.handler);
  const sends = sendsOf(others).filter(({ effect }) => voters.includes(effect.message));
  const isMoved = (effect: Effect): boolean =>
    effect.kind === "write" ? fields.includes(effect.cell.field) : sends.some((send) => send.effect === effect);
  const parts = others.map((other) => ({ handler: other, effects: effectsIn(other).filter(isMoved) }));
  return { sends: [...new Set(sends.map(({ name }) => name))], parts };
}

export function mapsOf({ fields }: Role): readonly string[] {
  return fields.filter(({ is }) => is.kind === "state" && is.shape.kind === "map").map(({ name }) => name);
}

/**
 * Returns the fields and the code that a state machine in `field` would take with it: its writes, the messages to clients
 * that depend on it, and the maps that only save its results. Returns undefined if a message to a server depends on the
 * field, which is then a part of the protocol.
 */
export function stateMachineIn(
  protocol: Protocol,
  role: Role,
  field: string,
): { readonly fields: readonly string[]; readonly parts: readonly HandlerPart[] } | undefined {
  const effects = role.handlers.flatMap(effectsIn);
  const reads = (effect: Effect, name: string): boolean =>
    inferEffectFootprint(effect).reads.some(({ cell }) => cell.field === name);
  const isServer = (name: string): boolean => protocol.roles.some((other) => other.name === name && !other.external);
  const reachesServer = (name: string): boolean =>
    effects.some((effect) => effect.kind === "send" && effect.roles.some(isServer) && reads(effect, name));
  if (reachesServer(field)) return undefined;
  const savesResults = (name: string): boolean =>
    effects.some((effect) => effect.kind === "write" && effect.cell.field === name && reads(effect, field));
  const fields = [
    field,
    ...mapsOf(role).filter((name) => name !== field && savesResults(name) && !reachesServer(name)),
  ];
  const isAbout = (effect: Effect): boolean =>
    effect.kind === "write"
      ? fields.includes(effect.cell.field)
      : effect.kind === "send" && fields.some((name) => reads(effect, name));
  return { fields, parts: role.handlers.map((handler) => ({ handler, effects: effectsIn(handler).filter(isAbout) })) };
}
