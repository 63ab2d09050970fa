/** The main thread's end of a plain service. It sends the calls, and delivers the replies, the events and the calls of handles. */
import { TRACED_CALLS } from "../../client/rejectAtCaller.ts";
import type { ApplicationPort } from "../../system/applicationPort.ts";
import { readReply, type Outcome } from "../../system/replies.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import { afterMicrotasks, CallerContext, inContextOf } from "../../wire/asyncContext.ts";
import type { Log } from "../../wire/log.ts";
import type { FrameLinks } from "../frameLinks.ts";
import type { ServiceCall } from "../serviceMethods.ts";
import { callEncoderOf } from "./callEncoder.ts";
import type { DescribedMethod, KnownPath, PlainDescription } from "./describePlain.ts";
import { ANSWER, CALL, END_OF_TURN, FORGET, KEEP, NO_CALL, OPERATIONS, REPLY, TELL, USE } from "./entries.ts";
import { encodeOutcome, type Entry, type EntryWriter } from "./entries.ts";
import { ALL_THREADS, notSent, PendingCalls, type Call, type PendingCallsOptions } from "./pendingCalls.ts";

export interface ApplicationEndOptions {
  readonly description: PlainDescription;
  readonly address: LogicalAddress;
  readonly application: ApplicationPort;
  readonly log: Log;
}

/** The way to the instances of a service. It passes their entries to {@link ApplicationEnd.receive}. */
export interface ServiceLink extends PendingCallsOptions {
  readonly threads: number;
  readonly frames: Pick<FrameLinks<EntryWriter>, "writerTo" | "count">;
  /** @param append Writes the call to the frames, now or later. */
  send(call: Call, append: (call: Call) => void): void;
  /** Sends what has been written, now or in a later turn. */
  requestFlush(): void;
}

const NO_RESULT: Outcome = { value: undefined };

export class ApplicationEnd {
  readonly #options: ApplicationEndOptions;
  readonly #threads: number;
  readonly #link: ServiceLink;
  readonly #links: ServiceLink["frames"];
  readonly #calls: PendingCalls;
  /** By thread, the calls that it has answered in its open turn. */
  readonly #answered: Call[][];
  #untraced = TRACED_CALLS;
  #closed: { readonly reason: string; readonly cause: unknown } | undefined;

  constructor(options: ApplicationEndOptions, link: ServiceLink) {
    this.#options = options;
    this.#link = link;
    this.#links = link.frames;
    this.#threads = link.threads;
    this.#answered = Array.from({ length: this.#threads }, () => []);
    this.#calls = new PendingCalls(link);
  }

  callOf(method: DescribedMethod): ServiceCall {
    const { description } = this.#options;
    const encode = callEncoderOf(description, method, this.#threads);
    const isTimed = description.orderedFields.length > 0 || method.deadline !== Infinity;
    const send: ServiceCall = (...values) =>
      new Promise((resolve, reject) => {
        if (this.#closed !== undefined) throw notSent(method.name, this.#closed.reason, this.#closed.cause);
        const call = encode(values, resolve, reject);
        if (this.#untraced > 0) this.#trace(call, send);
        if (description.callsBack) call.context = new CallerContext();
        if (isTimed) call.time = process.uptime();
        this.#calls.add(call);
        this.#link.send(call, this.#append);
        this.#link.requestFlush();
      });
    return send;
  }

  /** Rejects the pending calls, and all later ones. */
  close(reason: string, cause?: unknown): void {
    this.#closed ??= { reason, cause };
    this.#calls.close(reason, cause);
  }

  #trace(call: Call, send: ServiceCall): void {
    this.#untraced--;
    Error.captureStackTrace((call.site = {}), send);
  }

  readonly #append = (call: Call): void => {
    const isForAll = call.thread === ALL_THREADS;
    const end = isForAll ? this.#threads : call.thread + 1;
    for (let thread = isForAll ? 0 : call.thread; thread < end; thread++) {
      this.#links.writerTo(thread).append(CALL, call.method.index, call.id, call, call.time);
      this.#links.count(call.size);
      call.awaited++;
      call.holders++;
    }
  };

  /** A caller that subscribes after `await game.join(room)` must get the next event, so its continuation runs first. */
  receive(entries: readonly Entry[], thread: number, first = 0): void {
    let hasSettled = false;
    for (let next = first; next < entries.length; next++) {
      const entry = entries[next] as Entry;
      const call = this.#calls.get(entry.call);
      if (entry.kind === TELL || entry.kind === USE) {
        if (hasSettled) return this.#receiveLater(entries, next, thread);
        this.#use(entry, call, thread);
      } else if (entry.kind === END_OF_TURN) this.#endTurn(thread);
      else if (call !== undefined) {
        hasSettled ||= entry.kind === REPLY;
        if (entry.kind === REPLY) this.#takeReply(entry, call, thread);
        else if (entry.kind === KEEP) call.holders++;
        else if (entry.kind === FORGET) this.#calls.release(call);
      }
    }
  }

  #receiveLater(entries: readonly Entry[], next: number, thread: number): void {
    afterMicrotasks(() => this.receive(entries, thread, next));
  }

  /** A call that spans keys ends with the last reply, because the events of each thread precede its reply. */
  #takeReply(entry: Entry, call: Call, thread: number): void {
    this.#answered[thread]?.push(call);
    if (call.isSettled) return;
    if (call.thread !== ALL_THREADS || thread === 0)
      call.outcome = entry.start === entry.end ? NO_RESULT : readReply(call.method.reply, this.#options.address, entry);
    if (--call.awaited === 0) this.#calls.settle(call, call.outcome ?? NO_RESULT);
  }

  #endTurn(thread: number): void {
    for (const call of this.#answered[thread] ?? []) this.#calls.release(call);
    this.#answered[thread] = [];
  }

  #use(entry: Entry, cause: Call | undefined, thread: number): void {
    inContextOf(cause?.context, () => (entry.kind === TELL ? this.#tell(entry) : this.#operate(entry, thread)));
  }

  #tell(entry: Entry): void {
    const { description, application } = this.#options;
    const { path, codec } = description.paths[entry.index] as KnownPath;
    application.tell({ target: entry.target, path, values: { data: codec.read(entry) } });
  }

  #operate(entry: Entry, thread: number): void {
    const { description, application } = this.#options;
    const operation = OPERATIONS[entry.index] as keyof ApplicationPort;
    const result = application[operation](description.uses.read(entry) as never);
    void result?.then(
      (value) => this.#answer(thread, entry.number, { value }),
      (error: unknown) => this.#answer(thread, entry.number, { error }),
    );
  }

  /** An answer never waits for room, because the queue that is full may wait for it. */
  #answer(thread: number, request: number, outcome: Outcome): void {
    const encoded = encodeOutcome(this.#options.description.answer, outcome);
    this.#links.writerTo(thread).append(ANSWER, 0, NO_CALL, encoded, request);
    this.#links.count(encoded.end - encoded.start + encoded.block.attachedBytes);
    this.#link.requestFlush();
  }
}
