/**
 * Decides whether a periodic handler is nothing but loops over fields, whose iterations know nothing of each other.
 * Each partition can then run it over its own entries.
 *
 * Accepted, because each iteration uses only its own entry:
 *
 *     @Every(1000) sweep() { for (const [id, n] of this.totals) if (n === 0) this.totals.delete(id); }
 *
 * Refused, because the iterations share `left`, and each partition would delete ten entries:
 *
 *     @Every(1000) sweep() {
 *       let left = 10;
 *       for (const id of this.totals.keys()) if (left-- > 0) this.totals.delete(id);
 *     }
 *
 * The effects of an inexact handler cannot show that, because a value loses its dependences in a promise, a `try` or
 * the heap. The check is therefore on what *enters* an iteration. Information enters as the result of one of the
 * author's expressions, as a condition, or through a shared variable, and it still has its term then. What an
 * iteration does with its own values does not matter.
 */
import type { Coupling, EntryLoops } from "../../model/effect.ts";
import { loopOf } from "../../model/comprehension.ts";
import { hasKind } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import type { Conjunct, Guard } from "../domain/guard.ts";
import { reachable } from "../domain/heap.ts";
import { isWithin, type Iteration } from "../domain/terms.ts";
import type { Binding, HeapObject, LocalObject, Value } from "../domain/values.ts";
import type { Activation, Checkpoint } from "./activation.ts";
import { operandsOf, type Event, type LoopWatch } from "./events.ts";
import { peek } from "./observe.ts";
import { isDurable } from "./state.ts";

/** Notes the result of one of the author's expressions, or the use of a variable that continuations share. */
export function noteUse(run: Activation, used: Value | Binding): void {
  const { loopWatch, scope, span, control } = run;
  if (loopWatch === undefined) return;
  if (scope !== undefined) loopWatch.uses.push({ used, scope, span, guard: control.guard });
  else for (const object of heapObjectsOf(run, used)) loopWatch.outerObjects.add(object);
}

/** Lists the objects of a value that are neither local nor at a known location in the state. */
function heapObjectsOf(run: Activation, used: Value | Binding): readonly HeapObject[] {
  const leaves = "kind" in used ? leavesOf(run.terms, used) : [];
  return leaves.flatMap((leaf) => (leaf.kind === "data" && leaf.location === undefined ? leaf.objects : []));
}

/**
 * Tests for an object from before the loop whose changes no term shows. Here, each match starts where the last one
 * ended:
 *
 *     const pattern = /x/g;
 *     for (const id of this.ids) if (pattern.test(id)) …
 */
function sharesChangingObject(run: Activation, { outerObjects }: LoopWatch, used: Value | Binding): boolean {
  const shared = heapObjectsOf(run, used).filter((object) => outerObjects.has(object));
  return [...reachable(shared)].some(({ written }) => written.size > 0);
}

interface Pass {
  readonly iteration: Iteration;
  readonly start: Checkpoint;
  readonly span: Span;
  /** The body reads a variable or an object that it also changes. */
  readonly carries: boolean;
}

/** Examines the last pass of an outermost loop, before the code around it handles its exits and exceptions. */
export function noteLoop(run: Activation, watch: LoopWatch, { iteration, start, span, carries }: Pass): void {
  const events = run.log.since(start);
  const uses = watch.uses.splice(0).filter(({ scope }) => isWithin(scope, iteration));
  const source = iteration.element?.of;
  if (source?.kind !== "read" || source.cell.keys.length > 0) return;
  const couplings: Coupling[] = [
    ...events.flatMap((event): readonly Coupling[] =>
      event.kind === "wait" && event.until === undefined ? [{ kind: "waits", span: event.span }] : [],
    ),
    ...run.control.exits
      .slice(start.exits)
      .flatMap((exit): readonly Coupling[] => (exit.target ? [{ kind: "leaves", span: exit.span }] : [])),
    ...(carries ? [{ kind: "shares", span } as const] : []),
  ];
  const entering = new Map<Term, Span>();
  const enter = (terms: readonly Term[], at: Span): void => {
    for (const term of terms) if (!entering.has(term)) entering.set(term, at);
  };
  for (const { used, span: at } of uses) {
    const terms = termsEntering(run, used, start);
    if (terms === undefined || sharesChangingObject(run, watch, used)) couplings.push({ kind: "shares", span: at });
    else enter(terms, at);
  }
  for (const event of events) if (event.kind === "effect") enter(operandsOf(event.action), event.span);
  const guards = [...uses, ...events].flatMap((step) => ("guard" in step ? step.guard.conjuncts : []));
  for (const test of new Set(guards)) if (!isIrrelevant(run, test, iteration, start)) enter([test.term], test.span);
  const shared: { cell: Cell; span: Span }[] = [];
  for (const [term, at] of entering) {
    for (const part of partsOf(term, iteration)) {
      const isOuter = !isWithin(run.terms.scopeOf(part), iteration);
      if (part.kind === "read" && part.cell.keys[0] !== iteration.element) shared.push({ cell: part.cell, span: at });
      if (part.kind === "opaque" && isOuter && part.input?.source !== "clock")
        couplings.push({ kind: "shares", span: at });
    }
  }
  const throws = events.flatMap((event) =>
    event.kind === "throw" && event.isCaught !== true ? [event.site.span] : [],
  );
  watch.loops.push({ number: iteration.number, source, shared, throws, events, coupling: couplings[0] });
}

function partsOf(term: Term, { element }: Iteration): readonly Term[] {
  // The outcome of a `try` depends only on its block, which is examined itself.
  const isOwn = (part: Term): boolean => part === element || loopOf(part) === element || isOutcomeOfTry(part);
  return termsWithin(term, (part) => (isOwn(part) ? [] : subterms(part))).filter((part) => !isOwn(part));
}

function isOutcomeOfTry(term: Term): boolean {
  return term.kind === "opaque" && hasKind(term.why, "try");
}

/** Lists the terms that a use brings into an iteration. Returns undefined if no terms describe what it brings. */
function termsEntering(run: Activation, used: Value | Binding, start: Checkpoint): readonly Term[] | undefined {
  if ("kind" in used) return termsOf(run, used, start);
  const isDeclaredInLoop = used.creationTime > start.creationTime;
  return isDeclaredInLoop ? [] : undefined;
}

/** Returns undefined for an object from before the loop that the heap has taken over, and so describes no longer. */
function termsOf(run: Activation, value: Value, start: Checkpoint): readonly Term[] | undefined {
  const isLocal = ({ stored }: LocalObject): boolean => stored.value?.kind === "local";
  const terms: Term[] = [];
  const choices = new Set([value]);
  for (const alternative of choices) {
    if (alternative.kind !== "choice") continue;
    terms.push(alternative.on);
    choices.add(alternative.yes).add(alternative.no);
  }
  for (const leaf of leavesOf(run.terms, value)) {
    if (leaf.kind === "data") terms.push(...(leaf.location?.path ?? [leaf.term]));
    else if (leaf.object.creationTime > start.creationTime) continue;
    else if (!isLocal(leaf.object) || leaf.object.cursor !== undefined) return undefined;
    // `promises.push(…)` does not read its list, and a function reveals its variables only by running.
    else if (leaf.object.read >= start.creationTime && leaf.object.closure === undefined)
      terms.push(run.probe(() => peek(run, leaf)));
  }
  return terms;
}

/** Recognises the order of a sorted list, and `if (this.entries.size === 0) return` before a loop over those entries. */
function isIrrelevant(run: Activation, test: Conjunct, iteration: Iteration, start: Checkpoint): boolean {
  const { term, negated, ofLoop } = test;
  if (ofLoop === true && term.kind === "pure" && term.op === ".toSorted") return true;
  const [size, zero] = term.kind === "pure" && term.op === (negated ? "===" : ">") ? term.args : [];
  const truthy = negated ? undefined : term;
  const tested = zero === run.terms.literal(0) ? size : truthy;
  const source = iteration.element?.of;
  if (tested?.kind !== "read" || source?.kind !== "read" || start.effects > 0) return false;
  return tested.cell.aspect === "size" && tested.cell.keys.length === 0 && tested.cell.field === source.cell.field;
}

/**
 * Describes the loops of a handler that has just returned. The code before and between them must always reach them. The
 * code after them may do anything that has no effect, such as `await Promise.all(started)`.
 */
export function describeLoops(run: Activation, watch: LoopWatch): EntryLoops | undefined {
  const { events } = run.log;
  const logged = new Set(events);
  const all = watch.loops.filter((loop) => loop.events.some((event) => logged.has(event)));
  const loops = all.slice(0, all.findLastIndex((loop) => loop.events.some(acts)) + 1);
  const inside = new Set(loops.flatMap((loop) => loop.events));
  if (inside.size === 0) return undefined;
  const end = events.findLastIndex((event) => inside.has(event));
  const outside = events.filter((event) => !inside.has(event));
  // The rule examines the effects, because it knows which of them are only metrics.
  const actsOutside = outside.find((event) => event.kind !== "effect" && acts(event));
  const early = events.slice(0, end).find((event) => !inside.has(event) && mayDivert(event));
  const coupling: Coupling | undefined =
    loops.find((loop) => loop.coupling !== undefined)?.coupling ??
    (actsOutside && { kind: "outside", span: actsOutside.span }) ??
    (early && { kind: "precedes", span: early.span });
  return {
    loops: loops.map(({ number, source, shared, throws }) => ({ number, source, shared, throws })),
    unused: outside.flatMap((event) => (event.kind === "read" ? [event.access.cell] : [])),
    listed: events.filter(({ kind }) => kind === "effect").length,
    coupling,
    storesAtOnce: storesAtOnce(run, watch),
  };
}

/**
 * Tests for a durable write that no awaited reply must precede. The guard of an `await` includes the completion of each
 * enclosing `try` and `async` call, so the code that runs after a rejection, or in the caller, does not extend it.
 */
function storesAtOnce(run: Activation, { requests }: LoopWatch): boolean {
  const replied: Guard[] = [];
  const isLater = ({ conjuncts }: Guard): boolean =>
    replied.some((guard) => guard.conjuncts.every((test) => conjuncts.includes(test)));
  return run.log.events.some((event) => {
    if (event.kind === "wait" && requests.has(event.promise)) replied.push(event.guard);
    if (event.kind === "accessWithoutPath")
      return event.writes && event.objects.some(({ kind }) => kind !== "promise") && !isLater(event.guard);
    if (event.kind !== "effect" || event.action.kind !== "write") return false;
    return isDurable(run, event.action.cell.field) && !isLater(event.guard);
  });
}

/** Tests for an event that may change the state, send, or leave code to run later. */
function acts(event: Event): boolean {
  if (event.kind === "inexact") return event.hidesAccesses === true || hasKind(event.construct.why, "stored-call");
  if (event.kind === "accessWithoutPath") return event.writes;
  return event.kind === "effect" || event.kind === "continuation";
}

function mayDivert({ kind }: Event): boolean {
  return kind === "throw" || kind === "wait";
}
