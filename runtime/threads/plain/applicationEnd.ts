/** The main thread's end of a plain service. It sends the calls, and delivers the replies, the events and the calls of handles. */
import { TRACED_CALLS } from "../../client/rejectAtCaller.ts";
import type { ApplicationPort } from "../../system/applicationPort.ts";
import { readReply, type Outcome } from "../../system/replies.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import { afterMicrotasks, CallerContext, inContextOf, inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import type { Log } from "../../wire/log.ts";
import type { Backlogs } from "../backlogs.ts";
import { chargeOf, FrameLinks } from "../frameLinks.ts";
import type { ServiceCall } from "../serviceMethods.ts";
import { Shutdown } from "../shutdown.ts";
import { Throttle } from "../throttle.ts";
import { WholeTurns } from "../wholeTurns.ts";
import type { Workers } from "../workers.ts";
import { callEncoderOf } from "./callEncoder.ts";
import type { DescribedMethod, KnownPath, PlainDescription } from "./describePlain.ts";
import { ANSWER, CALL, END_OF_TURN, FORGET, KEEP, NO_CALL, OPERATIONS, REPLY, TELL, USE } from "./entries.ts";
import { encodeOutcome, EntryWriter, readEntries, type Entry } from "./entries.ts";
import { ALL_THREADS, notSent, PendingCalls, type Call } from "./pendingCalls.ts";
import { SweepOrder } from "./sweepOrder.ts";

export interface ApplicationEndOptions {
  readonly description: PlainDescription;
  readonly address: LogicalAddress;
  readonly application: ApplicationPort;
  readonly log: Log;
}

const NO_RESULT: Outcome = { value: undefined };

export class ApplicationEnd {
  readonly workers: Workers;
  readonly shutdown: Shutdown;
  readonly #options: ApplicationEndOptions;
  readonly #threads: number;
  readonly #links: FrameLinks<EntryWriter>;
  readonly #throttle: Throttle<Call>;
  readonly #calls: PendingCalls;
  /** By thread, the calls that it has answered in its open turn. */
  readonly #answered: Call[][];
  #untraced = TRACED_CALLS;
  #isFlushDue = false;
  #closed: { readonly reason: string; readonly cause: unknown } | undefined;

  constructor(options: ApplicationEndOptions, workers: Workers, backlogs: Backlogs) {
    this.workers = workers;
    this.#options = options;
    this.#threads = workers.ports.length - 1;
    this.#answered = Array.from({ length: this.#threads }, () => []);
    const deliver = (entries: readonly Entry[], thread: number): void => this.#receive(entries, 0, thread);
    const sweeps = options.description.ordersEvents ? new SweepOrder(this.#threads, deliver) : undefined;
    const receive = sweeps?.push.bind(sweeps) ?? deliver;
    const turns = new WholeTurns<Entry>(backlogs, (entries, thread) => {
      workers.receiveReports(thread);
      if (workers.checkCode()) receive(entries, thread);
    });
    this.#links = new FrameLinks({
      ports: workers.ports,
      backlogs,
      createWriter: (post) => new EntryWriter(post),
      onFrame(frame, attachments, thread, endsTurn) {
        const entries = readEntries(frame, attachments);
        const charge = chargeOf(frame, entries.length, attachments);
        turns.push(thread, entries, charge, endsTurn || !options.description.callsBack);
      },
    });
    this.#throttle = new Throttle(this.#links, backlogs, workers.checkCode);
    this.shutdown = new Shutdown(workers, this.#throttle, options.log);
    this.#calls = new PendingCalls({
      onBusy: (isBusy) => this.shutdown.onBusy(isBusy),
      withdraw: (call) => void this.#throttle.withdraw(call),
    });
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
        this.#throttle.send(call, this.#append);
        this.#flushLater();
      });
    return send;
  }

  /** Rejects the pending calls, and all later ones. */
  close(reason: string, cause?: unknown): void {
    this.#closed ??= { reason, cause };
    this.#throttle.stop();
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

  #flushLater(): void {
    if (this.#isFlushDue) return;
    // One flush serves all callers, so it must not keep the context of the first.
    inEmptyContext(this.#scheduleFlush);
    // The stack of the application may have overflowed in that call.
    this.#isFlushDue = true;
  }

  readonly #scheduleFlush = (): void => nextTurn(this.#flush);

  readonly #flush = (): void => {
    this.#isFlushDue = false;
    this.#throttle.flush();
  };

  /** A caller that subscribes after `await game.join(room)` must get the next event, so its continuation runs first. */
  #receive(entries: readonly Entry[], first: number, thread: number): void {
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
    afterMicrotasks(() => this.#receive(entries, next, thread));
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
    this.#flushLater();
  }
}
