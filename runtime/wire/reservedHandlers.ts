/**
 * Names the runtime's own handlers: those of the barrier, and the events that resume continuations. These names cannot
 * collide with a protocol's handlers. A coordinated message uses its ordinary handler name.
 *
 *     @Ask() async buy(m: Order) { await this.bank.charge(m); await new Promise((done) => setTimeout(done, 10)); }
 *
 * The events that resume this handler are called `charge@reply`, or `charge@deadline`, and `buy@timer`.
 */
import { ALL_INITIAL_TIMERS } from "../../decorators/conventions.ts";

/**
 * The control messages of the barrier.
 *
 * - `prepare`: the coordinator asks a partition to handle nothing until this round's message arrives.
 * - `vote`: the partition confirms that it is frozen.
 * - `clock`: the reading of the clock for the commit that follows.
 * - `release`: the coordinator has retransmitted all decisions of earlier incarnations, so a restarted partition may
 *   begin to handle messages.
 * - `lend`: the prepare of a loan. The vote then has copies of the state.
 * - `widen`: the coordinator asks a frozen partition to vote again, with more of the state.
 * - `piece`: a part of the changes that a loan has made.
 * - `commit`: their last part, with which the partition applies them.
 * - `resume`: a round of loans is over.
 * - `escalate`: a partition passes on a message that needs a loan.
 * - `repeat`: no coordinator, but the sender of logged forwards, retransmits some. It too ends with a `release`.
 */
export type CoordinationKind =
  "prepare" | "vote" | "clock" | "release" | "lend" | "widen" | "piece" | "commit" | "resume" | "escalate" | "repeat";

/** A sender's question whether its earlier messages were handled, and the answer. Both queue like ordinary messages. */
export const FENCE = "(fence)";
export const FENCE_PASSED = "(fence passed)";

/**
 * The messages by which the ends of a stateful channel report to each other: the number of forwards that are applied and
 * stable, a question whether all earlier forwards have been sent, and the answer, which follows them in their stream.
 */
export const ACKNOWLEDGEMENT = "(acknowledgement)";
export const WATERMARK = "(watermark)";
export const WATERMARK_PASSED = "(watermark passed)";
export const CHANNEL_CONTROLS = [ACKNOWLEDGEMENT, WATERMARK, WATERMARK_PASSED];

export function isChannelControl(handler: string): boolean {
  return handler === ACKNOWLEDGEMENT || handler === WATERMARK || handler === WATERMARK_PASSED;
}

const PREFIX = "#";

/** @param component The partitioned component, not its coordinator. */
export function coordinationHandler(kind: CoordinationKind, component: string): string {
  return `${PREFIX}${kind} ${component}`;
}

/** Returns the kind of a coordination handler, or undefined for a protocol's handler. */
export function coordinationKind(handler: string): CoordinationKind | undefined {
  if (!handler.startsWith(PREFIX)) return undefined;
  return handler.slice(PREFIX.length).split(" ", 1)[0] as CoordinationKind;
}

/** Names the reply of an `@Ask` handler. */
export function replyHandler(message: string): string {
  return `${message}@reply`;
}

/** Names the deadline of a request to an `@Ask` handler. */
export function deadlineHandler(message: string): string {
  return `${message}@deadline`;
}

/** Names the timers that the activations of a handler, and their continuations, start. */
export function timerHandler(handler: string): string {
  return `${handler}@timer`;
}

/** An event that resumes a continuation, with the handler after which it is named. */
export interface Resumption {
  readonly kind: "reply" | "deadline" | "timer";
  readonly handler: string;
}

/** Allocates nothing, unlike {@link resumptionOf}. */
export function isResumption(name: string): boolean {
  return name.includes("@");
}

/** Returns undefined for the name of a protocol's handler. */
export function resumptionOf(name: string): Resumption | undefined {
  if (!isResumption(name)) return undefined; // V8 compiles that search, but calls its runtime for `lastIndexOf`
  const at = name.lastIndexOf("@");
  return { kind: name.slice(at + 1) as Resumption["kind"], handler: name.slice(0, at) };
}

/** Names a handler for a reader, who has declared none for the events that resume continuations. */
export function describeHandler(name: string): string {
  const resumption = resumptionOf(name);
  if (resumption === undefined) return name;
  const { kind, handler } = resumption;
  if (handler === ALL_INITIAL_TIMERS) return "a timer of the constructor";
  return kind === "timer" ? `a timer of ${handler}` : `the code after the ${kind} of its request ${handler}`;
}
