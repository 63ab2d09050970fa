/**
 * One call of an application, from its start until its promise settles. What settles it depends on the method:
 *
 *     await client.send(Leader, "leader", "propose", ballot); // the message has received credit
 *     await client.ask(Store, "store", "get", { key }); // the `@Ask` handler has replied
 *     await client.call(Leader, "leader", "propose", ballot, { answers: ["decided"], by: "id" }); // `decided` arrives
 */
import type { Span } from "@opentelemetry/api";
import type { Outcome } from "../system/replies.ts";
import type { DeployedHandler } from "../system/deployment.ts";
import type { DeployedNode } from "../wire/address.ts";
import { encodedOf } from "../wire/codec/block.ts";
import { ExtendedMessage } from "../wire/message.ts";
import type { Routed } from "./clientOutbox.ts";
import type { TimedCall } from "./deadlines.ts";
import { rejectAtCaller, type CallSite } from "./rejectAtCaller.ts";
import type { Spans } from "./clientRuntime.ts";

/** The event that resolves a call: the credit for its message, the reply of an `@Ask` handler, or another message. */
export type Completion = "credit" | "reply" | "answer";

/**
 * A call or a send that has not settled. It is also the message that the transport carries, so the client needs no
 * table to find the call when the message receives credit.
 */
export class PendingCall extends ExtendedMessage implements TimedCall {
  route: DeployedHandler;
  /** True while the transport holds the message back. */
  awaitsCredit = false;
  /** True once any copy of the message has received credit. */
  hasLeft = false;
  /** True if the message is sent again at an interval, so that the call can outlast a restart. */
  repeats = false;
  /** Holds the stack of the caller, if the client has recorded it. */
  site: CallSite | undefined;
  timer: NodeJS.Timeout | undefined;
  readonly due: number;
  #traced: { readonly span: Span; readonly spans: Spans } | undefined;
  /** Most calls have no signal, no repetition and no awaited answer, and so nothing to release. */
  #releases: (() => void)[] | undefined;

  /**
   * @param ordinal The number of the client's earlier calls.
   * @param deadline In milliseconds.
   */
  constructor(
    readonly id: string,
    readonly ordinal: number,
    from: DeployedNode,
    { destination, handler, block, start, end }: Routed,
    readonly completion: Completion,
    readonly deadline: number,
    readonly resolve: (value: unknown) => void,
    readonly reject: (error: unknown) => void,
  ) {
    super(destination, handler.name, from, block, start, end);
    this.route = handler;
    this.ask = completion === "reply" ? { component: 0, partition: 0, id } : undefined;
    this.due = deadline === Infinity ? Infinity : performance.now() + deadline;
    this.expires = completion === "credit" || handler.isOrdered === true ? undefined : this.due;
  }

  startSpan(spans: Spans): void {
    const span = spans.startCall(this.destination.role, this.route.message, this.completion === "reply");
    this.#traced = { span, spans };
    this.trace = spans.traceOf(span);
  }

  reroute(from: DeployedNode, { destination, handler }: Routed): this {
    [this.from, this.destination, this.handler, this.route] = [from, destination, handler.name, handler];
    return this;
  }

  /** Must precede the first transmission, which would use up the attachments. */
  makeRepeatable(): void {
    this.repeats = true;
    ({ block: this.block, start: this.start, end: this.end } = encodedOf(this.payload));
  }

  onSettled(release: () => void): void {
    (this.#releases ??= []).push(release);
  }

  settle(outcome: Outcome): void {
    if (this.#releases !== undefined) for (const release of this.#releases) release();
    if ("error" in outcome) {
      this.#traced?.spans.markFailed(this.#traced.span);
      rejectAtCaller(outcome.error, this.site, this);
    } else this.resolve(outcome.value);
    this.#traced?.span.end();
  }
}
