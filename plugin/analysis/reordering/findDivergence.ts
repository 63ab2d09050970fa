/**
 * Tests by execution what `analysis/monotonicity` proves: that a component's outputs are a function of the set of its
 * messages.
 *
 * The proof has many side conditions, and a missing one is easily overlooked. This check has none, and shares no code
 * with the proof, so a wrong acceptance needs a fault in both. Each trial draws a few messages, executes the
 * component's effects on them in several orders with repeated forwards, and compares the outputs. The trials are seeded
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
  /** The handlers whose messages are at-least-once forwards. */
  readonly forwarded: readonly string[];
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
  /** The places of the outputs that no trial has reached yet. Handlers that share a helper share its places. */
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
  const shape: Shape = { kind: "record", fields: Object.fromEntries(fields.map((one) => [one.name, one.shape])) };
  const meter: Meter = { steps: 0, limit: 0 };
  const unreached = new Set(
    handlers.flatMap(({ body }) => body?.effects.filter(({ kind }) => kind !== "write") ?? []).map(placeOf),
  );
  if (unreached.size === 0) return undefined;
  for (let i = 0; Math.max(i / TRIALS, meter.steps / BUDGET) < (unreached.size > 0 ? PERSISTENCE : 1); i++) {
    meter.limit = meter.steps + BUDGET;
    const world = new TrialWorld(random, constants);
    const initial = containerOf(
      "record",
      fields.map((one) => [one.name, world.initial(one.initial, one.shape)]),
    );
    const trial: Trial = { ...delivery, world, meter, shape, initial, unreached };
    // Further messages often repair a difference, so most trials are short, and some leave out handlers.
    const some = i % 3 === 0 ? shuffled(random, handlers).slice(0, 1 + random(3)) : handlers;
    const inputs = drawInputs(trial, random, some, 2 + random(1 + random(MAX_MESSAGES - 1)));
    const divergence = compareOrders(trial, random, inputs);
    const { name, nameSpan } = inputs[0]?.handler ?? role;
    if (meter.steps > meter.limit) return { kind: "too-large", handler: name, span: nameSpan };
    if (divergence !== undefined) return divergence;
  }
  return undefined;
}

const placeOf = memoise(({ span }: Effect): string => `${span.file}:${String(span.start)}`);

function compareOrders(trial: Trial, random: Random, inputs: readonly Input[]): Divergence | undefined {
  const repeated = inputs.filter(({ handler }) => trial.forwarded.includes(handler.name));
  const expected = outputsOf(trial, inputs, "handled");
  for (const order of [inputs.toReversed(), shuffled(random, [...inputs, ...repeated])]) {
    const actual = outputsOf(trial, order, "parked");
    const divergence = findSurplus(expected, inputs, actual, order) ?? findSurplus(actual, order, expected, inputs);
    if (divergence !== undefined) return divergence;
  }
  return undefined;
}

function findSurplus(
  outputs: readonly TrialOutput[],
  more: readonly Input[],
  others: readonly TrialOutput[],
  fewer: readonly Input[],
): Divergence | undefined {
  const count = (among: readonly TrialOutput[], { text }: TrialOutput): number =>
    among.filter((one) => one.text === text).length;
  const names = (order: readonly Input[]): readonly string[] => order.map(({ handler }) => handler.name);
  const effect = outputs.find((one) => count(outputs, one) > count(others, one))?.effect;
  const handler = effect && more.find((one) => one.handler.body?.effects.includes(effect))?.handler;
  return (
    handler && { kind: "outputs", handler: handler.name, span: effect.span, more: names(more), fewer: names(fewer) }
  );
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
    for (const { effect } of outcome.outputs) trial.unreached.delete(placeOf(effect));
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
