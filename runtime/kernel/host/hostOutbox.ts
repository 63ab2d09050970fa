/**
 * Turns the send statements of one instance into routed messages, and collects them until their activation ends.
 *
 * ```ts
 * from.page({ keys }); keys.length = 0; // The payload is encoded at the statement, so the receiver gets the keys.
 * from.page({ keys: undefined });       // The receiver would reject this. The handler goes on, and then fails.
 * ```
 */
import { encodedOf } from "../wire/codec/block.ts";
import { framesOf } from "../system/errors.ts";
import { printableError } from "./thrownErrors.ts";
import type { ContinuationScheduler } from "../parts/asyncPart.ts";
import { replyTo, withRequest, type Outcome, type Request } from "../system/replies.ts";
import type { DeadLetter, InstanceEvent, PendingSend, SendPolicy } from "../parts/step.ts";
import type { HostScope } from "../scope/hostScope.ts";
import { copyBound } from "../routing/copyBound.ts";
import { InputError, printRejection } from "../schema/inputRules.ts";
import type { DeployedHandler, DeployedRole } from "../system/deployment.ts";
import { NodeReference, type Outbox, type ReferencedNode } from "../system/references.ts";
import { findVariantProblem, Router } from "../system/router.ts";
import { printLogical, type DeployedInstance, type DeployedNode } from "../wire/address.ts";
import { decodeMessage, decodePayload } from "../wire/codec/payloadDecoder.ts";
import { encodePayload, hasEncodedUnusual } from "../wire/codec/payloadEncoder.ts";
import { PayloadError, PayloadTooLarge } from "../wire/codec/payloadError.ts";
import type { Incoming, Outgoing, ReplyAddress } from "../wire/message.ts";
import type { ComponentHostOptions } from "./hostOptions.ts";

/** The messages that a committed activation could not send. */
interface UnsentMessages {
  readonly deadLetters: readonly DeadLetter[];
  readonly rejections: readonly string[];
  /** The error with which the activation fails, for its first one-way message that cannot arrive. */
  readonly unsent: Error | undefined;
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
  /** The messages of the running activation, or of the latest one. */
  sends: PendingSend[] = [];

  readonly #options: ComponentHostOptions;
  readonly #instance: DeployedInstance;
  readonly #role: DeployedRole;
  readonly #component: number;
  readonly #requireScheduler: () => ContinuationScheduler;
  readonly #scope: HostScope;
  readonly #router: Router;
  /** True while a handler runs, and may send. */
  #isOpen = false;
  #policy: SendPolicy | undefined;
  #rejections: string[] = [];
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
    options: ComponentHostOptions,
    role: DeployedRole,
    component: number,
    scope: HostScope,
    requireScheduler: () => ContinuationScheduler,
  ) {
    this.#options = options;
    this.#instance = options.instance;
    this.#role = role;
    this.#component = component;
    this.#scope = scope;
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

  /** Begins an activation. */
  open({ from, request, sendPolicy }: InstanceEvent): void {
    if (this.#isOpen) throw new Error(`Defect in Riven at ${printLogical(this.#instance)}: two activations overlap.`);
    this.#isOpen = true;
    this.sender = (from && NodeReference.targetOf(from).node) ?? this.#instance.node;
    this.request = request;
    this.sends = [];
    this.#policy = sendPolicy;
    this.#yielding = undefined;
  }

  /** Refuses further sends. */
  close(): void {
    this.#isOpen = false;
  }

  get hasProblems(): boolean {
    const hasReports = this.#deadLetters.length > 0 || this.#rejections.length > 0;
    return hasReports || this.#unencoded !== undefined || this.#unsent !== undefined;
  }

  /** @param exceptions The errors that have ended handlers, and need no second report. */
  takeProblems(exceptions: readonly unknown[]): UnsentMessages {
    const problems = { deadLetters: this.#deadLetters, rejections: this.#rejections, unsent: this.#unsent };
    const unencoded = this.#unencoded;
    if (unencoded !== undefined && !exceptions.includes(unencoded.error)) problems.rejections.push(unencoded.text);
    this.#forgetProblems();
    return problems;
  }

  /** Ends an activation that is undone, and returns its rejections, which may explain that. */
  rollback(): readonly string[] {
    const rejections = this.#rejections;
    this.close();
    this.fault = undefined;
    this.#forgetProblems();
    return rejections;
  }

  #forgetProblems(): void {
    this.#deadLetters = [];
    this.#rejections = [];
    this.#unencoded = undefined;
    this.#unsent = undefined;
  }

  /** Executes the call of a method on a reference, and returns the promise of the reply if there is one. */
  send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): unknown {
    const { ask } = handler;
    const sent = this.sends.length;
    this.#send(target, handler, payload);
    if (handler.yields === true) {
      const placeholder = Symbol(handler.name);
      (this.#yielding ??= new Map()).set(placeholder, { handler, forwards: this.sends.slice(sent) });
      return placeholder;
    }
    if (ask === undefined || handler.internal) return undefined;
    // A request that was dropped counts as lost, and meets its deadline.
    const request = this.sends[sent];
    const [id, reply] = this.#requireScheduler().beginRequest(ask, target, request);
    if (request !== undefined) this.sends[sent] = { ...request, ask: this.#addressOf(id) };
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
    if (reply !== undefined && this.#isOpen) this.sends.push(reply);
  }

  /** Lets the forward behind a placeholder answer a request. Any other symbol, or a second use, fails to encode. */
  #delegate(request: Request, placeholder: symbol): boolean {
    const yielding = this.#yielding?.get(placeholder);
    if (yielding === undefined) return false;
    this.#yielding?.delete(placeholder);
    // The forward keeps its place among the messages of the activation.
    for (const forward of yielding.forwards)
      Object.assign(forward, { payload: withRequest(forward.payload, yielding.handler, request) });
    return true;
  }

  /** Returns the reply, this partition's fragment of it, or undefined if this instance sends nothing. */
  shareOfReply(request: Request, outcome: Outcome): Outgoing | undefined {
    // Encoding may throw, so it runs even if another partition replies.
    const reply = replyTo(request, this.#instance.node, this.#withFrames(outcome, request));
    const sending = this.#policy?.ofReply();
    if (reply === undefined || sending?.leaves === false) return undefined;
    return sending?.fragment === undefined ? reply : { ...reply, fragment: sending.fragment };
  }

  #withFrames(outcome: Outcome, { asker }: Request): Outcome {
    const { sendsStacks, roles } = this.#options.deployment;
    if (sendsStacks !== true || "value" in outcome || roles.get(asker.role)?.external !== true) return outcome;
    return { error: outcome.error, frames: framesOf(printableError(outcome.error)) };
  }

  /** Sends a message from a front to the instance that handles it, with its sender and the address of its reply. */
  passOn(
    { payload: original, ask, expires, cause: given }: Incoming,
    onward: DeployedHandler,
    payload: Uint8Array,
  ): void {
    const { sender: from } = this;
    const node = { instances: this.#role.instances.get(this.#instance.id) ?? [] };
    const destination = this.#router.destinationOf(node, onward, onward.key && decodePayload(original), from);
    this.sends = []; // a predictor is not trusted, so nothing that it has sent may leave
    if (destination === undefined) return;
    const cause = given?.hold();
    this.sends.push({ destination, handler: onward.name, from, payload, internal: true, ask, expires, cause });
  }

  /** Sends a message of the coordination protocol, on an ordered channel. */
  forward(message: Outgoing): void {
    this.#requireOpen(message.destination.role, message.handler);
    this.sends.push({ ...message, channel: "ordered" });
  }

  #requireOpen(role: string, handler: string): void {
    if (!this.#isOpen)
      throw new Error(`${role}.${handler} was sent outside a handler. Only handlers can send messages.`);
  }

  /** Executes a send statement. */
  #send(target: ReferencedNode, handler: DeployedHandler, payload: unknown): void {
    const { name, internal } = handler;
    this.#requireOpen(target.role, name);
    // Encoding and validation may fail, so they run even if another partition sends.
    const encoded = this.#encode(target, handler, payload);
    const sending = this.#policy?.ofMessage(target.role, handler.message);
    const leaves = sending?.leaves !== false;
    if (encoded instanceof PayloadTooLarge) return this.#refuseOversized(target, handler, encoded.message, leaves);
    if (!this.#validate(target, handler, payload, encoded, leaves) || !leaves) return;

    const from = internal ? this.sender : this.#instance.node;
    if (handler.broadcast !== undefined) {
      const { channel = "ordered" } = handler;
      for (const destination of target.instances[handler.component] ?? []) {
        const cause = this.#scope.cause?.hold();
        this.sends.push({ destination, handler: name, from, payload: encoded, internal, channel, cause });
      }
      return;
    }
    const fragment = sending?.fragment;
    const destination = this.#router.destinationOf(target, handler, payload, from, fragment !== undefined);
    if (destination === undefined) {
      const reason = `there is no ${printLogical(target)}`;
      this.#deadLetters.push({ instance: this.#instance, to: target, handler: name, reason });
      return;
    }
    const { channel, above } = handler;
    const ask = internal && handler.ask !== undefined ? this.#takeRequest() : undefined;
    const bound = channel && above && copyBound(above(payload as never));
    const stamp = undefined; // Adding it later would give the record another hidden class.
    this.sends.push({
      destination,
      handler: name,
      from,
      payload: encoded,
      internal,
      stamp,
      fragment,
      ask,
      channel,
      bound,
      cause: this.#scope.cause?.hold(),
    });
  }

  /**
   * Tests whether the receiver would accept a message, and records the problem otherwise. Call it right after encoding.
   *
   * @param leaves False if another partition sends the message, and reports it.
   */
  #validate(
    target: ReferencedNode,
    handler: DeployedHandler,
    payload: unknown,
    encoded: Uint8Array,
    leaves: boolean,
  ): boolean {
    const { name: role, external } = this.#role;
    const { input } = handler;
    // The receiver of a request rejects it with a reply. Any other message would seem to have failed in its handler.
    const isUnusual = hasEncodedUnusual() && handler.ask === undefined;
    const mismatch = external
      ? input?.read(role, encodedOf(encoded)).problem
      : input?.findServerProblem(role, encodedOf(encoded), isUnusual);
    const problem = mismatch ?? findVariantProblem(handler, payload);
    if (problem !== undefined) {
      this.#fail(target, handler, problem);
      if (leaves) this.#reject(target, handler.message, problem);
      return false;
    }
    // A client may have gone, but a server that is not a member has never existed.
    if (target.instances.length === 0 && this.#options.deployment.roles.get(target.role)?.external === false)
      this.#fail(target, handler, `there is no ${printLogical(target)}`);
    return true;
  }

  #refuseOversized(target: ReferencedNode, handler: DeployedHandler, reason: string, leaves: boolean): void {
    const { name, message, internal } = handler;
    if (internal) throw (this.fault ??= new RangeError(`${name} is not forwarded, because ${reason}.`));
    if (this.#role.external) this.#reject(target, message, reason);
    this.#fail(target, handler, reason);
    if (leaves) this.#deadLetters.push({ instance: this.#instance, to: target, handler: name, reason });
  }

  #encode({ role }: ReferencedNode, handler: DeployedHandler, payload: unknown): Uint8Array | PayloadTooLarge {
    const { message, shapes, internal } = handler;
    const { rules } = this.#options.deployment;
    const ofMessage = this.#role.external ? rules.external : rules.server;
    try {
      return encodePayload(payload, shapes.writing, internal ? rules.forward : ofMessage);
    } catch (error) {
      if (error instanceof PayloadTooLarge) return error;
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
    this.#rejections.push(rejection);
    if (this.#role.external) throw new InputError(rejection);
  }
}
