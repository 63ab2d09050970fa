/** Turns the send statements of one instance into routed messages, and holds them until their activation ends. */
import { framesOf } from "../system/errors.ts";
import { printableError } from "./thrownErrors.ts";
import type { ContinuationScheduler } from "../parts/asyncPart.ts";
import type { Channels } from "../parts/coordinationPart.ts";
import { replyTo, withRequest, type Outcome, type Request } from "../system/replies.ts";
import type { Participant } from "../parts/participant.ts";
import type { InternalChannel } from "../routing/routingTable.ts";
import { InputError, printRejection } from "../schema/inputRules.ts";
import type { DeployedHandler, DeployedRole } from "../system/deployment.ts";
import type { Outbox, ReferencedNode } from "../system/references.ts";
import { findSizeProblem, findVariantProblem, Router } from "../system/router.ts";
import { printLogical, type DeployedInstance, type DeployedNode } from "../wire/address.ts";
import { decodeMessage, decodePayload } from "../wire/codec/payloadDecoder.ts";
import { encodePayload, hasEncodedUnusual } from "../wire/codec/payloadEncoder.ts";
import { PayloadError } from "../wire/codec/payloadError.ts";
import type { Incoming, Outgoing, ReplyAddress } from "../wire/message.ts";
import type { ComponentHostOptions, DeadLetter, HostCounters } from "./hostOptions.ts";

/** The parts of a host that are read only in activations, because they are created after its object. */
interface SendingHost {
  readonly counters: HostCounters;
  readonly channels: Channels | undefined;
  readonly coordination: Participant | undefined;
}

export class HostOutbox implements Outbox {
  /** The sender of the current message, which forwards inherit. */
  sender: DeployedNode;
  /** The request that the running code has to answer. */
  request: Request | undefined;
  /**
   * Set if the running activation has lost a forward, and so must not commit. It outlasts any `catch` in the handler.
   */
  fault: RangeError | undefined;

  readonly #host: SendingHost;
  readonly #options: ComponentHostOptions;
  readonly #instance: DeployedInstance;
  readonly #role: DeployedRole;
  readonly #component: number;
  readonly #requireScheduler: () => ContinuationScheduler;
  readonly #router: Router;
  /** The messages of the running activation, or undefined between activations. */
  #messages: Outgoing[] | undefined;
  #deadLetters: DeadLetter[] = [];
  /** The running activation's forwards that yield a result, by the placeholder of that result. */
  #yielding: Map<symbol, { readonly handler: DeployedHandler; readonly forwards: readonly Outgoing[] }> | undefined;
  /**
   * Describes the first message that the running activation could not encode. A `catch` in the handler would hide that.
   */
  #unencoded: { readonly error: PayloadError; readonly text: string } | undefined;
  /** The error for the first message of the running activation that its receiver would not get. */
  #unsent: Error | undefined;

  constructor(
    host: SendingHost,
    options: ComponentHostOptions,
    role: DeployedRole,
    component: number,
    requireScheduler: () => ContinuationScheduler,
  ) {
    this.#host = host;
    this.#options = options;
    this.#instance = options.instance;
    this.#role = role;
    this.#component = component;
    this.#requireScheduler = requireScheduler;
    this.#router = new Router(options.instance);
    this.sender = options.instance.node;
  }

  /**
   * Selects a decoder. Nothing is rejected at external roles, or in what the node has computed itself: forwards, and
   * the commits of loans, which carry any value that the state can hold.
   */
  decoderOf(name: string): (payload: Uint8Array) => unknown {
    const handler = this.#role.handlers.get(name);
    const decode = this.#role.external || handler?.internal === true ? decodePayload : decodeMessage;
    const reading = handler?.shapes.reading;
    return (payload) => decode(payload, reading);
  }

  /** Begins an activation, and returns the list that receives its messages. */
  open(sender: DeployedNode, request: Request | undefined): Outgoing[] {
    this.request = request;
    this.#yielding = undefined;
    this.sender = sender;
    return (this.#messages = []);
  }

  /** Refuses further sends. */
  close(): void {
    this.#messages = undefined;
  }

  /** Reports the messages that an activation has not sent, once it has committed. The host reports its `failures`. */
  commit(failures: readonly { readonly error: unknown }[]): void {
    if (this.#deadLetters.length > 0) for (const letter of this.#deadLetters.splice(0)) this.reportDeadLetter(letter);
    if (this.#unencoded === undefined) return;
    const { error, text } = this.#unencoded;
    if (!failures.some((failure) => failure.error === error)) this.reportRejection(text);
    this.#unencoded = undefined;
  }

  /** Returns the error with which the activation that has just committed fails, if it could not send a message. */
  takeUnsent(): Error | undefined {
    const error = this.#unsent;
    this.#unsent = undefined;
    return error;
  }

  rollback(): void {
    this.#unsent = undefined;
    this.#messages = undefined;
    this.#deadLetters = [];
    this.fault = undefined;
    this.#unencoded = undefined;
  }

  /** Executes the call of a method on a reference, and returns the promise of the reply if there is one. */
  send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): unknown {
    const { ask } = handler;
    const sent = this.#messages?.length ?? 0;
    this.#send(target, handler, payload);
    if (handler.yields === true) {
      const placeholder = Symbol(handler.name);
      (this.#yielding ??= new Map()).set(placeholder, { handler, forwards: this.#messages?.slice(sent) ?? [] });
      return placeholder;
    }
    if (ask === undefined || handler.internal) return undefined;
    // A request that was dropped counts as lost, and meets its deadline.
    const request = this.#messages?.[sent];
    const [id, reply] = this.#requireScheduler().beginRequest(ask, target, request);
    if (request !== undefined) this.#messages?.splice(sent, 1, { ...request, ask: this.#addressOf(id) });
    return reply;
  }

  #addressOf(id: string): ReplyAddress {
    return { component: this.#component, partition: this.#instance.partition, id };
  }

  /** Takes the right to reply from the running handler, unless that has to report a message that was not sent. */
  #takeRequest(): ReplyAddress | undefined {
    const { request } = this;
    if (request === undefined || request.isHandedOff === true) throw new Error("The handler has no request to answer.");
    if (request.failure !== undefined) return undefined;
    request.isHandedOff = true;
    return request.address;
  }

  reply(request: Request, result: Outcome): void {
    if (request.isHandedOff === true) return;
    const outcome = request.failure === undefined ? result : { error: request.failure };
    if ("value" in outcome && typeof outcome.value === "symbol" && this.#delegate(request, outcome.value)) return;
    const reply = this.shareOfReply(request, outcome);
    if (reply !== undefined) this.#messages?.push(reply);
  }

  /** Lets the forward behind a placeholder answer a request. Any other symbol, or a second use, fails to encode. */
  #delegate(request: Request, placeholder: symbol): boolean {
    const yielding = this.#yielding?.get(placeholder);
    if (yielding === undefined) return false;
    this.#yielding?.delete(placeholder);
    // The forward has its place in the sequence, and its channel retains this object, but it has not left yet.
    for (const forward of yielding.forwards)
      Object.assign(forward, { payload: withRequest(forward.payload, yielding.handler, request) });
    return true;
  }

  /** Returns the reply, this partition's fragment of it, or undefined if this instance sends nothing. */
  shareOfReply(request: Request, outcome: Outcome): Outgoing | undefined {
    // Encoding may throw, so it runs even if another partition replies.
    const reply = replyTo(request, this.#instance.node, this.#withFrames(outcome, request));
    const sending = this.#host.coordination?.replyingOf?.("error" in outcome);
    if (reply === undefined || sending?.leaves === false) return undefined;
    return sending?.fragment === undefined ? reply : { ...reply, fragment: sending.fragment };
  }

  #withFrames(outcome: Outcome, { asker }: Request): Outcome {
    const { sendsStacks, roles } = this.#options.deployment;
    if (sendsStacks !== true || "value" in outcome || roles.get(asker.role)?.external !== true) return outcome;
    return { error: outcome.error, frames: framesOf(printableError(outcome.error)) };
  }

  /** Sends a message from a front to the instance that handles it, with its sender and the address of its reply. */
  passOn({ payload: original, ask, expires }: Incoming, onward: DeployedHandler, payload: Uint8Array): void {
    const { sender: from } = this;
    const node = { instances: this.#role.instances.get(this.#instance.id) ?? [] };
    const destination = this.#router.destinationOf(node, onward, onward.key && decodePayload(original), from);
    this.#messages?.splice(0); // a predictor is not trusted, so nothing that it has sent may leave
    if (destination !== undefined)
      this.#messages?.push({ destination, handler: onward.name, from, payload, internal: true, ask, expires });
  }

  /** Sends a message of the coordination protocol. */
  forward(message: Outgoing, channel: InternalChannel = "ordered"): void {
    const stamped = this.#host.channels?.stamp(message, { channel, above: undefined }, undefined);
    if (stamped !== undefined) this.#messages?.push(stamped);
  }

  /** Executes a send statement. The payload is encoded immediately, so later mutations do not reach the receiver. */
  #send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): void {
    if (this.#messages === undefined) {
      throw new Error(`${target.role}.${handler.name} was sent outside a handler. Only handlers can send messages.`);
    }
    const { name, internal } = handler;
    // Encoding may throw, so it runs even if another partition sends.
    const encoded = this.#encode(target, handler, payload);
    // The receiver of a request rejects it with a reply. Any other message would seem to have failed in its handler.
    const isUnusual = hasEncodedUnusual() && handler.ask === undefined;
    const sending = this.#host.coordination?.sendingOf?.(target.role, handler.message);
    const leaves = sending?.leaves !== false;
    const { input } = handler;
    const { name: role, external } = this.#role;
    const refusal = external ? input?.read(role, encoded).problem : input?.findServerProblem(role, encoded, isUnusual);
    const problem = refusal ?? findVariantProblem(handler, payload);
    if (problem !== undefined) {
      this.#fail(target, handler, problem);
      if (leaves) this.#reject(target, handler.message, problem);
      return;
    }
    const reason = findSizeProblem(encoded, internal ? "forward" : external ? "external" : "server");
    if (reason !== undefined) {
      if (internal) throw (this.fault ??= new RangeError(`${name} is not forwarded, because ${reason}.`));
      if (external) return this.#reject(target, handler.message, reason);
      this.#fail(target, handler, reason);
      if (leaves) this.#deadLetters.push({ instance: this.#instance, to: target, handler: name, reason });
      return;
    }
    // A client may have gone, but a server that is not a member has never existed.
    if (target.instances.length === 0 && this.#options.deployment.roles.get(target.role)?.external === false)
      this.#fail(target, handler, `there is no ${printLogical(target)}`);
    if (!leaves) return;
    const from = internal ? this.sender : this.#instance.node;
    if (handler.broadcast !== undefined) {
      for (const destination of target.instances[handler.component] ?? [])
        this.forward({ destination, handler: name, from, payload: encoded, internal }, handler.channel);
      return;
    }
    const destination = this.#router.destinationOf(target, handler, payload, from, sending?.fragment !== undefined);
    if (destination === undefined) {
      const absence = `there is no ${printLogical(target)}`;
      this.#deadLetters.push({ instance: this.#instance, to: target, handler: name, reason: absence });
      return;
    }
    const { channels } = this.#host;
    const stamp = undefined;
    const fragment = sending?.fragment;
    const ask = internal && handler.ask !== undefined ? this.#takeRequest() : undefined;
    const message: Outgoing = { destination, handler: name, from, payload: encoded, internal, stamp, fragment, ask };
    const stamped = channels === undefined ? message : channels.stamp(message, handler, payload);
    if (stamped !== undefined) this.#messages.push(stamped);
  }

  #encode({ role }: ReferencedNode, { message, shapes }: DeployedHandler, payload: unknown): Uint8Array {
    try {
      return encodePayload(payload, shapes.writing);
    } catch (error) {
      if (error instanceof PayloadError && !this.#role.external)
        this.#unencoded ??= {
          error,
          text: `${printLogical(this.#instance)} could not send ${role}.${message}: ${error.message}`,
        };
      throw error;
    }
  }

  /**
   * Makes the activation of a server fail for a one-way message that cannot arrive, and rejects its request. The handler
   * still runs to its end: the rules take a send for a statement that completes, and may have moved what follows it. The
   * asker of a request that cannot arrive learns of that through its promise.
   */
  #fail({ role }: ReferencedNode, { message, ask }: DeployedHandler, problem: string): void {
    if (this.#role.external || ask !== undefined) return;
    this.#unsent ??= new Error(`${printLogical(this.#instance)} could not send ${role}.${message}: ${problem}.`);
    if (this.request !== undefined) this.request.failure ??= this.#unsent;
  }

  /** @throws InputError when this is an external role. */
  #reject(target: ReferencedNode, handler: string, problem: string): void {
    const rejection = printRejection(printLogical(this.#instance), target.role, handler, problem);
    this.reportRejection(rejection);
    if (this.#role.external) throw new InputError(rejection);
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#host.counters.rejected++;
    this.#options.onRejected?.(rejection);
  }

  reportDeadLetter(letter: DeadLetter): void {
    this.#host.counters.deadLetters++;
    this.#options.onDeadLetter(letter);
  }
}
