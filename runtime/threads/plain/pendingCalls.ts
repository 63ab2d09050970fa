/** The application's calls of a plain service, from their start until no thread needs their async contexts. */
import { Deadlines, type TimedCall } from "../../client/deadlines.ts";
import { NotSent } from "../../client/notSent.ts";
import { rejectAtCaller, type CallSite, type Settlers } from "../../client/rejectAtCaller.ts";
import { OutcomeUnknown, type Outcome } from "../../system/replies.ts";
import type { CallerContext } from "../../wire/asyncContext.ts";
import type { ByteBlock, Encoded } from "../../wire/codec/block.ts";
import type { DescribedMethod } from "./describePlain.ts";
import { NO_CALL, NO_PAYLOAD } from "./entries.ts";

/** The `thread` of a call that spans keys. */
export const ALL_THREADS = -1;

/** V8 keeps numbers below this one unboxed. */
const MOST_IDS = 2 ** 30;

export class Call implements Encoded, TimedCall, Settlers {
  id = NO_CALL;
  /** In seconds, on a clock that all threads share. */
  time = 0;
  due = Infinity;
  timer: NodeJS.Timeout | undefined = undefined;
  site: CallSite | undefined = undefined;
  context: CallerContext | undefined = undefined;
  /** The replies that have not arrived. It is 0 until the call has left. */
  awaited = 0;
  /** The first thread's reply, while that of another is awaited. */
  outcome: Outcome | undefined = undefined;
  /** Counts the threads that may still name the call. */
  holders = 0;
  isSettled = false;

  constructor(
    readonly method: DescribedMethod,
    readonly thread: number,
    public block: ByteBlock,
    readonly start: number,
    readonly end: number,
    public resolve: Settlers["resolve"],
    public reject: Settlers["reject"],
  ) {}

  get size(): number {
    return this.end - this.start + this.block.attachedBytes;
  }

  get deadline(): number {
    return this.method.deadline;
  }

  /** A timer may keep a call for its context. That must keep neither its result, nor the block around its arguments. */
  dropValues(): void {
    this.block = NO_PAYLOAD.block;
    this.resolve = this.reject = ignore;
    this.outcome = this.site = undefined;
  }
}

export interface PendingCallsOptions {
  /** Is told when calls begin to be pending, and when none is left. */
  readonly onBusy: (isBusy: boolean) => void;
  /** Removes a call that has not left. */
  readonly withdraw: (call: Call) => void;
}

export class PendingCalls {
  /** The number of calls that have not settled. */
  size = 0;
  readonly #options: PendingCallsOptions;
  readonly #calls = new Map<number, Call>();
  readonly #deadlines = new Deadlines<Call>(this, (call) =>
    this.#fail(call, `the deadline of ${String(call.deadline)} ms passed.`),
  );
  #latest = NO_CALL;

  constructor(options: PendingCallsOptions) {
    this.#options = options;
  }

  /** Gives a call its id. */
  add(call: Call): void {
    do this.#latest = (this.#latest % (MOST_IDS - 1)) + 1;
    while (this.#calls.has(this.#latest));
    this.#calls.set((call.id = this.#latest), call);
    if (++this.size === 1) this.#options.onBusy(true);
    if (call.deadline === Infinity) return;
    call.due = performance.now() + call.deadline;
    this.#deadlines.add(call);
  }

  get(id: number): Call | undefined {
    return this.#calls.get(id);
  }

  /** Lists the calls that have not settled, oldest first. */
  list(): Call[] {
    return [...this.#calls.values()].filter(({ isSettled }) => !isSettled);
  }

  /** Ignores a reply that follows the deadline. */
  settle(call: Call, outcome: Outcome): void {
    if (call.isSettled) return;
    call.isSettled = true;
    if (--this.size === 0) this.#options.onBusy(false);
    this.#deadlines.delete(call);
    if ("error" in outcome) rejectAtCaller(outcome.error, call.site, call);
    else call.resolve(outcome.value);
    call.dropValues();
  }

  /** Removes one of the holders of a call. */
  release(call: Call): void {
    if (--call.holders === 0) this.#calls.delete(call.id);
  }

  /** Rejects all pending calls, and forgets all contexts. */
  close(reason: string, cause: unknown): void {
    for (const call of this.list()) this.#fail(call, reason, cause);
    this.#calls.clear();
  }

  #fail(call: Call, reason: string, cause?: unknown): void {
    const { name } = call.method;
    if (call.awaited > 0)
      return this.settle(call, {
        error: new OutcomeUnknown(`${name} was sent, but has no answer: ${reason}`, { cause }),
      });
    this.#options.withdraw(call);
    this.#calls.delete(call.id);
    this.settle(call, { error: notSent(name, reason, cause) });
  }
}

function ignore(): void {}

export function notSent(method: string, reason: string, cause?: unknown): NotSent {
  return new NotSent(`${method} was not sent: ${reason.replace(/\.$/, "")}.`, { cause });
}
