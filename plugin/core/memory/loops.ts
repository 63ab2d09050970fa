/**
 * Executes a loop, and decides which values depend on earlier iterations. The body runs as one pass that stands for
 * every iteration. If it reads a variable or a local object that it also changes, the pass is taken back and repeated
 * with that value widened, until the values stop growing.
 *
 * Accepted, because `key` is `m.id` in every iteration:
 *
 *     let key = m.id;
 *     for (const next of m.ids) this.totals.delete(key);
 *
 * Refused, because `key` comes from an earlier iteration, so its term is opaque:
 *
 *     let key = m.id;
 *     for (const next of m.ids) { this.totals.delete(key); key = next; }
 */
import type { Span } from "../../model/span.ts";
import { memoise, subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import { assume, conjunct, type Conjunct, type Guard } from "../domain/guard.ts";
import { isWithin, type Iteration, type Pending } from "../domain/terms.ts";
import { NUMBER } from "../domain/types.ts";
import { bitsOf, isPrimitive, valuesOf, type Binding, type LocalObject, type Value } from "../domain/values.ts";
import type { Slot } from "../ir/ir.ts";
import type { Activation, Checkpoint } from "./activation.ts";
import type { Exit } from "./control.ts";
import type { Event } from "./events.ts";
import { conjunction, withGuard } from "./branches.ts";
import { copyRead, renaming } from "./instantiate.ts";
import { layoutOf } from "./locals.ts";
import { peek } from "./observe.ts";
import { checkCarriedLocations } from "./state.ts";
import { LoopCarried, type Boundary } from "./widening.ts";
import { noteLoop } from "./entryLoops.ts";
import { describeTotals } from "./totals.ts";

export interface ActiveLoop {
  /** The target of `continue`. */
  readonly target: object;
  readonly span: Span;
  /** The collection, for a loop that ends when it is exhausted. Any other loop ends only by an exit. */
  readonly over?: {
    readonly term: Term;
    readonly fixed: boolean;
    readonly ofArray: boolean;
    readonly isOwnRead: boolean;
  };
  /** Conditions for any iteration to happen. */
  readonly leading?: readonly Conjunct[];
  /** The variables that are widened from the first pass on. Each holds a number. */
  readonly counters?: readonly Binding[];
}

/** The values are finite sets, so this bound is only a safeguard. */
const MAX_PASSES = 24;

const CARRIED = "an earlier iteration";

/**
 * Executes the loop of the current instruction, and remembers the variables that it has widened to any number. Widening
 * those anew in each pass of an enclosing loop would double the work at each level. Starting with more values is sound,
 * because the passes still continue until the values cover all changes.
 */
export function repeatWithCounters(
  run: Activation,
  loop: ActiveLoop,
  variables: ReadonlyMap<Slot, Binding>,
  body: () => void,
): void {
  if (run.phase !== "handler") return void repeat(run, loop, body);
  const key = `${run.context.callString} ${String(run.heap.idOf(run.instruction))}`;
  const bitsIn = (binding: Binding | undefined): number => bitsOf(binding?.value ?? run.never);
  const counters = (run.world.counters.get(key) ?? []).flatMap((slot) => {
    const binding = variables.get(slot);
    const isNumber = bitsIn(binding) !== 0 && (bitsIn(binding) & ~NUMBER) === 0;
    return binding !== undefined && binding.isInInitialHeap !== true && isNumber ? [binding] : [];
  });
  const widened = repeat(run, { ...loop, counters }, body);
  run.world.counters.set(
    key,
    [...variables].flatMap(([slot, binding]) => (widened.has(binding) && bitsIn(binding) === NUMBER ? [slot] : [])),
  );
}

/** Executes a loop, and returns what it has widened. `body` receives the loop variable's term. */
export function repeat(
  run: Activation,
  loop: ActiveLoop,
  body: (element: Term | undefined) => void,
): ReadonlySet<Binding | LocalObject> {
  const { terms } = run;
  const [start, outer] = [run.checkpoint(), run.scope];
  const carried = new LoopCarried();
  const widened = new Set<Binding | LocalObject>(loop.counters);
  for (const binding of loop.counters ?? []) carried.addCounter(binding);
  for (let passes = 1; ; passes += 1) {
    const pass = beginPass(run, loop);
    const { iteration, unknown } = pass;
    carried.widenVariables(run, unknown, outer);
    carried.widenObjects(run, unknown, outer, (object) => widened.has(object));
    const head = run.checkpoint();
    body(iteration.element);
    run.control.exits.push(...run.control.exits.splice(start.exits).filter(({ target }) => target !== loop.target));
    const events = run.log.since(head);
    const readTimes = new Map(
      events.flatMap((event) => changedBy(event).map((subject) => [subject, subject.read] as const)),
    );
    const boundary: Boundary = {
      creationTime: start.creationTime,
      varies: (term) => terms.variesIn(term, iteration),
      after: start.effects,
      scope: outer,
    };
    const isRead = (subject: Binding | LocalObject): boolean => (readTimes.get(subject) ?? 0) >= head.creationTime;
    // The log of an object that the loop only writes describes all iterations as it is.
    const relevant = events.filter(
      (event) => event.kind !== "mutate" || isRead(event.object) || widened.has(event.object),
    );
    const grown = withGuard(run, head.guard, () => carried.absorb(run, relevant, boundary));
    const hasNewValues = (subject: Binding | LocalObject): boolean => grown.includes(subject) || !widened.has(subject);
    const stale = [...readTimes.keys()].filter(
      (subject) => subject.creationTime < start.creationTime && isRead(subject) && hasNewValues(subject),
    );
    if (stale.length > 0 && passes === MAX_PASSES) run.giveUp("a loop whose values do not converge");
    // The counters alone would have caused a second pass, in which the variables that the loop only writes are widened
    // too.
    const isEarly = passes === 1 && widened.size > 0 && carried.variables.size > widened.size;
    if ((stale.length === 0 && !isEarly) || passes === MAX_PASSES) {
      if (run.loopWatch !== undefined && outer === undefined)
        noteLoop(run, run.loopWatch, { iteration, start, span: loop.span, carries: widened.size > 0 });
      finish(run, loop, start, pass, carried, events);
      return widened;
    }
    for (const subject of stale) widened.add(subject);
    terms.scope = outer;
    run.rewind(start);
  }
}

function changedBy(event: Event): readonly (Binding | LocalObject)[] {
  if (event.kind === "assign") return [event.binding];
  return event.kind === "mutate" ? [event.object] : [];
}

interface Pass {
  readonly iteration: Iteration;
  readonly marker: Conjunct;
  readonly pending: readonly Pending[];
  readonly unknown: () => Term;
  /** Tests whether a term depends on an earlier iteration. */
  readonly isCarried: (term: Term) => boolean;
}

function beginPass(run: Activation, { over, span, leading = [] }: ActiveLoop): Pass {
  const { terms } = run;
  const variable = run.loops++;
  const iteration: { -readonly [K in keyof Iteration]: Iteration[K] } = {
    number: run.loops++,
    parent: run.scope,
    element: undefined,
    fixed: over?.fixed ?? true,
    ofArray: over?.ofArray ?? false,
    stopped: undefined,
    guardedAt: span,
    closed: false,
  };
  terms.scope = iteration;
  iteration.element = over && terms.element(variable, over.term);
  const pending: Pending[] = [];
  const unknown = (): Term => {
    const term = terms.pending(CARRIED);
    pending.push(term);
    return term;
  };
  const marker = {
    term: iteration.element === undefined ? unknown() : terms.pure("each", [iteration.element]),
    negated: false,
    span,
    iteration,
  };
  run.control.guard = assume(terms, run.control.guard, ...leading, marker);
  const isCarried = (term: Term): boolean => termsWithin(term).some((part) => pending.includes(part as Pending));
  return { iteration, marker, pending, unknown, isCarried };
}

/** Leaves a loop after its last pass: describes the variables that it has changed, and the conditions of its exits. */
function finish(
  run: Activation,
  loop: ActiveLoop,
  start: Checkpoint,
  pass: Pass,
  carried: LoopCarried,
  events: readonly Event[],
): void {
  const { terms } = run;
  const { iteration, marker, pending } = pass;
  const exits = run.control.exits.splice(start.exits);
  const inside = (guard: Guard): readonly Conjunct[] => conjunctsInside(pass, guard);
  const isChange = (event: Event): boolean =>
    event.kind === "effect" || changedBy(event).some(({ creationTime }) => creationTime < start.creationTime);
  const changes = events.filter(isChange);
  const decisions = [
    ...(loop.leading ?? []).map(({ term }) => term),
    ...(loop.over === undefined ? [] : [loop.over.term]),
    ...exits.flatMap(({ guard }) => inside(guard).map(({ term }) => term)),
  ];
  run.control.guard = assume(terms, start.guard, marker);
  // The body sees only widened values. The events before it have replaced those with which the loop began.
  const dependencesOfChanges = (): readonly Term[] => {
    const allChanges = run.log.since(start).filter(isChange);
    return allChanges.flatMap((event) => dependencesOf(run, event, inside));
  };
  const inputs = terms.tracksDependences ? closeOver(run, iteration, [...decisions, ...dependencesOfChanges()]) : [];
  const areCarried = decisions.some((term) => termsWithin(term).some((part) => terms.isPending(part)));
  const deciding = areCarried ? inputs : closeOver(run, iteration, decisions);
  // The condition of a `while` loop needs no such conjunct, because it precedes all effects and is their guard.
  const isHeader = (exit: Exit): boolean => {
    const [only, other] = inside(exit.guard);
    const guards = changes.map((event) => {
      if (event.kind === "mutate") return event.entry;
      return "guard" in event ? event.guard : start.guard;
    });
    return (
      only?.ofLoop === true &&
      other === undefined &&
      guards.every(({ conjuncts }) => conjuncts.some(({ term }) => term === only.term))
    );
  };
  if (exits.some((exit) => exit.target !== undefined && !isHeader(exit)))
    iteration.stopped = terms.opaque(CARRIED, deciding);
  for (const term of pending) terms.resolve(term, inputs);
  checkCarriedLocations(run, events, iteration);
  iteration.closed = true;
  terms.scope = iteration.parent;
  run.control.guard = start.guard;

  const assignments = run.log.since(start).filter((event) => event.kind === "assign");
  const outcomes = new Map(assignments.map(({ binding }) => [binding, binding.value]));
  for (const { binding, before } of assignments.toReversed())
    if (binding.creationTime < start.creationTime) binding.value = before;
  const isComplete =
    loop.over !== undefined &&
    exits.length === 0 &&
    events.every((event) => event.kind !== "inexact" || event.sequential !== undefined);
  const totals = isComplete ? describeTotals(run, { ...pass, start, events, assignments, outcomes }) : [];
  carried.widenVariables(run, () => terms.opaque("a loop", inputs), run.scope);
  for (const [binding, total] of totals) run.assign(binding, total, false);

  const onlySearches = changes.length === 0 && !events.some(({ kind }) => kind === "throw");
  repeatExits(run, loop, pass, { exits, deciding, onlySearches });
}

/** Lists the conditions that a guard has gained inside the body of a loop. */
function conjunctsInside({ marker }: Pass, { conjuncts }: Guard): readonly Conjunct[] {
  return conjuncts.slice(conjuncts.indexOf(marker) + 1);
}

interface LoopExits {
  readonly exits: readonly Exit[];
  /** The terms that decide whether an exit is taken. */
  readonly deciding: readonly Term[];
  /** The loop changes nothing, and cannot throw. */
  readonly onlySearches: boolean;
}

/**
 * Takes the exits of the body again after the loop, under the condition that some iteration has taken them. That
 * condition is exact for a single exit, as in `for (const id of m.ids) if (id === "") return`.
 */
function repeatExits(
  run: Activation,
  loop: ActiveLoop,
  pass: Pass,
  { exits, deciding, onlySearches }: LoopExits,
): void {
  const { terms } = run;
  run.control.reachable = true;
  exits.forEach((exit, i) => {
    const value = exitValue(run, pass.iteration, exit.value, deciding);
    if (loop.over === undefined && i === exits.length - 1) return run.exit(exit.target, value, exit.span);
    const conjuncts = [
      ...(loop.leading ?? []).filter(({ ofLoop }) => ofLoop !== true),
      ...conjunctsInside(pass, exit.guard),
    ];
    const isExact =
      loop.over !== undefined && exits.length === 1 && !conjuncts.some(({ term }) => pass.isCarried(term));
    const test = isExact
      ? terms.pure(".some", [loop.over.term, conjunction(run, conjuncts)])
      : terms.opaque("some iteration", deciding);
    const isOrderFree = isExact && value === exit.value && onlySearches;
    if (isOrderFree && loop.over.isOwnRead && loop.over.term.kind === "read")
      (loop.over.term.cell as { aspect: Cell["aspect"] }).aspect = "entries";
    run.control.exits.push({
      ...exit,
      value,
      guard: assume(terms, run.control.guard, conjunct(terms, test, false, exit.span)),
    });
    run.assume(test, true, exit.span);
  });
  if (loop.over === undefined && exits.length === 0) run.fail("this loop never ends");
}

/** Lists the terms on which a change to a variable or a local object depends. */
function dependencesOf(run: Activation, event: Event, inside: (guard: Guard) => readonly Conjunct[]): readonly Term[] {
  if (event.kind === "assign") {
    return [
      peek(run, event.value),
      ...(event.before === undefined ? [] : [peek(run, event.before)]),
      ...inside(event.guard).map(({ term }) => term),
    ];
  }
  return event.kind === "mutate"
    ? [...layoutOf([event.entry]), ...valuesOf(event.entry).map((value) => peek(run, value))]
    : [];
}

/**
 * Returns the leaves of some terms. A leaf that mentions a carried value is copied without it, so that no term is
 * cyclic.
 */
function closeOver(run: Activation, iteration: Iteration, dependences: readonly Term[]): readonly Term[] {
  const { terms } = run;
  const isInner = (term: Term): boolean => isWithin(terms.scopeOf(term), iteration);
  const isCarried = memoise(
    (term): boolean => (terms.isPending(term) && isInner(term)) || subterms(term).some(isCarried),
  );
  // A read or a loop variable that stays a leaf keeps its own subterms.
  const inside = (term: Term): readonly Term[] =>
    (term.kind === "read" || term.kind === "element") && !isCarried(term) ? [] : subterms(term);
  // The dependences share most of their subterms, so one walk visits each once.
  const all = termsWithin({ kind: "pure", op: "array", args: dependences, injective: false }, inside);
  const leaves = terms.leaves(
    all.filter((term) => term.kind !== "pure" && term.kind !== "record"),
    isInner,
  );
  return leaves.flatMap((leaf) => {
    if (!isCarried(leaf)) return [leaf];
    if (leaf.kind !== "read") return [];
    const keys = leaf.cell.keys.map((key) => (isCarried(key) ? terms.opaque(CARRIED, []) : key));
    return [copyRead(run, leaf, keys)];
  });
}

/** Describes the value that an exit has taken from the last iteration. */
function exitValue(run: Activation, iteration: Iteration, value: Value, inputs: readonly Term[]): Value {
  const { terms } = run;
  const isInner = leavesOf(terms, value).some((leaf) =>
    leaf.kind === "local"
      ? isWithin(leaf.object.scope, iteration)
      : [leaf.term, ...(leaf.location?.path ?? [])].some((term) => terms.variesIn(term, iteration)),
  );
  if (!isInner && value.kind !== "choice") return value;
  const result = renaming(run, iteration, undefined, inputs).value(value);
  return result.kind === "data" && isPrimitive(result)
    ? { ...result, term: terms.opaque("some iteration", [result.term, ...inputs]) }
    : result;
}
