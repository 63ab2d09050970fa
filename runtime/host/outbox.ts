/**
 * Turns the send statements of one instance into messages, and collects those of a turn in one batch. The batch keeps
 * the order of the statements across all destinations, because fences depend on it.
 *
 * ```ts
 * from.page({ keys }); keys.length = 0; // The payload is encoded at the statement, so the receiver gets the keys.
 * from.page({ keys: undefined });       // The receiver would reject this. The handler goes on, and then fails.
 * ```
 */
import type { ContinuationScheduler } from "./interfaces/asyncPart.ts";
import type { Channels } from "./interfaces/coordinationPart.ts";
import type { SendPolicy } from "./interfaces/step.ts";
import type { InstanceEvent } from "./interfaces/instanceEvent.ts";
import { copyBound } from "../wire/routing/copyBound.ts";
import type { InternalChannel } from "../wire/routing/routingTable.ts";
import type { HostScope } from "./scope/hostScope.ts";
import type { DeployedHandler, Deployment } from "../system/deployment.ts";
import { framesOf } from "../system/errors.ts";
import { NodeReference, type MessageSender } from "../system/references.ts";
import type { ReferencedNode } from "../system/targets.ts";
import { replyTo, withRequest, type Outcome, type Request } from "../system/replies.ts";
import { findVariantProblem, Router } from "../system/router.ts";
import { printLogical, type DeployedInstance, type DeployedNode } from "../wire/address.ts";
import type { Encoded } from "../wire/codec/block.ts";
import { hasEncodedUnusual } from "../wire/codec/payloadEncoder.ts";
import { PayloadTooLarge } from "../wire/codec/payloadError.ts";
import type { PayloadRules } from "../wire/codec/payloadRules.ts";
import type { Fragment } from "../wire/fragment.ts";
import {
  createMessage,
  ExtendedMessage,
  Message,
  MESSAGE_OVERHEAD_BYTES,
  type ForwardStream,
  type MessageParts,
  type ReplyAddress,
} from "../wire/message.ts";
import type { InstanceRoutes } from "./instanceRoutes.ts";
import { printableError } from "./thrownErrors.ts";
import { UnsentMessages } from "./unsentMessages.ts";

/** A batch of this size ends its turn, so that the budget sees the output, and its receivers can begin. */
const FULL_MESSAGES = 2048;
const FULL_PAYLOAD_BYTES = 512 * 1024;

/** The place in the batch of the forwards that yield one result. */
interface Yielding {
  readonly handler: DeployedHandler;
  readonly start: number;
  readonly end: number;
}

export class Outbox implements MessageSender {
  /** The sender of the current message, which forwards inherit. */
  caller: NodeReference | undefined;
  /** The request that the running code has to answer. */
  request: Request | undefined;
  /** The span of the running activation, if its trace is sampled. */
  trace: string | undefined;
  /** Set by the host, if the instance has stateful channels. */
  channels: Pick<Channels, "isCovered"> | undefined;
  readonly unsent: UnsentMessages;
  readonly #deployment: Deployment;
  readonly #routes: InstanceRoutes;
  readonly #instance: DeployedInstance;
  readonly #isExternal: boolean;
  readonly #rules: PayloadRules;
  readonly #streams: { readonly [channel in InternalChannel]: ForwardStream };
  readonly #requireScheduler: () => Pick<ContinuationScheduler, "beginRequest">;
  readonly #scope: HostScope;
  readonly #router: Router;
  #batch = emptyBatch();
  #payloadBytes = 0;
  /** The index at which the messages of the running activation begin, or those of the latest one. */
  #mark = 0;
  #isOpen = false;
  #policy: SendPolicy | undefined;
  /** By the placeholder of their result. */
  #yielding: Map<symbol, Yielding> | undefined;

  constructor(
    deployment: Deployment,
    instance: DeployedInstance,
    routes: InstanceRoutes,
    scope: HostScope,
    requireScheduler: () => Pick<ContinuationScheduler, "beginRequest">,
  ) {
    const stream = (channel: InternalChannel): ForwardStream => ({ channel, sender: instance.number });
    this.#deployment = deployment;
    this.#instance = instance;
    this.#routes = routes;
    this.#isExternal = routes.role.external;
    this.#rules = routes.role.external ? deployment.rules.external : deployment.rules.server;
    this.#streams = { ordered: stream("ordered"), acknowledged: stream("acknowledged") };
    this.#scope = scope;
    this.#requireScheduler = requireScheduler;
    this.#router = new Router(instance);
    this.unsent = new UnsentMessages(deployment, instance, () => this.request);
  }

  /** Begins an activation. */
  open({ from, request, sendPolicy }: InstanceEvent): void {
    if (this.#isOpen) throw new Error(`Defect in Riven at ${printLogical(this.#instance)}: two activations overlap.`);
    this.#isOpen = true;
    this.#mark = this.#batch.length;
    this.caller = from;
    this.request = request;
    this.#policy = sendPolicy;
    this.#yielding = undefined;
  }

  /** True while a handler runs, and may send. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Refuses further sends. */
  close(): void {
    this.#isOpen = false;
  }

  /** The number of messages that the running or latest activation has sent. */
  get sent(): number {
    return this.#batch.length - this.#mark;
  }

  /** Takes back the messages of the running activation. */
  discard(): void {
    for (const message of this.#batch.splice(this.#mark)) this.#payloadBytes -= message.size;
  }

  /** Adds a message to the batch, whether or not an activation is running. */
  add(message: Message): void {
    this.#batch.push(this.trace === undefined ? message : message.with({ trace: this.trace }));
    this.#payloadBytes += message.size;
  }

  /** The bytes that the batch would take from the budget. */
  get weight(): number {
    return this.#payloadBytes + this.#batch.length * MESSAGE_OVERHEAD_BYTES;
  }

  get isFull(): boolean {
    return this.#batch.length >= FULL_MESSAGES || this.#payloadBytes >= FULL_PAYLOAD_BYTES;
  }

  /** The messages of the open turn. */
  get batch(): readonly Message[] {
    return this.#batch;
  }

  /** Ends a turn, and returns its messages. */
  takeBatch(): readonly Message[] {
    const batch = this.#batch;
    if (batch.length === 0) return NONE;
    this.#batch = emptyBatch();
    this.#mark = this.#payloadBytes = 0;
    return batch;
  }

  /** Executes the call of a method on a reference, and returns the promise of the reply if there is one. */
  send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): unknown {
    if (!this.#isOpen) refuseOutsideHandler(target.role, handler.name);
    const index = this.#batch.length;
    this.#send(target, handler, payload);
    if (handler.yields === true) return this.#placeholderOf(handler, index);
    return handler.ask === undefined || handler.internal ? undefined : this.#awaitReply(target, handler.ask, index);
  }

  /** Sends a message of the coordination protocol, by default on an ordered channel. */
  forward(parts: MessageParts): void {
    if (!this.#isOpen) refuseOutsideHandler(parts.destination.role, parts.handler);
    this.add(createMessage({ stream: this.#streams.ordered, ...parts }));
  }

  /** Sends a message from a front to the instance that handles it, with its sender and the address of its reply. */
  passOn(original: Message, onward: DeployedHandler, payload: Uint8Array): void {
    const { ask, expires, cause } = original;
    const from = this.#forwardedSender();
    const node = { instances: this.#routes.role.instances.get(this.#instance.id) ?? [] };
    const destination = this.#router.destinationOf(
      node,
      onward,
      onward.key && onward.codec.read(original, false),
      from,
    );
    this.discard(); // a predictor is not trusted, so nothing that it has sent may leave
    if (destination === undefined) return;
    this.add(createMessage({ destination, handler: onward.name, from, payload, ask, expires, cause: cause?.hold() }));
  }

  reply(request: Request, result: Outcome): void {
    if (request.isHandedOff === true) return;
    const outcome = request.failure === undefined ? result : { error: request.failure };
    if ("value" in outcome && typeof outcome.value === "symbol" && this.#delegate(request, outcome.value)) return;
    const reply = this.shareOfReply(request, outcome);
    if (reply !== undefined && this.#isOpen) this.add(reply);
  }

  /** Returns the reply, this partition's fragment of it, or undefined if this instance sends nothing. */
  shareOfReply(request: Request, outcome: Outcome): Message | undefined {
    // Encoding may throw, so it runs even if another partition replies.
    const reply = replyTo(
      request,
      this.#instance.node,
      this.#withFrames(outcome, request),
      this.#deployment.isOnThread,
    );
    const sending = this.#policy?.ofReply();
    if (reply === undefined || sending?.leaves === false) return undefined;
    return sending?.fragment === undefined ? reply : reply.with({ fragment: sending.fragment });
  }

  #send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): void {
    if (handler.above !== undefined && this.#isCovered(target, handler, payload)) return;
    // Encoding and validation may fail, so they run even if another partition sends.
    const encoded = this.#encode(target, handler, payload);
    const sending = this.#policy?.ofMessage(target.role, handler.message);
    const leaves = sending?.leaves !== false;
    if (typeof encoded === "string") return this.unsent.noteOversized(target, handler, encoded, leaves);

    const { block, start, end } = encoded;
    const problem = this.#findProblem(handler, payload, encoded);
    if (problem !== undefined) return this.unsent.noteInvalid(target, handler, problem, leaves);
    if (target.node === undefined) return this.unsent.noteAbsent(target, handler, leaves);
    if (!leaves) return;

    const from = handler.internal ? this.#forwardedSender() : this.#instance.node;
    if (handler.broadcast !== undefined) return this.#broadcast(target, handler, from, { block, start, end });
    const fragment = sending?.fragment;
    const destination = this.#router.destinationOf(target, handler, payload, from, fragment !== undefined);
    if (destination === undefined) return this.unsent.noteAbsent(target, handler, leaves);
    const hasExtensions = (handler.channel ?? handler.ask ?? fragment ?? this.#scope.cause) !== undefined;
    if (!hasExtensions) return this.add(new Message(destination, handler.name, from, block, start, end));
    const message = new ExtendedMessage(destination, handler.name, from, block, start, end);
    this.#addExtended(message, handler, payload, fragment);
  }

  #addExtended(message: ExtendedMessage, handler: DeployedHandler, payload: unknown, fragment?: Fragment): void {
    const { channel, above } = handler;
    message.fragment = fragment;
    if (handler.internal && handler.ask !== undefined) message.ask = this.#takeRequest();
    if (channel !== undefined) message.stream = this.#streams[channel];
    if (above !== undefined) message.bound = copyBound(above(payload as never));
    message.cause = this.#scope.cause?.hold();
    this.add(message);
  }

  #broadcast(
    target: ReferencedNode,
    handler: DeployedHandler,
    from: DeployedNode,
    { block, start, end }: Encoded,
  ): void {
    for (const destination of target.instances[handler.component] ?? []) {
      const message = new ExtendedMessage(destination, handler.name, from, block, start, end);
      message.stream = this.#streams[handler.channel ?? "ordered"];
      message.cause = this.#scope.cause?.hold();
      this.add(message);
    }
  }

  #forwardedSender(): DeployedNode {
    return (this.caller && NodeReference.targetOf(this.caller).node) ?? this.#instance.node;
  }

  /** Tests whether a forward can be suppressed, because one with a bound at least as high has been applied. */
  #isCovered(target: ReferencedNode, handler: DeployedHandler, payload: unknown): boolean {
    const { channels } = this;
    const { above, broadcast, rotates } = handler;
    const hasFixedReceiver = broadcast === undefined && rotates !== true;
    if (channels === undefined || above === undefined || !hasFixedReceiver) return false;
    const destination = this.#router.destinationOf(target, handler, payload, this.#forwardedSender());
    return destination !== undefined && channels.isCovered(destination, handler.name, above(payload as never));
  }

  /** Returns the reason if the payload is too large. */
  #encode(target: ReferencedNode, handler: DeployedHandler, payload: unknown): Encoded | string {
    try {
      return handler.codec.write(payload, handler.internal ? this.#deployment.rules.forward : this.#rules);
    } catch (error) {
      if (error instanceof PayloadTooLarge) return error.message;
      this.unsent.noteUnencoded(target, handler, error);
      throw error;
    }
  }

  /** Returns the reason why the receiver would not accept a message. Call it right after encoding. */
  #findProblem(handler: DeployedHandler, payload: unknown, encoded: Encoded): string | undefined {
    const { role } = this.#instance;
    const { input } = handler;
    // The receiver of a request rejects it with a reply. Any other message would seem to have failed in its handler.
    const mismatch = this.#isExternal
      ? input?.read(role, encoded, false).problem
      : input?.findServerProblem(role, encoded, hasEncodedUnusual() && handler.ask === undefined);
    return mismatch ?? findVariantProblem(handler, payload);
  }

  /** A request that was dropped counts as lost, and meets its deadline. */
  #awaitReply(target: ReferencedNode, ask: NonNullable<DeployedHandler["ask"]>, index: number): unknown {
    const request = this.#batch[index];
    const [id, reply] = this.#requireScheduler().beginRequest(ask, target, request);
    if (request instanceof ExtendedMessage)
      request.ask = { component: this.#routes.component, partition: this.#instance.partition, id };
    return reply;
  }

  /** Takes the right to reply from the running handler, unless that has to report a message that was not sent. */
  #takeRequest(): ReplyAddress | undefined {
    const { request } = this;
    if (request === undefined || request.isHandedOff === true) throw new Error("The handler has no request to answer.");
    if (request.failure !== undefined) return undefined;
    request.isHandedOff = true;
    return request.address;
  }

  #placeholderOf(handler: DeployedHandler, start: number): symbol {
    const placeholder = Symbol(handler.name);
    (this.#yielding ??= new Map()).set(placeholder, { handler, start, end: this.#batch.length });
    return placeholder;
  }

  /** Lets the forward behind a placeholder answer a request. Any other symbol, or a second use, fails to encode. */
  #delegate(request: Request, placeholder: symbol): boolean {
    const yielding = this.#yielding?.get(placeholder);
    if (yielding === undefined) return false;
    this.#yielding?.delete(placeholder);
    // The forward keeps its place among the messages of the activation.
    for (const [offset, forward] of this.#batch.slice(yielding.start, yielding.end).entries()) {
      const answering = forward.with({ payload: withRequest(forward, yielding.handler, request) });
      this.#batch[yielding.start + offset] = answering;
      this.#payloadBytes += answering.size - forward.size;
    }
    return true;
  }

  #withFrames(outcome: Outcome, { asker }: Request): Outcome {
    const { isOnThread, roles } = this.#deployment;
    if (isOnThread !== true || "value" in outcome || roles.get(asker.role)?.external !== true) return outcome;
    return { error: outcome.error, frames: framesOf(printableError(outcome.error)) };
  }
}

const NONE: readonly Message[] = [];

/** `[]` would begin as an array of integers. V8 then sees two kinds of array, and no longer inlines `push`. */
function emptyBatch(): Message[] {
  return [undefined].slice(1) as never[];
}

function refuseOutsideHandler(role: string, handler: string): never {
  throw new Error(`${role}.${handler} was sent outside a handler. Only handlers can send messages.`);
}
