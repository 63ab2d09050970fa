/** Says in one sentence what the clients saw, and what the original does instead. */
import { decodePayload, printInOrder } from "../../../../runtime/index.ts";
import { valueAt } from "../../../collections.ts";
import type { ExternalStep, SimulatedRun } from "../../../simulator/index.ts";
import { abbreviate } from "../../abbreviate.ts";
import type { Headline, Problem } from "../../verdict.ts";
import type { Observation } from "./observe.ts";
import { isReply, isSameMessage, type OriginalMessage } from "./replayHistory.ts";

/** Longer values are abbreviated, so that both clauses usually fit on one line. */
const LONGEST_VALUE = 32;
const LONGEST_ERROR = 60;

export function headlineOf(problem: Problem, observation: Observation, { external: history }: SimulatedRun): Headline {
  switch (observation.kind) {
    case "unknown":
      return { seen: describeKind(problem) };
    case "same history":
      return { seen: "no client could tell this run from a run of the original, but the nodes behave differently" };
    case "missing":
      return describeMissing(observation.expected, history);
    case "reordered": {
      const { message } = observation.received;
      const [late, early] = contrast(printCall(message), printCall(observation.earlier));
      const seen = `${message.to.id} received \`${late}\` before \`${early}\``;
      return { seen, inOriginal: "the original sends them in the other order" };
    }
    case "unexpected": {
      const { received, instead } = observation;
      if (isReply(received.message)) return describeReply(received.message, instead, history);
      return instead === undefined ? describeExtra(received, history) : describeChanged(received, instead, history);
    }
  }
}

export function describeKind({ kind }: Pick<Problem, "kind">): string {
  switch (kind) {
    case "invariant":
    case "assumption":
      return "the protocol violates one of its own declarations in a simulated run";
    case "ownership":
      return "an instance stopped in a simulated run, because a handler touched state that it does not own";
    case "crash":
    case "timer":
      return "a simulated run of the rewritten protocol fails";
    case "reordering":
      return "the rewritten protocol changes the order of two messages from one sender";
    case "cycle":
    case "replay mismatch":
    case "lost wake-up":
    case "durability":
      return "the rewritten protocol behaves differently from the original";
  }
}

/** Returns the only earlier message that has the value in which this one differs, as two decisions with one serial do. */
export function findTwin(
  received: ExternalStep,
  instead: OriginalMessage,
  history: readonly ExternalStep[],
): ExternalStep | undefined {
  const { handler } = received.message;
  if (instead.handler !== handler || isReply(instead)) return undefined;
  const path = pathToDifference(received.event.payload, decodePayload(instead.payload));
  const valueIn = ({ event }: ExternalStep): string => printInOrder(valueAt(event.payload, path));
  const twins = receivedBefore(received, history).filter(
    (step) => step.message.handler === handler && valueIn(step) === valueIn(received),
  );
  return twins.length === 1 && path.length > 0 ? twins[0] : undefined;
}

function describeChanged(received: ExternalStep, instead: OriginalMessage, history: readonly ExternalStep[]): Headline {
  const { to, handler } = received.message;
  if (instead.handler !== handler)
    return {
      seen: `${to.id} received ${quoteCall(received.message)}`,
      inOriginal: `the original sends ${quoteCall(instead)}`,
    };
  const [actual, expected] = quoteDifference(received.event.payload, decodePayload(instead.payload));
  const first = findTwin(received, instead, history)?.message.to.id;
  if (first === undefined)
    return { seen: `${to.id} received \`${handler}\` with ${actual}`, inOriginal: `the original sends ${expected}` };
  const receivers = first === to.id ? first : `${first} and ${to.id}`;
  return {
    seen: `${receivers} received two \`${handler}\` messages with ${actual}`,
    inOriginal: `the original's second has ${expected}`,
  };
}

function describeExtra(received: ExternalStep, history: readonly ExternalStep[]): Headline {
  const { message } = received;
  const copies = countCopies(message, receivedBefore(received, history));
  const seen = `${message.to.id} received ${quoteCall(message)}`;
  // The replay has stopped here, so a later input might still cause the message.
  const hasLaterInput = history.slice(history.indexOf(received)).some(({ event }) => event.kind === "sent");
  const limit = hasLaterInput ? " by then" : "";
  return copies === 0
    ? { seen, inOriginal: `the original does not send it${limit}` }
    : { seen: `${seen} ${times(copies + 1)}`, inOriginal: `the original sends it ${times(copies)}${limit}` };
}

function describeMissing(expected: OriginalMessage, history: readonly ExternalStep[]): Headline {
  if (isReply(expected))
    return { seen: `${nameCall(expected, history)} got no reply`, inOriginal: describeOriginalReply(expected) };
  const copies = countCopies(expected, history);
  return copies === 0
    ? { seen: `${expected.to.id} never received ${quoteCall(expected)}`, inOriginal: "the original sends it" }
    : {
        seen: `${expected.to.id} received ${quoteCall(expected)} only ${times(copies)}`,
        inOriginal: "the original sends it again",
      };
}

function describeReply(
  reply: OriginalMessage,
  instead: OriginalMessage | undefined,
  history: readonly ExternalStep[],
): Headline {
  const call = nameCall(reply, history);
  const [outcome, expected] = [outcomeOf(reply), instead && outcomeOf(instead)];
  if (expected !== undefined && outcome.failed === expected.failed) {
    const [actual, other] = quoteDifference(outcome.result, expected.result);
    return outcome.failed
      ? { seen: `${call} failed with ${actual}`, inOriginal: `the original fails with ${other}` }
      : { seen: `${call} returned ${actual}`, inOriginal: `the original returns ${other}` };
  }
  return {
    seen: `${call} ${outcome.failed ? "failed with" : "returned"} ${outcome.text}`,
    inOriginal: instead === undefined ? "the original has not replied by then" : describeOriginalReply(instead),
  };
}

function describeOriginalReply(reply: OriginalMessage): string {
  const { failed, text } = outcomeOf(reply);
  return `the original ${failed ? "fails with" : "returns"} ${text}`;
}

function outcomeOf({ payload }: OriginalMessage): { failed: boolean; result: unknown; text: string } {
  const reply = decodePayload(payload);
  const [value, error] = [valueAt(reply, ["value"]), valueAt(reply, ["error"])];
  if (error === undefined) return { failed: false, result: value, text: quote(printInOrder(value)) };
  const text = `${String(valueAt(error, ["name"]))}: ${String(valueAt(error, ["message"]))}`;
  return { failed: true, result: error, text: quote(text, LONGEST_ERROR) };
}

function nameCall({ ask, to, handler }: OriginalMessage, history: readonly ExternalStep[]): string {
  const request = history.find(
    ({ message }) => message.ask?.id === ask?.id && message.from.id === to.id && !isReply(message),
  );
  return `the call ${request === undefined ? quote(handler) : quoteCall(request.message)}`;
}

function receivedBefore(step: ExternalStep, history: readonly ExternalStep[]): readonly ExternalStep[] {
  return history.slice(0, history.indexOf(step)).filter(({ event }) => event.kind === "received");
}

function countCopies(message: OriginalMessage, steps: readonly ExternalStep[]): number {
  return steps.filter((step) => isSameMessage(step.message, message)).length;
}

function times(count: number): string {
  return ["once", "twice"][count - 1] ?? `${String(count)} times`;
}

/** Quotes the first property in which two values differ, as in `guests: 0` and `guests: 1`. */
function quoteDifference(actual: unknown, expected: unknown): readonly [string, string] {
  const path = pathToDifference(actual, expected);
  const name = path.length === 0 ? "" : `${abbreviate(path.map(printStep).join("").replace(/^\./, ""))}: `;
  const [first, second] = contrast(printInOrder(valueAt(actual, path)), printInOrder(valueAt(expected, path)));
  return [`\`${name}${first}\``, `\`${name}${second}\``];
}

function printStep(property: string): string {
  return /^\d+$/.test(property) ? `[${property}]` : `.${property}`;
}

/** Descends through records that have the same properties, and through arrays that are too long to print. */
function pathToDifference(actual: unknown, expected: unknown): readonly string[] {
  const properties = propertiesOf(actual);
  const hasSameShape = printInOrder(properties) === printInOrder(propertiesOf(expected));
  const differs = (name: string): boolean =>
    printInOrder(valueAt(actual, [name])) !== printInOrder(valueAt(expected, [name]));
  const first = hasSameShape ? properties.find(differs) : undefined;
  return first === undefined ? [] : [first, ...pathToDifference(valueAt(actual, [first]), valueAt(expected, [first]))];
}

function propertiesOf(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return [];
  return Array.isArray(value) && printInOrder(value).length <= LONGEST_VALUE ? [] : Object.keys(value);
}

/** Abbreviates two texts so that both still show their first difference. */
function contrast(a: string, b: string): readonly [string, string] {
  let common = 0;
  while (common < a.length && a[common] === b[common]) common++;
  const isHidden = Math.max(a.length, b.length) > LONGEST_VALUE && common > LONGEST_VALUE * 0.75;
  const cut = (text: string): string =>
    abbreviate(isHidden ? `…${text.slice(common - LONGEST_VALUE / 2)}` : text, LONGEST_VALUE);
  return [cut(a), cut(b)];
}

function printCall({ handler, payload }: OriginalMessage, longest = Infinity): string {
  const content = decodePayload(payload);
  return `${handler}(${content === undefined ? "" : abbreviate(printInOrder(content), longest)})`;
}

function quoteCall(message: OriginalMessage): string {
  return `\`${printCall(message, LONGEST_VALUE)}\``;
}

function quote(text: string, longest = LONGEST_VALUE): string {
  return `\`${abbreviate(text, longest)}\``;
}
