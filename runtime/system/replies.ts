/**
 * Request and reply. A request is an ordinary message with a {@link ReplyAddress}. Its reply is a message to the
 * instance that asked, whose payload is `{ value }` or `{ error, class?, causes? }`. Threads also pack a value or an error.
 *
 *     @Ask() balance(m: { id: string }): number { return this.balances.get(m.id)!; }
 *
 * For a known id, the reply is `{ value: 10 }`. For another it has no number, so a role that has asked gets a
 * `TypeError` instead: the analysis of its code has relied on the declared type.
 */
import { describeError, errorOfRejection, rejectionOf, remoteFrames } from "./errors.ts";
import type { DeployedAsk, DeployedHandler, DeployedRole, Deployment } from "./deployment.ts";
import { isError } from "./packing/errorParts.ts";
import { targetOf, type ReferencedNode } from "./targets.ts";
import { printLogical, type DeployedNode, type LogicalAddress } from "../wire/address.ts";
import { HEADROOM } from "../wire/codec/plainData.ts";
import { UNRESTRICTED } from "../wire/codec/payloadRules.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import { PayloadError, PayloadTooLarge } from "../wire/codec/payloadError.ts";
import { type Message, type ReplyAddress, MAX_PAYLOAD_BYTES, ExtendedMessage } from "../wire/message.ts";
import { type Encoded, encodedOf, bytesOf } from "../wire/codec/block.ts";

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

/** The part of a handler's description that encodes and decodes its replies. */
export type ReplyFormat = Omit<DeployedAsk, "reply" | "deadline" | "findProblem">;

/** How a handler ended. `frames` are the lines of the error's stack, if the asker may see them. */
export type Outcome = { readonly value: unknown } | { readonly error: unknown; readonly frames?: string };

/** A request that a handler has to answer. */
export interface Request {
  readonly ask: DeployedAsk;
  readonly asker: ReferencedNode;
  /**
   * Undefined if no caller waits, as in a repeated round. A result that cannot be sent fails the handler all the same.
   */
  readonly address: ReplyAddress | undefined;
  /** Set once the right to reply has left the handler, whose own outcome is then not sent. */
  isHandedOff?: true;
  /** Set once a message of the handler was not sent. It replaces the outcome. */
  failure?: Error;
}

/** The property of a forward that names the request which its result answers. No variable has this name. */
const REQUEST = "#request";

type CarriedRequest = [message: string, role: string, node: string, address: ReplyAddress | undefined];

/** Adds a request to an encoded forward. The header cannot hold it, because the asker need not be the forward's sender. */
export function withRequest(
  forward: Encoded,
  { codec }: DeployedHandler,
  { ask, asker, address }: Request,
): Uint8Array {
  const carried: CarriedRequest = [ask.message, asker.role, asker.id, address];
  // A forward without variables has no payload.
  const answering = { ...(codec.read(forward, false) as object | undefined), [REQUEST]: carried };
  return bytesOf(codec.write(answering, UNRESTRICTED));
}

/** Returns the request that {@link withRequest} has added to a forward, if it has. */
export function requestIn(forward: unknown, { roles }: Deployment, { handlers }: DeployedRole): Request | undefined {
  const carried = (forward as { readonly [REQUEST]?: CarriedRequest } | undefined)?.[REQUEST];
  if (carried === undefined) return undefined;
  const [message, role, node, address] = carried;
  const { ask } = handlers.get(message) ?? [...handlers.values()].find((route) => route.message === message) ?? {};
  const asking = roles.get(role);
  return ask && asking && { ask, asker: targetOf(asking, node), address };
}

/**
 * Decodes a reply. A role passes `findProblem`, which rejects an invalid one, because the compiler relies on the
 * declared type.
 */
export function readReply(
  { message, codec, errors, packing }: ReplyFormat,
  from: LogicalAddress,
  payload: Encoded,
  findProblem?: DeployedAsk["findProblem"],
): Outcome {
  let problem: string | undefined;
  try {
    const reply = findProblem === undefined ? codec.read(payload) : codec.readUntrusted(payload, HEADROOM);
    const parts = reply as { readonly [property: string]: unknown };
    const { value, error, lost, packed, whole, frames } = parts;
    if (typeof lost === "string")
      return { error: new OutcomeUnknown(`The reply of ${printLogical(from)} to ${message} was dropped: ${lost}.`) };
    if (packed !== undefined && packing !== undefined) return { value: packing.unpack(packed as Uint8Array) };
    if (whole !== undefined && packing !== undefined) {
      const copy = packing.unpack(whole as Uint8Array);
      if (typeof frames === "string" && isError(copy)) remoteFrames.set(copy, frames);
      return { error: copy };
    }
    if (error !== undefined) return { error: errorOfRejection(parts, errors) };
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
 * @param attaches Sends long values as attachments, which only threads exchange.
 * @throws Error when the value is not plain data, or is too large.
 */
export function replyTo(
  { ask, asker, address }: Request,
  from: DeployedNode,
  outcome: Outcome,
  attaches = false,
): Message | undefined {
  const { block, start, end } = encodeReply(ask, outcome, attaches);
  const destination = address && asker.instances[address.component]?.[address.partition];
  if (destination === undefined) return undefined;
  const reply = new ExtendedMessage(destination, ask.reply, from, block, start, end);
  reply.ask = address;
  return reply;
}

/** The result is valid until the next write. It throws as {@link replyTo} does. */
export function encodeReply(format: ReplyFormat, outcome: Outcome, attaches: boolean): Encoded {
  return "error" in outcome
    ? encodedOf(encodeRejection(format, outcome.error, outcome.frames))
    : encodeValue(format, outcome, attaches);
}

function encodeRejection(ask: ReplyFormat, error: unknown, frames: string | undefined): Uint8Array {
  const whole = encodeWhole(error, ask, frames);
  if (whole !== undefined) return whole;
  const rejection = rejectionOf(error, ask.errors, ask.isOfPort || frames !== undefined, ask);
  return encodePayload({ ...rejection, ...(frames !== undefined && { frames }) });
}

/** Returns undefined if an error is too large, or is a proxy that throws. Its plain data is then sent as elsewhere. */
function encodeWhole(thrown: unknown, format: ReplyFormat, frames: string | undefined): Uint8Array | undefined {
  const { packing, rules, isOfPort } = format;
  try {
    const copying = { name: isError(thrown) ? "error" : "thrown", admits: rules.admits, isReceived: isOfPort };
    const whole = packing && encodePayload({ whole: packing.packAs(thrown, copying), frames });
    return whole !== undefined && whole.length <= MAX_PAYLOAD_BYTES / 2 ? whole : undefined;
  } catch (cause) {
    if (isError(thrown) || !(cause instanceof PayloadError)) return undefined;
    return encodeWhole(
      new TypeError(`A value was thrown that is no Error, and has no copy: ${cause.message}`),
      format,
      frames,
    );
  }
}

function encodeValue(ask: ReplyFormat, outcome: { readonly value: unknown }, attaches: boolean): Encoded {
  const { codec, packing, isOfPort } = ask;
  const rules = attaches ? ask.threadRules : ask.rules;
  try {
    if (packing === undefined) return codec.write(outcome, rules);
    const encoded = packing.writeTree(codec, outcome, rules, isOfPort);
    if (encoded !== undefined) return encoded;
    const copying = { name: isOfPort ? "reply" : "result", admits: rules.admits, isReceived: isOfPort };
    return codec.write({ packed: packing.packAs(outcome.value, copying) }, rules);
  } catch (error) {
    throw error instanceof PayloadTooLarge ? oversizedReply() : error;
  }
}

/** The text omits the size, because a partition knows only that of its own fragment. */
export function oversizedReply(): RangeError {
  return new RangeError(`The reply exceeds the limit of ${String(MAX_PAYLOAD_BYTES)} bytes.`);
}
