/** Queues the entries that the thread of a plain service receives, and handles them in turns of the event loop. */
import { setTimeout } from "node:timers";
import type { Lookahead } from "../../host/interfaces/lookahead.ts";
import { afterMicrotasks, inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import { RECHECK_MILLISECONDS, type Backlogs } from "../backlogs.ts";
import { beginTurn } from "../turnLength.ts";
import type { Entry } from "./entries.ts";

export interface EntryHandler {
  /** Precedes entries that other code may have run before. */
  resume(): void;
  /** Returns true if microtasks must run before the next entry. */
  handle(entry: Entry): boolean;
  /** True if the end of a turn must follow its microtasks, even those that `handle` has not seen. */
  readonly callsBack: boolean;
  endTurn(): void;
}

export interface EntryQueueOptions {
  readonly thread: number;
  readonly backlogs: Backlogs;
  readonly links: { readonly unflushedBytes: number };
}

interface Frame {
  readonly entries: readonly Entry[];
  readonly charge: number;
}

export class EntryQueue {
  /** The number of queued entries. */
  depth = 0;
  readonly #options: EntryQueueOptions;
  readonly #frames: Frame[] = [];
  /** The index of the oldest entry in its frame. */
  #next = 0;
  /** The charges for the frames that the open turn has finished. */
  #charges: number[] = [];
  #handler: EntryHandler | undefined;
  #lookahead: Lookahead<Entry> | undefined;
  #isOver: (depth: number) => boolean = () => true;
  /** True from the scheduling of a turn until its end. */
  #isAwake = false;

  constructor(options: EntryQueueOptions) {
    this.#options = options;
  }

  /** @param lookahead Holds the oldest call until its pure calls are computed. */
  open(handler: EntryHandler, lookahead: Lookahead<Entry> | undefined): void {
    this.#handler = handler;
    this.#lookahead = lookahead;
  }

  /** Discards the queued entries, and handles no more. */
  close(): void {
    this.#handler = undefined;
    this.#frames.length = this.depth = 0;
    this.#lookahead?.clear();
  }

  push(entries: readonly Entry[], charge: number): void {
    if (this.#handler === undefined) return;
    this.#frames.push({ entries, charge });
    this.depth += entries.length;
    if (this.#lookahead !== undefined) for (const entry of entries) this.#lookahead.push(entry);
    this.wake();
  }

  /** Schedules a turn, to handle entries or to flush output. */
  readonly wake = (): void => {
    if (this.#isAwake) return;
    // A turn belongs to no task.
    inEmptyContext(this.#schedule);
    this.#isAwake = true;
  };

  readonly #schedule = (): void => nextTurn(this.#turn);

  readonly #turn = (): void => {
    const { backlogs, thread, links } = this.#options;
    if (this.depth === 0) return this.#endTurn();
    if (backlogs.mustPause(thread)) return void setTimeout(this.#endTurn, RECHECK_MILLISECONDS);
    this.#isOver = beginTurn(links);
    this.#work();
  };

  readonly #work = (): void => {
    let hasMicrotasks = false;
    this.#handler?.resume();
    while (this.#handler !== undefined && this.depth > 0 && this.#lookahead?.prepareHead() !== false) {
      hasMicrotasks = this.#handler.handle(this.#take());
      this.#lookahead?.shift();
      if (this.depth === 0 || this.#isOver(this.depth)) break;
      if (hasMicrotasks) return afterMicrotasks(this.#work);
    }
    if (hasMicrotasks || this.#handler?.callsBack === true) afterMicrotasks(this.#endTurn);
    else this.#endTurn();
  };

  #take(): Entry {
    const { entries, charge } = this.#frames[0] as Frame;
    const entry = entries[this.#next++] as Entry;
    this.depth--;
    if (this.#next < entries.length) return entry;
    this.#frames.shift();
    this.#next = 0;
    this.#charges.push(charge);
    return entry;
  }

  readonly #endTurn = (): void => {
    const { backlogs, thread } = this.#options;
    // The output is charged first, so that no observer sees all threads idle in between.
    this.#handler?.endTurn();
    this.#isAwake = false;
    for (const charge of this.#charges) backlogs.discharge(thread, charge);
    this.#charges = [];
    // Otherwise the lookahead wakes the queue.
    if (this.depth > 0 && this.#lookahead?.prepareHead() !== false) this.wake();
  };
}
