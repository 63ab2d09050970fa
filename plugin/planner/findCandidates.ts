/**
 * The optimizer's second pass: finds the sets of moves that could each become a component. Only code and state that
 * most commands use can be worth moving, so the search starts from those.
 */
import { inferEffectFootprint, inferFootprint, stateFields } from "../analysis/footprints/inferFootprints.ts";
import { inferMessageFlow, sendersOf } from "../analysis/footprints/inferMessageFlow.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { printSend, type SendEffect } from "../model/effect.ts";
import { findHandler, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import { contains, type Span } from "../model/span.ts";
import { divisionOf, isLegal, tryPlan, type ComponentRequest, type Trial } from "./trial.ts";

/** Tells which code is hot: used often enough that moving it could matter. */
export interface Heat {
  readonly handler: (name: string) => boolean;
  readonly send: (handler: string, send: SendEffect) => boolean;
  readonly write: (handler: string, field: string) => boolean;
}

export interface Candidate {
  readonly request: ComponentRequest & { readonly moves: readonly string[] };
  /** The plan that has only this component. */
  readonly trial: Trial;
}

export interface Candidates {
  /** No two of these divide the role in the same way. */
  readonly legal: readonly Candidate[];
  readonly refused: readonly Candidate[];
}

const NAME = "newComponent";

/** @param beforeTrial Runs before each trial, to report progress or to cancel the search. */
export function findCandidates(protocol: Protocol, role: Role, heat: Heat, beforeTrial?: () => void): Candidates {
  const hot = role.handlers.filter(({ name }) => heat.handler(name));
  const sends = hot.flatMap(({ name, body }) =>
    (body?.effects ?? []).flatMap((effect) =>
      effect.kind === "send" && heat.send(name, effect) ? [[printSend(name, effect)]] : [],
    ),
  );
  const fields = usedFields(role, hot).filter((name) => role.fields.some((field) => field.name === name));
  // Handlers come before fields, because a plan that names handlers is easier to read.
  const first = [...hot.map(({ name }) => [name]), ...handlerSets(role, hot), ...sends, ...fields.map((one) => [one])];
  const attempt = trying(protocol, role, beforeTrial);
  const direct = [...first, ...fields.flatMap((field) => downstreamOf(role, field))].flatMap(attempt);
  const extended = direct
    .flatMap(({ request, trial }) => extensionsOf(role, request.moves, trial.refusals))
    .flatMap(attempt);
  // Of two candidates that differ only in which part moves, the one that keeps the clients' handlers in place wins.
  const entries = calledByClients(protocol, role);
  const movesEntry = ({ request, trial }: Candidate): number =>
    Number(
      trial.components.some(
        ({ name, handlers }) => name === request.name && handlers.some((one) => entries.includes(one)),
      ),
    );
  return classify([...direct, ...extended].sort((a, b) => movesEntry(a) - movesEntry(b)));
}

/** Lists the handlers to which an external role may send. */
export function calledByClients(protocol: Protocol, role: Role): readonly string[] {
  const flow = inferMessageFlow(protocol);
  return role.handlers
    .filter(({ name }) => sendersOf(flow, role.name, name).some(({ kind }) => kind === "external"))
    .map(({ name }) => name);
}

/** Finds the legal candidates that move several handlers together, as if all code were hot. */
export function findHandlerSets(protocol: Protocol, role: Role): readonly Candidate[] {
  const sets = handlerSets(role, role.handlers).filter(({ length }) => length > 1);
  return classify(sets.flatMap(trying(protocol, role, undefined))).legal;
}

/** Lists the handlers that use each field of these handlers, and each of these handlers with all that shares its state. */
export function handlerSets(role: Role, handlers: readonly Handler[]): readonly (readonly string[])[] {
  const usersOf = (fields: readonly string[]): readonly Handler[] =>
    role.handlers.filter((handler) => usedFields(role, [handler]).some((field) => fields.includes(field)));
  const closure = (some: readonly Handler[]): readonly Handler[] => {
    const more = usersOf(usedFields(role, some));
    return more.length > some.length ? closure(more) : some;
  };
  return [
    ...usedFields(role, handlers).map((field) => usersOf([field])),
    ...handlers.map((handler) => closure([handler])),
  ].map((set) => set.map(({ name }) => name));
}

/**
 * Returns the candidate of a field and all state that depends on it, with the timers and start handlers that use no other state.
 * Data flows only into it, as from the log of a replica into its state machine. There is none if that is all of the state.
 */
function downstreamOf(role: Role, field: string): readonly (readonly string[])[] {
  const effects = role.handlers.flatMap(({ body }) => body?.effects ?? []).map(inferEffectFootprint);
  const fields = new Set([field]);
  for (const known of fields) {
    for (const { reads, writes } of effects)
      if (writes !== undefined && reads.some(({ cell }) => cell.field === known)) fields.add(writes.field);
  }
  const isInside = (some: readonly Handler[]): boolean => usedFields(role, some).every((one) => fields.has(one));
  if (fields.size === 1 || isInside(role.handlers)) return [];
  const own = role.handlers.filter(
    (one) => one.trigger.kind !== "message" && usedFields(role, [one]).length > 0 && isInside([one]),
  );
  return [[...role.fields.filter(({ name }) => fields.has(name)), ...own].map(({ name }) => name)];
}

function usedFields(role: Role, handlers: readonly Handler[]): readonly string[] {
  return [...new Set(handlers.flatMap((handler) => stateFields(inferFootprint(role, handler))))];
}

/** Returns a function that tries a set of moves, unless it has tried that set before or the set is the whole role. */
function trying(
  protocol: Protocol,
  role: Role,
  beforeTrial: (() => void) | undefined,
): (moves: readonly string[]) => readonly Candidate[] {
  const tried = new Set<string>();
  return (moves) => {
    const id = JSON.stringify(moves.toSorted());
    if (tried.has(id) || role.handlers.every(({ name }) => moves.includes(name))) return [];
    tried.add(id);
    beforeTrial?.();
    const request = { name: NAME, moves };
    const trial = tryPlan(protocol, role, [request]);
    if (isLegal(trial) || trial.refusals.some(({ severity }) => severity === "error")) return [{ request, trial }];
    // The warning may be about a stale read, which holding the outputs prevents.
    const held = { ...request, hold: true } as const;
    const again = tryPlan(protocol, role, [held]);
    return [isLegal(again) ? { request: held, trial: again } : { request, trial }];
  };
}

function classify(candidates: readonly Candidate[]): Candidates {
  const legal = new Map<string, Candidate>();
  for (const candidate of candidates) {
    const { trial } = candidate;
    if (isLegal(trial) && trial.components.length > 1 && !legal.has(divisionOf(trial)))
      legal.set(divisionOf(trial), candidate);
  }
  return { legal: [...legal.values()], refused: candidates.filter(({ trial }) => !isLegal(trial)) };
}

/** Extends a refused candidate by the handlers that its refusals point at, and separately by the fields. */
export function extensionsOf(
  role: Role,
  moves: readonly string[],
  refusals: readonly Diagnostic[],
): readonly (readonly string[])[] {
  const spans = refusals.flatMap(spansOf);
  const handlers = role.handlers
    .filter((handler) =>
      spans.some((span) => contains(handler.span, span) || accessesAt(role, handler, span).length > 0),
    )
    .map(({ name }) => name);
  const fields = spans.flatMap((span) => fieldsAt(role, span));
  // A handler that moves whole takes its sends with it.
  const kept = moves.filter((move) => !handlers.some((name) => sendNames(role, name).includes(move)));
  return [
    [...kept, ...handlers],
    [...moves, ...fields],
  ].map((set) => [...new Set(set)]);
}

function sendNames(role: Role, handler: string): readonly string[] {
  const effects = findHandler(role, handler)?.body?.effects ?? [];
  return effects.flatMap((effect) => (effect.kind === "send" ? [printSend(handler, effect)] : []));
}

function spansOf({ span, related }: Diagnostic): readonly Span[] {
  return [span, ...related.map((one) => one.span)];
}

/** Lists the state fields that the code at a span accesses, those of the smallest expression first. */
export function fieldsAt(role: Role, span: Span): readonly string[] {
  const distance = (other: Span): number => Math.abs(other.start - span.start) + Math.abs(other.end - span.end);
  const fields = role.handlers
    .flatMap((handler) => accessesAt(role, handler, span))
    .sort((a, b) => distance(a.span) - distance(b.span))
    .map(({ cell }) => cell.field);
  return [...new Set(fields)].filter((name) => role.fields.some((field) => field.name === name));
}

function accessesAt(role: Role, handler: Handler, span: Span) {
  return inferFootprint(role, handler).accesses.filter((one) => contains(span, one.span) || contains(one.span, span));
}
