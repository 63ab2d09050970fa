/**
 * Tests by execution what `analysis/monotonicity` proves: that a component's outputs do not depend on the order of its
 * messages.
 *
 * Accepted, because every order sends one message for each id:
 *
 *     @On() put(m: { id: string; text: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.id }); }
 *     }
 *
 * Refused, because a trial draws two texts for one id, and the first to arrive is sent:
 *
 *     @On() put(m: { id: string; text: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.text }); }
 *     }
 *
 * The proof has many side conditions, and a missing one is easily overlooked. This check has none, and shares no code
 * with the proof, so a wrong acceptance needs a fault in both. Each trial draws a few messages, executes the
 * component's effects on them in several orders, and compares the outputs. The trials are seeded
 * and bounded by work, not by time, so the verdict is deterministic. They cannot replace the proof: they miss a
 * difference that needs many messages or particular values.
 */
import type { Effect } from "../../model/effect.ts";
import { cached, lookUp } from "../../model/lookUp.ts";
import type { Handler, Role, Shape } from "../../model/protocol.ts";
import { requestedColumn } from "../../model/requestedPlan.ts";
import type { Span } from "../../model/span.ts";
import { memoise, type Term } from "../../model/term.ts";
import { activate, type TrialOutput } from "./activate.ts";
import { constantsOf } from "./constants.ts";
import { evaluate, type TrialMessage, type Meter } from "./evaluate.ts";
import { containerOf, get, has, print, type Container, type ConcreteValue } from "./values.ts";
import { seededRandom, shuffled, TrialWorld, type Random } from "./world.ts";

export interface DeliveryPolicy {
  /** The entry for which each message of a handler waits. */
  readonly parks: { readonly [handler: string]: { readonly field: string; readonly key: Term } };
}

export type Divergence = { readonly handler: string; readonly span: Span } &
  /** The code yields an output more often when the handlers run in the order `more` than in the order `fewer`. */
  (
    | { readonly kind: "outputs"; readonly more: readonly string[]; readonly fewer: readonly string[] }
    /** A single trial exceeded the budget. */
    | { readonly kind: "too-large" }
  );

interface Input extends TrialMessage {
  readonly handler: Handler;
}

interface Trial extends DeliveryPolicy {
  readonly world: TrialWorld;
  readonly meter: Meter;
  readonly shape: Shape;
  readonly initial: Container;
  /** The source positions of the outputs that no trial has reached yet. Handlers that share a helper share those. */
  readonly unreached: Set<string>;
}

const TRIALS = 500;
/** The number of evaluated terms after which no further trial starts, and which one trial must not exceed. */
const BUDGET = 400_000;
/** Multiplies both limits while some output has never occurred. */
const PERSISTENCE = 5;
const MAX_MESSAGES = 8;

/** Returns a difference between two orders of the same messages, if the trials find one. */
export function findDivergence(role: Role, delivery: DeliveryPolicy): Divergence | undefined {
  const random = seededRandom(1);
  const constants = constantsOf(role);
  const handlers = role.handlers.filter(({ body }) => (body?.effects.length ?? 0) > 0);
  const fields = role.fields.flatMap(({ name, is, initial }) =>
    is.kind === "state" ? [{ name, initial, ...is }] : [],
  );
  const shape: Shape = { kind: "record", fields: Object.fromEntries(fields.map((field) => [field.name, field.shape])) };
  const meter: Meter = { steps: 0, limit: 0 };
  const effects = handlers.flatMap(({ body }) => body?.effects ?? []);
  const unreached = new Set(effects.filter(({ kind }) => kind !== "write").map(positionOf));
  if (unreached.size === 0) return undefined;
  const mayStartTrial = (finished: number): boolean => {
    const effort = unreached.size > 0 ? PERSISTENCE : 1;
    return finished < effort * TRIALS && meter.steps < effort * BUDGET;
  };
  for (let i = 0; mayStartTrial(i); i++) {
    meter.limit = meter.steps + BUDGET;
    const world = new TrialWorld(random, constants);
    const initial = containerOf(
      "record",
      fields.map((field) => [field.name, world.initial(field.initial, field.shape)]),
    );
    const trial: Trial = { ...delivery, world, meter, shape, initial, unreached };
    // Further messages often repair a difference, so most trials are short, and some leave out handlers.
    const active = i % 3 === 0 ? shuffled(random, handlers).slice(0, 1 + random(3)) : handlers;
    const count = 2 + random(1 + random(MAX_MESSAGES - 1));
    const inputs = drawInputs(trial, random, active, count);
    const divergence = compareOrders(trial, random, inputs);
    const { name, nameSpan } = inputs[0]?.handler ?? role;
    if (meter.steps > meter.limit) return { kind: "too-large", handler: name, span: nameSpan };
    if (divergence !== undefined) return divergence;
  }
  return undefined;
}

const positionOf = memoise(({ span }: Effect): string => `${span.file}:${String(span.start)}`);

function compareOrders(trial: Trial, random: Random, inputs: readonly Input[]): Divergence | undefined {
  const expected = outputsOf(trial, inputs, "handled");
  for (const order of [inputs.toReversed(), shuffled(random, inputs)]) {
    const actual = outputsOf(trial, order, "parked");
    const divergence = findSurplus(expected, inputs, actual, order) ?? findSurplus(actual, order, expected, inputs);
    if (divergence !== undefined) return divergence;
  }
  return undefined;
}

/** Finds an output that the order `more` yields more often than the order `fewer`. */
function findSurplus(
  outputs: readonly TrialOutput[],
  more: readonly Input[],
  others: readonly TrialOutput[],
  fewer: readonly Input[],
): Divergence | undefined {
  const count = (among: readonly TrialOutput[], { text }: TrialOutput): number =>
    among.filter((output) => output.text === text).length;
  const names = (order: readonly Input[]): readonly string[] => order.map(({ handler }) => handler.name);
  const surplus = outputs.find((output) => count(outputs, output) > count(others, output));
  if (surplus === undefined) return undefined;
  const { effect } = surplus;
  const cause = more.find(({ handler }) => handler.body?.effects.includes(effect));
  if (cause === undefined) return undefined;
  return { kind: "outputs", handler: cause.handler.name, span: effect.span, more: names(more), fewer: names(fewer) };
}

/** Draws messages, and drops those that contradict `@Determines` or repeat a unique key. */
function drawInputs(trial: Trial, random: Random, handlers: readonly Handler[], count: number): readonly Input[] {
  const { world } = trial;
  const known = new Map<string, string>();
  const inputs: Input[] = [];
  for (let number = 0; inputs.length < count && number < 3 * count; number++) {
    const handler = handlers[random(handlers.length)] as Handler;
    const input = { handler, number, payload: world.payload(handler.payload?.columns ?? []), sender: world.sender() };
    const column = (name: string): string => print(valueIn(trial, input, requestedColumn(name)));
    const facts = (handler.determines ?? []).map((declared): readonly [string, string] => [
      `${JSON.stringify(declared)} ${declared.from.map(column).join()}`,
      column(declared.to),
    ]);
    if (handler.identifiedBy !== undefined)
      facts.push([`${handler.name} ${print(valueIn(trial, input, handler.identifiedBy))}`, String(number)]);
    // Facts are recorded up to the first that contradicts a known one.
    if (facts.every(([key, value]) => cached(known, key, () => value) === value)) inputs.push(input);
  }
  return inputs;
}

function valueIn({ world, meter, initial }: Trial, message: TrialMessage, term: Term): ConcreteValue {
  return evaluate(term, { world, meter, message, variables: new Map(), rounds: [], stateAt: () => initial });
}

/**
 * @param rest The fate of the messages whose entry never arrives. The original handles them, so they must have no
 * output.
 */
function outputsOf(trial: Trial, order: readonly Input[], rest: "handled" | "parked"): readonly TrialOutput[] {
  const { world, meter, shape, parks } = trial;
  let state = trial.initial;
  const outputs: TrialOutput[] = [];
  const handle = (message: Input): void => {
    const { body } = message.handler;
    if (body === undefined) return;
    const outcome = activate(body, state, shape, { world, meter, message });
    state = outcome.state;
    outputs.push(...outcome.outputs);
    for (const { effect } of outcome.outputs) trial.unreached.delete(positionOf(effect));
  };
  const isReady = (input: Input): boolean => {
    const park = lookUp(parks, input.handler.name);
    return park === undefined || has(get(state, park.field), valueIn(trial, input, park.key));
  };
  const waiting: Input[] = [];
  for (const input of order) {
    waiting.push(input);
    for (let i = waiting.findIndex(isReady); i >= 0; i = waiting.findIndex(isReady))
      waiting.splice(i, 1).forEach(handle);
  }
  if (rest === "handled") waiting.forEach(handle);
  return outputs;
}
