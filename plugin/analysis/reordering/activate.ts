/**
 * Executes the effects of one handler on a concrete state, for the trials that compare two orders of the same messages.
 * It interprets the model, and never runs the author's code.
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size >= 2) this.log.noted({ id: m.voter });
 *     }
 *
 * With `voters` = {"1"} and the message `{ voter: "2" }`, the outcome is the state {"1", "2"} and the output
 * `noted({"id": "2"})`. Each read sees the state at its own position among the effects, so `size` is 2 here, and would
 * be 1 if it were read before the `add`.
 */
import { compareOrdered, type Ordered } from "../../../decorators/maxReg.ts";
import type { LoopVariable } from "../../model/comprehension.ts";
import type { Access, Condition, Effect, HandlerBody, SendEffect, ThrowSite, WriteEffect } from "../../model/effect.ts";
import { cached } from "../../model/lookUp.ts";
import type { Shape } from "../../model/protocol.ts";
import { memoise, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { evaluate, iterate, type TrialScope } from "./evaluate.ts";
import {
  containerOf,
  elementsOf,
  get,
  has,
  isContainer,
  isMissing,
  isSame,
  print,
  withEntry,
  withoutEntry,
  type Container,
  type ConcreteValue,
} from "./values.ts";
import { partOf } from "./world.ts";

/** A message or a record of a journal. */
export interface TrialOutput {
  readonly text: string;
  readonly effect: Effect;
}

export interface TrialOutcome {
  readonly state: Container;
  readonly outputs: readonly TrialOutput[];
}

/** An effect, or a loop with the steps of its body. `last` is the id of the step's last effect. */
type Step = { readonly last: number } & (
  | { readonly effect: Effect }
  | { readonly iteration: number; readonly variable: LoopVariable | undefined; readonly body: readonly Step[] }
);

/** The states that the handler, or one iteration of a loop, has passed through. */
interface Frame {
  readonly iteration: number | undefined;
  readonly states: { readonly last: number; readonly state: Container }[];
}

/** The rounds of a loop that has no collection. Its condition is a guard of its effects. */
const ROUNDS = 2;

const programOf = memoise((body: HandlerBody) => ({
  steps: stepsOf(body.effects, 0),
  reads: new Map<Cell, Access>(body.reads.map((read) => [read.cell, read])),
  // A site does not say in which iteration it lies.
  throws: body.throws.filter((site) => !termsOfSite(site).some(usesLoopVariable)),
}));

function usesLoopVariable(term: Term): boolean {
  return termsWithin(term).some(({ kind }) => kind === "element");
}

function termsOfSite({ guard = [], causes = [], unless }: ThrowSite): readonly Term[] {
  return [...guard.map(({ term }) => term), ...causes, ...(unless === undefined ? [] : [unless])];
}

/** Groups the consecutive effects of each loop into one step. `depth` loops enclose all the effects. */
function stepsOf(effects: readonly Effect[], depth: number): readonly Step[] {
  return effects.flatMap((effect, i): readonly Step[] => {
    const { id, iterations = [], loops = [] } = effect;
    const iteration = iterations[depth];
    if (iteration === undefined) return [{ last: id, effect }];
    const isInPreviousStep = effects[i - 1]?.iterations?.[depth] === iteration;
    if (isInPreviousStep) return [];
    const end = effects.findIndex((other, j) => j > i && other.iterations?.[depth] !== iteration);
    const inside = effects.slice(i, end < 0 ? undefined : end);
    const outer = iterations[depth - 1] ?? -1;
    const variable = loops.find(({ variable: { loop } }) => outer < loop && loop < iteration)?.variable;
    return [{ last: inside.at(-1)?.id ?? id, iteration, variable, body: stepsOf(inside, depth + 1) }];
  });
}

/**
 * Runs an activation, up to its first exception. A site inside a loop counts as throwing before that loop.
 *
 * @param shape The shape of the state, a record of all fields.
 */
export function activate(
  body: HandlerBody,
  before: Container,
  shape: Shape,
  context: Pick<TrialScope, "world" | "message" | "meter">,
): TrialOutcome {
  const { steps, reads, throws } = programOf(body);
  let outputs: TrialOutput[] = [];
  const frames: Frame[] = [];
  let state = before;
  let hasThrown = false as boolean; // set by the callbacks below
  const stateAt = (cell: Cell): Container => {
    const { after, iterations = [] } = reads.get(cell) ?? {};
    if (after === undefined) return state;
    const frame = frames.findLast(({ iteration }) => iteration === undefined || iterations.includes(iteration));
    return frame?.states.findLast(({ last }) => last < after)?.state ?? state;
  };
  const { world, message, meter } = context;
  const scope: TrialScope = { world, message, meter, variables: new Map(), rounds: [], stateAt };
  const perform = (effect: Effect): void => {
    if (effect.kind !== "write") {
      outputs.push({ effect, text: describeOutput(effect, scope) });
      return;
    }
    const keys = [effect.cell.field, ...effect.cell.keys.map((key) => evaluate(key, scope))];
    const next = write(state, shape, keys, effect, scope);
    if (next === undefined) hasThrown = true;
    else state = next;
  };
  const repeat = (variable: LoopVariable | undefined, runBody: () => void): void => {
    if (variable !== undefined) return iterate(variable, scope, runBody);
    for (let round = 0; round < ROUNDS && meter.steps < meter.limit; round++) {
      scope.rounds.push(round);
      runBody();
      scope.rounds.pop();
    }
  };
  const run = (block: readonly Step[], iteration: number | undefined): void => {
    const states = [{ last: -1, state }];
    frames.push({ iteration, states });
    // Effects share their conditions, and each read has a fixed moment, so one evaluation serves them all.
    const tested = new Map<Term, boolean>();
    const holds = ({ term, negated }: Condition): boolean =>
      cached(tested, term, () => Boolean(evaluate(term, scope))) !== negated;
    for (const step of block) {
      if (!("effect" in step)) repeat(step.variable, () => run(step.body, step.iteration));
      else if (!hasThrown && step.effect.guard.every(holds)) perform(step.effect);
      states.push({ last: step.last, state });
    }
    const isReached = (site: ThrowSite): boolean => (site.guard ?? []).every(holds) && isThrown(site, scope);
    const thrown = iteration === undefined ? throws.find(isReached) : undefined;
    // The effects after an exception have not happened.
    const kept = thrown && states.findLast(({ last }) => last < thrown.after);
    if (kept !== undefined) {
      state = kept.state;
      outputs = outputs.filter(({ effect }) => effect.id <= kept.last);
    }
    frames.pop();
  };
  run(steps, undefined);
  return { state, outputs };
}

function isThrown({ causes = [], unless, span }: ThrowSite, scope: TrialScope): boolean {
  if (unless !== undefined) return isMissing(evaluate(unless, scope));
  const values = causes.map((cause) => evaluate(cause, scope));
  return scope.world.happens(`throw at ${String(span.start)}`, values);
}

function describeOutput(effect: Exclude<Effect, WriteEffect>, scope: TrialScope): string {
  const printed = (term: Term | undefined): string => (term === undefined ? "" : print(evaluate(term, scope)));
  switch (effect.kind) {
    case "send":
      return `${effect.message}(${printed(effect.payload)}) to ${effect.roles.join("|")} ${receiverOf(effect, scope)}`;
    case "append":
      return `${effect.journal}.append(${printed(effect.value)})`;
    case "timer":
      return `${effect.timer}.${effect.operation}(${printed(effect.key)})`;
  }
}

function receiverOf({ destination, loops = [], span }: SendEffect, scope: TrialScope): string {
  switch (destination.kind) {
    case "reply":
      return print(scope.message.sender);
    case "one":
      return print(evaluate(destination.id, scope));
    case "only":
    case "stage":
      return "";
    case "all": {
      const peers = loops
        .filter(({ variable: { of } }) => of.kind === "configuration" && of.field === destination.field)
        .map(({ variable }) => evaluate(variable, scope));
      // The model does not say which of several loops over the same peers yields the receiver.
      return print(peers.length === 1 ? peers[0] : scope.world.apply(`peer at ${String(span.start)}`, peers, "string"));
    }
  }
}

/** Returns the container after a write at `keys` inside it, or undefined if the write throws. */
function write(
  container: Container,
  shape: Shape,
  [computed, ...rest]: readonly ConcreteValue[],
  effect: WriteEffect,
  scope: TrialScope,
): Container | undefined {
  // Such a key may be an object, which is a new one in each activation.
  const isNew = shape.kind === "opaque" && effect.cell.keys.at(-1 - rest.length)?.kind === "opaque";
  const key = isNew ? `object ${String(scope.meter.steps)}` : computed;
  const old = get(container, key);
  const part = partOf(shape, String(isContainer(key) ? "" : key));
  const lattice = "lattice" in shape ? shape.lattice : undefined;
  if (rest.length > 0) {
    const inner = old ?? (lattice === "Tally" ? containerOf("set", []) : undefined);
    const next = isContainer(inner) ? write(inner, part, rest, effect, scope) : undefined;
    return next && withEntry(container, key, next);
  }
  const given = effect.value && evaluate(effect.value, scope);
  const store = (value: ConcreteValue, at = key): Container =>
    withEntry(container, at, scope.world.conform(value, part));
  switch (effect.operation) {
    case "add":
      return withEntry(container, key, true);
    case "set":
      // The value may be an earlier version of the object that is there.
      return isContainer(old) && isSame(old, given) ? container : store(given);
    case "putIfAbsent":
      return has(container, key) && !isMissing(old) ? container : store(given);
    case "append":
      return store(given, container.entries.size);
    case "increment":
      return withEntry(container, key, (old as number) + (given as number));
    case "max": {
      const candidate = scope.world.conform(given, part);
      const isLarger =
        lattice === "Counter"
          ? Number(candidate) > Number(old ?? 0)
          : compareOrdered(orderedOf(old), orderedOf(candidate)) < 0;
      return isLarger ? store(candidate) : container;
    }
    case "delete":
      return withoutEntry(container, key);
    case "clear":
      return isContainer(old) ? withEntry(container, key, { ...old, entries: new Map() }) : undefined;
  }
}

function orderedOf(value: ConcreteValue): Ordered {
  const scalar = (part: ConcreteValue): number | string =>
    typeof part === "number" || typeof part === "string" ? part : print(part);
  return isContainer(value) ? elementsOf(value).map(scalar) : scalar(value);
}
