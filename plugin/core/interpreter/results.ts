/**
 * Turns the events that an activation has logged into what the rules read: effects with their guards, reads, throw
 * sites, and a trace that relates them to statements.
 *
 *     @On() put(m: { id: string; n: string }) {
 *       if (this.totals.has(m.id)) return; // a read of `totals[m.id]`
 *       const n = BigInt(m.n); // a throw site that no effect precedes
 *       this.totals.set(m.id, Number(n)); // a write, with the guard that `totals` lacks `m.id`
 *     }
 */
import {
  CONTINUATION,
  printEffect,
  type Access,
  type Condition,
  type Effect,
  type HandlerBody,
  type InertStatement,
  type Loop,
  type OpaqueConstruct,
  type UntrackedWrite,
} from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead, type Cell, memoise } from "../../model/term.ts";
import { printCell, termSignature } from "../../model/printTerm.ts";
import { holds, type Conjunct, type Guard } from "../domain/guard.ts";
import type { LocalObject } from "../domain/values.ts";
import { iterationsOf, type Activation } from "../memory/activation.ts";
import { operandsOf, type Event, type Sequential } from "../memory/events.ts";
import type { Trace, TraceEvent } from "../trace.ts";
import { noteEnvironmentDependence } from "./inertStatements.ts";
import { findSplitWrite } from "./warnings/splitWrites.ts";
import { findStaleCheck, mayHideStaleCheck, type StaleCheck } from "./warnings/staleChecks.ts";
import { isWritten, reachable } from "../domain/heap.ts";

/** A handler's body without the parts that need its syntax, which the frontend derives from the trace. */
export interface Analysed extends Omit<HandlerBody, "root" | "members"> {
  /** Undefined if the handler could not be entered. */
  readonly trace: Trace | undefined;
  readonly staleCheck?: StaleCheck;
}

/** The events of an activation in the terms of the model. */
interface Translation {
  readonly effects: readonly Effect[];
  /** The last read of each cell. */
  readonly accesses: ReadonlyMap<Cell, Access>;
  /** What each event contributes to the trace. */
  readonly traced: ReadonlyMap<Event, readonly TraceEvent[]>;
}

function translateEvents(run: Activation): Translation {
  const { events } = run.log;
  const conditions = memoise(conditionsOf);
  const guardOf = ({ conjuncts }: Guard): readonly Condition[] => conjuncts.flatMap(conditions);
  const reads = events.flatMap((event) => (event.kind === "read" && event.dropped !== true ? [event] : []));
  const accesses = new Map<Cell, Access>(reads.map(({ access }) => [access.cell, access]));
  const performed = events.filter((event) => event.kind === "effect");
  const ordinals = new Map<string, number>();
  const effects: Effect[] = [];
  const traced = new Map<Event, readonly TraceEvent[]>();
  const copies = copiesByOriginal(reads.filter(({ copyOf }) => copyOf !== undefined));
  for (const [index, event] of events.entries()) {
    const at = { stack: [...event.stack.slice(1), event.span], index, awaits: event.awaits };
    if (event.kind === "effect") {
      const { id, span, action } = event;
      const guard = guardOf(event.guard);
      const cells = new Set([...operandsOf(action), ...guard.map(({ term }) => term)].flatMap(cellsRead));
      const name = action.kind === "send" ? `${action.roles.join("|")}.${action.message}` : "";
      ordinals.set(name, (ordinals.get(name) ?? 0) + 1);
      const numbered = action.kind === "send" ? { ...action, ordinal: ordinals.get(name) ?? 1 } : action;
      const loops = event.guard.conjuncts.flatMap(loopOf);
      effects.push({
        ...numbered,
        id,
        span,
        ...iterationsOf(event.scope),
        ...(loops.length > 0 && { loops }),
        guard,
        reads: [...cells].flatMap((cell) => accesses.get(cell) ?? []),
      });
      traced.set(event, [{ kind: "effect", id, ...at }]);
    } else if (event.kind === "read" && event.dropped !== true && event.copyOf === undefined) {
      traced.set(
        event,
        [event.access, ...(copies.get(event.access) ?? [])].map((access) => ({ kind: "read", access, ...at })),
      );
    } else if (event.kind === "throw") {
      const after = effects.length;
      const follows = performed.filter((effect) => mayPrecede(run, effect, event.guard, after)).map(({ id }) => id);
      const site = { ...event.site, guard: guardOf(event.guard), after, follows };
      traced.set(event, [{ kind: "throw", site, ...at }]);
    } else if (event.kind === "input") {
      const cell = { field: `${event.input.name}()`, keys: [], aspect: "value" } as const;
      traced.set(event, [{ kind: "read", access: { cell, span: event.span, input: event.input }, ...at }]);
    } else {
      const entry = plainTraceEvent(event, at);
      if (entry !== undefined) traced.set(event, [entry]);
    }
  }
  return { effects, accesses, traced };
}

export function resultsOf(run: Activation): Analysed {
  const { events } = run.log;
  if (run.budget.left < 0) run.inexact("more loops and lookups than the analysis can follow exactly", events[0]?.span);
  noteEnvironmentDependence(run);
  const staleCheck = findStaleCheck(run);
  const splitWrite = findSplitWrite(run);
  const { effects, accesses, traced } = translateEvents(run);
  const inputs = events.flatMap((event) =>
    event.kind === "input" ? [{ ...event.input, span: event.span, term: event.term }] : [],
  );
  const untracked = untrackedWrites(run);
  const inert = events.flatMap((event) => (event.kind === "inert" ? [describeInert(event, traced)] : []));
  const sequence = sequenceOf(run, accesses);
  const { first, misuses, listened, listenerSends } = run.entryUses;
  const hasListener = listenerSends ?? listened.length > 0;
  const firstUse = first ?? misuses[0]?.span;
  return {
    ...(firstUse && { entryUses: { first: firstUse, misuses, hasListener, listened } }),
    ...(sequence && { sequence }),
    ...continuationsOf(run),
    ...(run.entryLoops && run.budget.left >= 0 && { entryLoops: run.entryLoops }),
    ...(defers(events) && { defers: true }),
    ...(splitWrite && { splitWrite }),
    ...(staleCheck && { staleCheck }),
    ...(run.isSummary && mayHideStaleCheck(run) && { mayHideWarning: true }),
    ...(untracked.length > 0 && { untracked }),
    ...(run.storedConstants.length > 0 && { storedConstants: run.storedConstants }),
    effects,
    ...(inert.length > 0 && { inert }),
    ...(inputs.length > 0 && { inputs }),
    ...(run.expressions.size > 0 && { expressions: [...run.expressions].map(([term, span]) => ({ term, span })) }),
    reads: [...accesses.values()],
    throws: [...traced.values()].flat().flatMap((event) => (event.kind === "throw" ? [event.site] : [])),
    opaque: constructsOf(events, "opaque"),
    inexact: constructsOf(events, "inexact"),
    trace: traceOf(events, traced),
  };
}

/** Describes the code that the activation leaves behind for a later message or timer. */
function continuationsOf(run: Activation): Pick<HandlerBody, "continues" | "timedWrites" | "onlyStoresFunctions"> {
  const continuations = run.log.events.filter((event) => event.kind === "continuation");
  const [first] = continuations;
  if (first === undefined) return {};
  const found = { continues: first.span, timedWrites: timedWrites(run) };
  return continuations.every(({ stored }) => stored !== undefined) ? { ...found, onlyStoresFunctions: true } : found;
}

/** Describes an event that is no effect, listed read, input or throw site, unless no rule can observe it. */
function plainTraceEvent(event: Event, at: Pick<TraceEvent, "stack" | "index" | "awaits">): TraceEvent | undefined {
  if (event.kind === "comparison") return { kind: "comparison", span: event.span, ...at };
  if (event.kind === "assign" && event.isOuter) return { kind: "mutation", isOuter: true, ...at };
  const changesObject = event.kind === "mutate" || event.kind === "mutateWithoutWrite";
  if (changesObject && (event.isOuter || event.existed)) return { kind: "mutation", isOuter: event.isOuter, ...at };
  if (event.kind === "inexact" && event.hidesAccesses !== true)
    return { kind: "inexact", construct: event.construct, ...at };
  if (event.kind === "resolve" && isAnswer(event)) return { kind: "answer", ...at };
  return isUnobservable(event) ? undefined : { kind: otherKindOf(event), ...at };
}

/** Tests for a promise or an `await`, other than the one by which a reply obtains the handler's result. */
function defers(events: readonly Event[]): boolean {
  const constructs = events.flatMap((event) => (event.kind === "inexact" ? [event] : []));
  return constructs.some(
    ({ construct, sequential }, i) =>
      construct.why === CONTINUATION && sequential !== "async" && constructs[i - 1]?.sequential !== "reply",
  );
}

function otherKindOf(event: Event): "hidden" | "other" {
  if (event.kind === "continuation" && event.stored !== undefined) return "hidden";
  return event.kind === "inexact" && event.hidesAccesses === true ? "hidden" : "other";
}

/** The reply is encoded after the resolving handler has ended, so it would show later changes to its objects. */
function isAnswer({ promises, objects }: Extract<Event, { kind: "resolve" }>): boolean {
  const isFinal = [...reachable(objects)].every((object) => object.kind !== "promise" && !isWritten(object));
  return isFinal && promises.every(({ flags }) => !flags.has("valueObserved"));
}

/** Tests whether an effect may have happened at a point that has this guard, and comes after `after` effects. */
function mayPrecede(run: Activation, effect: Extract<Event, { kind: "effect" }>, guard: Guard, after: number): boolean {
  // The guards of a summary are unreliable.
  if (run.isSummary) return true;
  const { conjuncts } = effect.guard;
  const loop = conjuncts.find(({ iteration }) => iteration !== undefined);
  if (loop !== undefined && guard.conjuncts.some(({ iteration }) => iteration === loop.iteration)) return true;
  const outsideLoops = loop === undefined ? conjuncts : conjuncts.slice(0, conjuncts.indexOf(loop));
  // In `if (c) write(); else mayThrow()`, the write comes first in program order, but on another path.
  return effect.id < after && outsideLoops.every((conjunct) => holds(run.terms, guard, conjunct) !== false);
}

function sequenceOf(
  { log: { events }, reply }: Activation,
  accesses: ReadonlyMap<Cell, Access>,
): HandlerBody["sequence"] {
  const has = (kind: Sequential): boolean =>
    events.some((event) => event.kind === "inexact" && event.sequential === kind);
  const isAsync = has("async");
  const hasOtherConstruct = has("timer") || has("alias") || has("try");
  if (!isAsync && !hasOtherConstruct && reply === undefined) return undefined;
  return {
    inexact: constructsOf(
      events.filter((event) => !("sequential" in event)),
      "inexact",
    ),
    isAsync,
    certain: events.flatMap((event) => (event.kind === "inexact" ? (event.completes ?? []) : [])),
    reply: reply && { ...reply, reads: cellsRead(reply.value).flatMap((cell) => accesses.get(cell) ?? []) },
  };
}

/**
 * The bookkeeping of the analysis, and what concerns only logs or the objects and variables of the running function.
 */
const UNOBSERVABLE: ReadonlySet<Event["kind"]> = new Set([
  ...(["enter", "leave", "value", "inert", "reusedInLoop", "replace", "pathLost", "read"] as const),
  ...(["sink", "assign", "mutate", "mutateWithoutWrite"] as const),
]);

/**
 * An iterator that is used more than once makes its handler inexact, so no exact code can observe the progress of one.
 */
function isUnobservable(event: Event): boolean {
  return UNOBSERVABLE.has(event.kind) || (event.kind === "otherSideEffect" && event.creationTime > 0);
}

/**
 * Lists the members of the role from which an object is reachable that the activation changes without a unique path.
 * Timers do not count: a replicated handler neither creates one nor takes one from another entry, so each timer belongs
 * to one key.
 */
function untrackedWrites({ log: { events }, instance: { root } }: Activation): readonly UntrackedWrite[] {
  const touches = events.flatMap((event) => (event.kind === "accessWithoutPath" && event.writes ? [event] : []));
  if (root === undefined || touches.length === 0) return [];
  return [...root.properties].flatMap(([member, type]) => {
    const held = reachable(type.objects, (object) => object !== root);
    const accessWithoutPath = touches.find(({ objects }) =>
      objects.some((object) => object.kind !== "timeout" && held.has(object)),
    );
    return accessWithoutPath === undefined ? [] : [{ member, span: accessWithoutPath.span }];
  });
}

/** Tests whether several variants of a handler were analysed, and all have the same effects and reads. */
export function areAlike(variants: readonly (Analysed | undefined)[]): boolean {
  const signatures = variants.map(
    (variant) =>
      variant &&
      JSON.stringify([
        variant.effects.map((effect) => [effect.span, printEffect(effect, termSignature)]),
        variant.reads.map(({ span, cell }) => [span, printCell(cell, termSignature)]),
        variant.opaque.map(({ span }) => span),
      ]),
  );
  return signatures[0] !== undefined && new Set(signatures).size === 1;
}

/** Tests whether several variants of a handler write one of these fields in the same statement. */
export function shareWrite(variants: readonly (Analysed | undefined)[], fields: readonly string[]): boolean {
  const spans = variants.flatMap((variant) => [
    ...new Set(
      variant?.effects.flatMap((effect) =>
        effect.kind === "write" && fields.includes(effect.cell.field) ? effect.span : [],
      ),
    ),
  ]);
  return new Set(spans).size < spans.length;
}

function describeInert(
  { span, events }: Extract<Event, { kind: "inert" }>,
  traced: ReadonlyMap<Event, readonly TraceEvent[]>,
): InertStatement {
  const inside = events.flatMap((event) => traced.get(event) ?? []);
  return {
    span,
    reads: inside.flatMap((event) => (event.kind === "read" ? [event.access] : [])),
    writes: inside.flatMap((event) => (event.kind === "effect" ? [event.id] : [])),
  };
}

function copiesByOriginal(
  copies: readonly Extract<Event, { kind: "read" }>[],
): ReadonlyMap<Access | undefined, readonly Access[]> {
  const groups = new Map<Access | undefined, Access[]>();
  for (const { copyOf, access } of copies) groups.set(copyOf, [...(groups.get(copyOf) ?? []), access]);
  return groups;
}

function conditionsOf({ term, negated, span, ofLoop, iteration }: Conjunct): readonly Condition[] {
  if (iteration === undefined) return [{ term, negated, span, ...(ofLoop && { ofLoop }) }];
  const { element, fixed, stopped } = iteration;
  return [
    ...(element === undefined || fixed ? [] : [{ term: element.of, negated: false, ofLoop: true, span } as const]),
    ...(stopped === undefined ? [] : [{ term: stopped, negated: true, span }]),
  ];
}

function loopOf({ iteration, span }: Conjunct): readonly Loop[] {
  return iteration?.element === undefined ? [] : [{ variable: iteration.element, span }];
}

/** Lists each construct once. */
export function constructsOf(events: readonly Event[], kind: "opaque" | "inexact"): readonly OpaqueConstruct[] {
  const constructs = events.flatMap((event) => (event.kind === kind && "construct" in event ? [event.construct] : []));
  return [...new Map(constructs.toReversed().map((construct) => [construct.span, construct])).values()].reverse();
}

/** A statement or a call that has begun, and has not ended. */
interface Open {
  readonly enter: Extract<Event, { kind: "enter" }>;
  readonly index: number;
  readonly children: Trace[];
  readonly events: TraceEvent[];
  readonly values: Map<Trace["span"], Extract<Event, { kind: "value" }>["facts"]>;
  readonly mutated: Set<LocalObject>;
}

/** Builds the tree of the first call, which is the handler. */
function traceOf(events: readonly Event[], traced: ReadonlyMap<Event, readonly TraceEvent[]>): Trace | undefined {
  const open: Open[] = [];
  for (const [index, event] of events.entries()) {
    const current = open.at(-1);
    if (event.kind === "enter")
      open.push({ enter: event, index, children: [], events: [], values: new Map(), mutated: new Set() });
    else if (current === undefined) continue;
    else if (event.kind === "value") current.values.set(event.span, event.facts);
    else if (event.kind !== "leave") {
      current.events.push(...(traced.get(event) ?? []));
      if (event.kind === "mutate" || event.kind === "mutateWithoutWrite") current.mutated.add(event.object);
    } else {
      const { enter, children, values, mutated } = current;
      const variables = new Map(
        [...enter.variables].map(([slot, { locals, ...rest }]) => [
          slot,
          {
            ...rest,
            changed: [...locals].some((local) => mutated.has(local)),
            creations: [...locals].map(({ creation }) => creation),
          },
        ]),
      );
      const { yields } = event;
      const trace = {
        ...enter.trace,
        ...(yields && { yields }),
        span: enter.span,
        index: current.index,
        awaits: enter.awaits,
        children,
        events: current.events,
        variables,
        values,
      };
      open.pop();
      const parent = open.at(-1);
      if (parent === undefined) return trace;
      parent.children.push(trace);
      for (const inner of current.events) parent.events.push(inner);
      for (const local of mutated) parent.mutated.add(local);
    }
  }
  return undefined;
}

/** Finds the writes that the callbacks of timers make. A callback is executed inside the call that starts its timer. */
function timedWrites({ log: { events } }: Activation): NonNullable<HandlerBody["timedWrites"]> {
  const timers: Span[] = [];
  return events.flatMap((event) => {
    if (event.kind === "continuation" && event.stored === undefined) timers.push(event.span);
    const writes =
      event.kind === "accessWithoutPath" ? event.writes : event.kind === "effect" && event.action.kind === "write";
    const timer = writes && timers.find((start) => [...event.stack, event.span].some((span) => contains(start, span)));
    return timer ? [{ timer, write: event.span }] : [];
  });
}
