import type { TimerClock } from "./oneShotTimers.ts";

type Key = string | undefined;

interface Timer {
  readonly key: Key;
  /** On the clock of `performance`. */
  readonly due: number;
  readonly lane: Lane;
  earlier: Timer | undefined;
  later: Timer | undefined;
}

/** Timers of one handler that were set to the same time, as a linked list: the one that was set first is due first. */
interface Lane {
  readonly milliseconds: number;
  first: Timer | undefined;
  last: Timer | undefined;
  /** Goes off when the first one is due, or before. */
  alarm: NodeJS.Timeout | undefined;
}

/** The timers of one handler. */
interface Pending {
  /** By their milliseconds. */
  readonly lanes: Map<number, Lane>;
  readonly timers: Map<Key, Timer>;
}

/** An alarm may go off so much early, in milliseconds: it counts whole ones. */
const TOLERANCE_MILLISECONDS = 1;
/** Node turns a longer timeout into one of 1 ms. A longer wait is therefore made of several. */
const LONGEST_TIMEOUT = 2 ** 31 - 1;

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
 * One-shot timers on the clock of the process. Protocols set one for everything that they begin, mostly to the same time, and clear
 * nearly all of them: so there is one alarm for all that were set to the same time, and a timer is an entry in a map.
 */
export class ProcessClock implements TimerClock {
  readonly #expire: (handler: string, key: Key) => boolean;
  readonly #pending = new Map<string, Pending>();
  /** Those whose time has come, and which were not taken, in that order: keys by handler. */
  readonly #late = new Map<string, Set<Key>>();

  /** @param expire takes a timer whose time has come; gives false when it has to wait for {@link catchUp} */
  constructor(expire: (handler: string, key: string | undefined) => boolean) {
    this.#expire = expire;
  }

  set(handler: string, key: string | undefined, milliseconds: number): void {
    this.clear(handler, key);
    let pending = this.#pending.get(handler);
    if (pending === undefined) this.#pending.set(handler, (pending = { lanes: new Map(), timers: new Map() }));
    let lane = pending.lanes.get(milliseconds);
    if (lane === undefined) {
      lane = { milliseconds, first: undefined, last: undefined, alarm: undefined };
      pending.lanes.set(milliseconds, lane);
      this.#setAlarm(handler, lane, milliseconds);
    }
    const timer: Timer = { key, due: performance.now() + milliseconds, lane, earlier: lane.last, later: undefined };
    if (lane.last === undefined) lane.first = timer;
    else lane.last.later = timer;
    lane.last = timer;
    pending.timers.set(key, timer);
  }

  #setAlarm(handler: string, lane: Lane, milliseconds: number): void {
    lane.alarm = setTimeout(
      () => {
        this.#ring(handler, lane);
      },
      Math.min(milliseconds, LONGEST_TIMEOUT),
    );
  }

  #ring(handler: string, lane: Lane): void {
    const now = performance.now() + TOLERANCE_MILLISECONDS;
    const expired: Timer[] = [];
    for (let timer = lane.first; timer !== undefined && timer.due <= now; timer = timer.later) expired.push(timer);
    for (const timer of expired) {
      // One before it may have cleared it, or set it anew.
      if (timer !== lane.first) continue;
      this.clear(handler, timer.key);
      if (!this.#expire(handler, timer.key)) this.#keep(handler, timer.key);
    }
    if (lane.first !== undefined) this.#setAlarm(handler, lane, lane.first.due - performance.now());
  }

  /** Tries those again that were not taken when their time came. */
  catchUp(): void {
    if (this.#late.size === 0) return;
    const late = [...this.#late].flatMap(([handler, keys]) => [...keys].map((key) => ({ handler, key })));
    for (const { handler, key } of late) {
      // One that was taken before may have cleared it.
      if (this.#late.get(handler)?.has(key) !== true) continue;
      this.clear(handler, key);
      if (!this.#expire(handler, key)) this.#keep(handler, key);
    }
  }

  #keep(handler: string, key: Key): void {
    const keys = this.#late.get(handler) ?? new Set<Key>();
    this.#late.set(handler, keys.add(key));
  }

  clear(handler: string, key: string | undefined): void {
    const pending = this.#pending.get(handler);
    const timer = pending?.timers.get(key);
    if (pending !== undefined && timer !== undefined) {
      const { lane } = timer;
      pending.timers.delete(key);
      unlink(timer);
      if (lane.first === undefined) {
        clearTimeout(lane.alarm);
        pending.lanes.delete(lane.milliseconds);
      }
    }
    if (this.#late.size === 0) return;
    const late = this.#late.get(handler);
    if (late?.delete(key) === true && late.size === 0) this.#late.delete(handler);
  }

  /** No timer fires any more. */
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

function unlink(timer: Timer): void {
  const { lane, earlier, later } = timer;
  if (earlier === undefined) lane.first = later;
  else earlier.later = later;
  if (later === undefined) lane.last = earlier;
  else later.earlier = earlier;
  // One that has grown old would keep all younger ones from the collector of the young generation.
  timer.earlier = timer.later = undefined;
}
