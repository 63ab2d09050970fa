/**
 * Request and reply. A request is an ordinary message with a {@link ReplyAddress}. Its reply is a message to the instance
 * that asked, whose payload is `{ value }` or `{ error }`.
 */
import { ERROR_CODES } from "../../decorators/schema.ts";
import type { DeployedAsk } from "../system/deployment.ts";
import type { Target } from "../system/references.ts";
import { printLogical, type DeployedNode, type LogicalAddress } from "../wire/address.ts";
import { MAX_PAYLOAD_BYTES } from "../wire/codec/frame.ts";
import { HEADROOM } from "../wire/codec/plainData.ts";
import { decodeMessage } from "../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import type { Incoming, Outgoing, ReplyAddress } from "../wire/message.ts";
import { deadlineHandler } from "../wire/reservedHandlers.ts";
import type { Alarm, Continuations } from "./continuations.ts";
import { HostedPromise } from "./hostedPromise.ts";

/**
 * The message left its sender, but no answer arrived. It may have taken effect, or may still do so.
 *
 * @example
 * client.ask(Server, "server-1", "increment", payload).catch((error) => {
 *   if (error instanceof OutcomeUnknown) response.writeHead(504).end();
 * });
 */
export class OutcomeUnknown extends Error {
  override readonly name = "OutcomeUnknown";
}

/** How a handler ended. */
export type Outcome = { readonly value: unknown } | { readonly error: unknown };

/** A request that a handler has to answer. */
export interface Request {
  readonly ask: DeployedAsk;
  readonly asker: Target;
  /** Undefined if no caller waits, as in a repeated round. A result that cannot be sent fails the handler all the same. */
  readonly address: ReplyAddress | undefined;
}

/** The deadline of a request that waits for its reply. */
interface Pending extends Alarm {
  readonly ask: DeployedAsk;
  readonly asked: LogicalAddress;
  readonly settle: (outcome: Outcome) => void;
}

/** Registers a request of the running activation, and returns its id with the promise of its reply. */
export function beginRequest(
  host: Continuations,
  ask: DeployedAsk,
  asked: LogicalAddress,
): readonly [id: string, reply: HostedPromise] {
  const { promise, resolve, reject } = HostedPromise.withResolvers();
  const { deadline: milliseconds, message } = ask;
  const ring = (): void => {
    const subject = `${message} to ${printLogical(asked)}`;
    reject(new OutcomeUnknown(`${subject} was not answered within ${String(milliseconds)} ms.`));
  };
  const settle = (outcome: Outcome): void => ("error" in outcome ? reject(outcome.error) : resolve(outcome.value));
  const [handler, key] = [deadlineHandler(message), host.inputs.name()];
  const pending: Pending = { handler, key, origin: host.origin, milliseconds, ring, ask, asked, settle };
  host.arm(pending);
  return [key, promise];
}

/**
 * Settles the promise that waits for a reply. A late reply is dropped, as is one from a node that was not asked.
 *
 * @param message The name of the handler that replied.
 */
export function receiveReply(host: Continuations, message: string, { from, payload, ask }: Incoming): void {
  if (ask === undefined) return;
  const pending = host.find(ask.id) as Partial<Pending> | undefined;
  const isAsked =
    pending?.ask?.message === message && pending.asked?.role === from.role && pending.asked.id === from.id;
  if (pending !== undefined && !isAsked) return;
  host.disarm({ handler: deadlineHandler(message), key: ask.id });
  if (pending?.ask !== undefined) pending.settle?.(readReply(pending.ask, from, payload, pending.ask.findProblem));
}

/** Decodes a reply. A role passes `findProblem`, which rejects an invalid one, because the compiler relies on the declared type. */
export function readReply(
  { message, shapes }: DeployedAsk,
  from: LogicalAddress,
  payload: Uint8Array,
  findProblem?: DeployedAsk["findProblem"],
): Outcome {
  let problem: string | undefined;
  try {
    const { value, error } = decodeMessage(payload, shapes.reading, HEADROOM, findProblem !== undefined) as {
      readonly value?: unknown;
      readonly error?: unknown;
    };
    if (error !== undefined) {
      const { message: text, ...rest } = describeError(error);
      return { error: Object.assign(new Error(text), rest) };
    }
    problem = findProblem?.(value);
    if (problem === undefined) return { value };
  } catch (error) {
    problem = describeError(error).message.replace(/\.$/, "");
  }
  return { error: new TypeError(`The reply of ${printLogical(from)} to ${message} is invalid: ${problem}.`) };
}

/**
 * Creates the reply to a request; undefined if the address names no instance of the asker.
 *
 * @throws Error when the value is not plain data, or is too large.
 */
export function replyTo({ ask, asker, address }: Request, from: DeployedNode, outcome: Outcome): Outgoing | undefined {
  const payload =
    "error" in outcome
      ? encodePayload({ error: describeError(outcome.error) })
      : encodePayload(outcome, ask.shapes.writing);
  // The text omits the size, because a partition knows only that of its own fragment.
  if (payload.length > MAX_PAYLOAD_BYTES)
    throw new RangeError(`The reply exceeds the limit of ${String(MAX_PAYLOAD_BYTES)} bytes.`);
  const destination = address && asker.instances[address.component]?.[address.partition];
  return destination && { destination, handler: ask.reply, from, payload, internal: false, ask: address };
}

const LONGEST_TEXT = 10_000;

/** Selects what the asker learns about an error. A stack would reveal paths, and differ between components. */
export function describeError(error: unknown): { readonly name: string; readonly message: string } {
  const properties = Object(error) as { readonly [property: string]: unknown };
  const { name, message } = properties;
  const textOf = (text: unknown, otherwise: string): string =>
    (typeof text === "string" ? text : otherwise).slice(0, LONGEST_TEXT);
  const codes = ERROR_CODES.flatMap((key): readonly (readonly [string, unknown])[] => {
    const code = properties[key];
    return typeof code === "string" ? [[key, textOf(code, "")]] : Number.isFinite(code) ? [[key, code]] : [];
  });
  return {
    name: textOf(name, "Error"),
    message: textOf(message, Object(error) === error ? "" : String(error)),
    ...Object.fromEntries(codes),
  };
}
