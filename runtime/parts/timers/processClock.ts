/**
 * Fires the timers of one host in real time. A coordinator that runs `this.timers.abort.set(1000, m.id)` for each
 * transaction, and clears it at the commit, has thousands pending. They cost one Node timeout in all.
 */
import { LONGEST_TIMEOUT } from "../../system/lifetime.ts";
import type { TimerClock } from "../../host/interfaces/asyncPart.ts";

type Key = string | undefined;

/**
 * The time from which the delays of one turn count, as a `performance.now()` value. The clock is read after the turn,
 * because an earlier reading would let a timer that a slow turn has set fire too early.
 */
interface Reading {
  time: number | undefined;
}

interface Timer {
  readonly key: Key;
  readonly setAt: Reading;
  readonly lane: Lane;
  earlier: Timer | undefined;
  later: Timer | undefined;
}

/** A linked list of one handler's timers with the same delay. Insertion order is therefore deadline order. */
interface Lane {
  readonly milliseconds: number;
  first: Timer | undefined;
  last: Timer | undefined;
  /** Fires no later than the first deadline. */
  alarm: NodeJS.Timeout | undefined;
}

/** The timers of one handler. */
interface Pending {
  /** Keyed by delay. */
  readonly lanes: Map<number, Lane>;
  readonly timers: Map<Key, Timer>;
  /** The lane of the latest setting. It is kept while it is empty, because a new Node timeout costs ten settings. */
  latest: Lane | undefined;
}

/** Node's timeouts have millisecond resolution, so an alarm may fire this much early. */
const TOLERANCE_MILLISECONDS = 1;

/**
 * One-shot timers in real time. Protocols typically set one per operation, with the same delay, and clear nearly all of
 * them. Timers with the same delay therefore share one Node timeout, and each costs only a map entry.
 */
export class ProcessClock implements TimerClock {
  readonly #expire: (handler: string, key: Key) => boolean;
  readonly #isManual: boolean;
  readonly #pending = new Map<string, Pending>();
  /** The keys of expired timers that were deferred, by handler, in expiry order. */
  readonly #late = new Map<string, Set<Key>>();
  /** Defined from the first setting of a turn until its end. */
  #reading: Reading | undefined;
  #isInTurn = false;

  constructor(expire: (handler: string, key: string | undefined) => boolean, isManual = false) {
    this.#expire = expire;
    this.#isManual = isManual;
  }

  set(handler: string, key: string | undefined, milliseconds: number): void {
    const pending = this.#pending.get(handler) ?? this.#addHandler(handler);
    // The entry of an earlier setting is overwritten, which is cheaper than deleting it first.
    const earlier = pending.timers.get(key);
    if (earlier !== undefined) remove(earlier, pending);
    this.#clearLate(handler, key);
    const { latest } = pending;
    const lane = latest?.milliseconds === milliseconds ? latest : this.#changeLane(handler, pending, milliseconds);
    const setAt = this.#isInTurn ? (this.#reading ??= { time: undefined }) : { time: performance.now() };
    const timer: Timer = { key, setAt, lane, earlier: lane.last, later: undefined };
    if (lane.last === undefined) {
      lane.first = timer;
      lane.alarm?.ref();
    } else lane.last.later = timer;
    lane.last = timer;
    pending.timers.set(key, timer);
  }

  #addHandler(handler: string): Pending {
    const pending: Pending = { lanes: new Map(), timers: new Map(), latest: undefined };
    this.#pending.set(handler, pending);
    return pending;
  }

  #changeLane(handler: string, pending: Pending, milliseconds: number): Lane {
    if (pending.latest !== undefined && pending.latest.first === undefined) close(pending.latest, pending);
    let lane = pending.lanes.get(milliseconds);
    if (lane === undefined) {
      lane = { milliseconds, first: undefined, last: undefined, alarm: undefined };
      pending.lanes.set(milliseconds, lane);
      this.#setAlarm(handler, pending, lane, milliseconds);
    }
    return (pending.latest = lane);
  }

  /** Lets the timers that are set from now on share one reading. Outside a turn, each reads the clock itself. */
  beginTurn(): void {
    this.#isInTurn = true;
  }

  /** Starts the delays of the timers of the turn. */
  endTurn(): void {
    this.#isInTurn = false;
    if (this.#reading !== undefined) this.#reading.time = performance.now();
    this.#reading = undefined;
  }

  #setAlarm(handler: string, pending: Pending, lane: Lane, milliseconds: number): void {
    if (this.#isManual) return;
    lane.alarm = setTimeout(
      () => {
        this.#ring(handler, pending, lane);
      },
      // Node warns of a negative delay, which a timer has that became due while the others ran.
      Math.min(Math.max(milliseconds, 0), LONGEST_TIMEOUT),
    );
  }

  #ring(handler: string, pending: Pending, lane: Lane): void {
    const now = performance.now();
    const expired: Timer[] = [];
    for (let timer = lane.first; timer !== undefined; timer = timer.later) {
      if (timeLeft(timer, now) > TOLERANCE_MILLISECONDS) break;
      expired.push(timer);
    }
    for (const timer of expired) {
      // An earlier handler may have cleared or reset this timer.
      if (timer !== lane.first) continue;
      pending.timers.delete(timer.key);
      remove(timer, pending);
      if (!this.#expire(handler, timer.key)) this.#defer(handler, timer.key);
    }
    if (lane.first === undefined) close(lane, pending);
    else this.#setAlarm(handler, pending, lane, timeLeft(lane.first, performance.now()));
  }

  /** Retries the deferred timers. */
  catchUp(): void {
    if (this.#late.size === 0) return;
    const late = [...this.#late].flatMap(([handler, keys]) => [...keys].map((key) => ({ handler, key })));
    for (const { handler, key } of late) {
      // An earlier handler may have cleared this timer.
      if (this.#late.get(handler)?.has(key) === true) this.expireNow(handler, key);
    }
  }

  expireNow(handler: string, key: Key): void {
    this.clear(handler, key);
    if (!this.#expire(handler, key)) this.#defer(handler, key);
  }

  #defer(handler: string, key: Key): void {
    const keys = this.#late.get(handler) ?? new Set<Key>();
    this.#late.set(handler, keys.add(key));
  }

  clear(handler: string, key: string | undefined): void {
    const pending = this.#pending.get(handler);
    const timer = pending?.timers.get(key);
    if (pending !== undefined && timer !== undefined) {
      pending.timers.delete(key);
      remove(timer, pending);
    }
    this.#clearLate(handler, key);
  }

  #clearLate(handler: string, key: Key): void {
    if (this.#late.size === 0) return;
    const late = this.#late.get(handler);
    if (late?.delete(key) === true && late.size === 0) this.#late.delete(handler);
  }

  /** Cancels all timers. */
  stop(): void {
    for (const { lanes } of this.#pending.values()) {
      for (const lane of lanes.values()) {
        clearTimeout(lane.alarm);
        lane.first = undefined;
      }
    }
    this.#pending.clear();
    this.#late.clear();
  }
}

function timeLeft({ setAt, lane }: Timer, now: number): number {
  return (setAt.time ?? now) + lane.milliseconds - now;
}

/** Removes a timer from its lane. An empty lane does not keep the process alive. */
function remove(timer: Timer, pending: Pending): void {
  const { lane, earlier, later } = timer;
  if (earlier === undefined) lane.first = later;
  else earlier.later = later;
  if (later === undefined) lane.last = earlier;
  else later.earlier = earlier;
  // A dead timer in the old generation would otherwise keep its successors alive through minor collections.
  timer.earlier = timer.later = undefined;
  if (lane.first !== undefined) return;
  if (lane === pending.latest) lane.alarm?.unref();
  else close(lane, pending);
}

/** Discards an empty lane, which may have been discarded and replaced already. */
function close(lane: Lane, pending: Pending): void {
  clearTimeout(lane.alarm);
  if (pending.lanes.get(lane.milliseconds) === lane) pending.lanes.delete(lane.milliseconds);
  if (pending.latest === lane) pending.latest = undefined;
}
