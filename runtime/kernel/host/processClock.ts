/**
 * Fires the timers of one host in real time. A coordinator that runs `this.timers.abort.set(1000, m.id)` for each
 * transaction, and clears it at the commit, has thousands pending. They cost one Node timeout in all.
 */
import type { TimerClock } from "../parts/asyncPart.ts";

type Key = string | undefined;

interface Timer {
  readonly key: Key;
  /** The deadline, as a `performance.now()` value. */
  readonly due: number;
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
}

/** Node's timeouts have millisecond resolution, so an alarm may fire this much early. */
const TOLERANCE_MILLISECONDS = 1;
/** Node replaces a longer timeout with 1 ms, so longer delays use several timeouts. */
export const LONGEST_TIMEOUT = 2 ** 31 - 1;

/** Calls `fire` at an interval of any length. */
export function setLongInterval(fire: () => void, milliseconds: number): NodeJS.Timeout {
  const steps = Math.ceil(milliseconds / LONGEST_TIMEOUT);
  let step = 0;
  return setInterval(
    () => {
      if (++step % steps === 0) fire();
    },
    Math.min(milliseconds / steps, LONGEST_TIMEOUT),
  );
}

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

  /**
   * @param expire Fires a timer, or returns false to defer it until {@link catchUp}.
   * @param isManual No timer expires, except through {@link expireNow}.
   */
  constructor(expire: (handler: string, key: string | undefined) => boolean, isManual = false) {
    this.#expire = expire;
    this.#isManual = isManual;
  }

  set(handler: string, key: string | undefined, milliseconds: number): void {
    let pending = this.#pending.get(handler);
    if (pending === undefined) this.#pending.set(handler, (pending = { lanes: new Map(), timers: new Map() }));
    // The entry of an earlier setting is overwritten, which is cheaper than deleting it first.
    const earlier = pending.timers.get(key);
    if (earlier !== undefined) remove(earlier, pending);
    this.#clearLate(handler, key);
    let lane = pending.lanes.get(milliseconds);
    if (lane === undefined) {
      lane = { milliseconds, first: undefined, last: undefined, alarm: undefined };
      pending.lanes.set(milliseconds, lane);
      this.#setAlarm(handler, pending, lane, milliseconds);
    }
    const timer: Timer = { key, due: performance.now() + milliseconds, lane, earlier: lane.last, later: undefined };
    if (lane.last === undefined) lane.first = timer;
    else lane.last.later = timer;
    lane.last = timer;
    pending.timers.set(key, timer);
  }

  #setAlarm(handler: string, pending: Pending, lane: Lane, milliseconds: number): void {
    if (this.#isManual) return;
    lane.alarm = setTimeout(
      () => {
        this.#ring(handler, pending, lane);
      },
      Math.min(milliseconds, LONGEST_TIMEOUT),
    );
  }

  #ring(handler: string, pending: Pending, lane: Lane): void {
    const now = performance.now() + TOLERANCE_MILLISECONDS;
    const expired: Timer[] = [];
    for (let timer = lane.first; timer !== undefined && timer.due <= now; timer = timer.later) expired.push(timer);
    for (const timer of expired) {
      // An earlier handler may have cleared or reset this timer.
      if (timer !== lane.first) continue;
      pending.timers.delete(timer.key);
      remove(timer, pending);
      if (!this.#expire(handler, timer.key)) this.#defer(handler, timer.key);
    }
    if (lane.first !== undefined) this.#setAlarm(handler, pending, lane, lane.first.due - performance.now());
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

/** Removes a timer from its lane, and the lane if it is then empty. */
function remove(timer: Timer, { lanes }: Pending): void {
  const { lane, earlier, later } = timer;
  if (earlier === undefined) lane.first = later;
  else earlier.later = later;
  if (later === undefined) lane.last = earlier;
  else later.earlier = earlier;
  // A dead timer in the old generation would otherwise keep its successors alive through minor collections.
  timer.earlier = timer.later = undefined;
  if (lane.first !== undefined) return;
  clearTimeout(lane.alarm);
  lanes.delete(lane.milliseconds);
}
