/**
 * The processes of a node stand for one object, so they share one hybrid clock. Each sends its time ahead of whatever
 * else it writes to a sibling, and a receiver that is behind jumps forward and **runs on from there**. If it waited for
 * its machine instead, a login 5 ms after a revocation would get the time of that revocation.
 */
import { MACHINE_CLOCKS, type Clocks } from "../../host/scope/inputs.ts";
import type { NodeShape } from "./agreement.ts";

/** The time of one process, in milliseconds. */
export interface ClockReading {
  readonly kind: "clock";
  /** The time of day, and how far that is ahead of the sender's machine. */
  readonly time: number;
  readonly lead: number;
  /** The number of times that the node has set its time of day back. */
  readonly era: number;
  /** The node incarnation that `elapsed` belongs to, or -1 while the process waits. */
  readonly incarnation: number;
  readonly elapsed: number;
  /** See {@link NodeClock.isUsed}. */
  readonly isUsed: boolean;
}

/** An adopted time runs slower by the largest slew of NTP, so that the node does not drift ahead of all machines. */
const RATE = 0.9995;
/** A time that is this far ahead of every machine stems from a clock that has been corrected since. */
const MAX_LEAD = 1000;
/** A larger difference between two elapsed times means that they have different origins. */
const MAX_LAG = 100;
/** The elapsed time at the start. Code may take 0 for "never", which no real reading is. */
const START = 1;

interface Siblings extends Pick<NodeShape, "processes" | "volatile"> {
  /** True if they send each other forwards, votes or decisions. */
  readonly exchangeMessages: boolean;
}

export class NodeClock implements Clocks {
  /** True once a handler of the node has read the time. Until then, only heartbeats need to carry it. */
  isUsed = false;
  readonly #node: Siblings;
  readonly #machine: Clocks;
  readonly #leads = new Map<string, number>();
  #era = 0;
  /** The two times when the machine's monotonic clock was at 0. */
  #timeOffset = -Infinity;
  #elapsedOffset = -Infinity;
  #incarnation = -1;
  #isStarted = false;
  #hasMeasured = false;

  constructor(node: Siblings, machine = MACHINE_CLOCKS) {
    this.#node = node;
    this.#machine = machine;
  }

  /** Starts the elapsed time, or continues that of a sibling which runs in this node incarnation already. */
  start(incarnation: number): void {
    const adopted = incarnation === this.#incarnation ? this.#elapsedOffset : -Infinity;
    this.#elapsedOffset = Math.max(adopted, START - this.#machine.elapsed());
    this.#incarnation = incarnation;
    this.#isStarted = true;
  }

  now(): number {
    this.isUsed = true;
    return Math.floor(this.#advanceTo(this.#machine.now()));
  }

  elapsed(): number {
    this.isUsed = this.#hasMeasured = true;
    return this.#elapsed;
  }

  read(): ClockReading {
    const own = this.#machine.now();
    const time = this.#advanceTo(own);
    const incarnation = this.#isStarted ? this.#incarnation : -1;
    const { isUsed } = this;
    return { kind: "clock", time, lead: time - own, era: this.#era, incarnation, elapsed: this.#elapsed, isUsed };
  }

  hear(sibling: string, reading: ClockReading): void {
    this.isUsed ||= reading.isUsed;
    this.#adoptElapsed(reading);
    if (this.#keepsOwnTime) return void this.#leads.set(sibling, this.#machine.now() - reading.time);
    if (reading.era < this.#era) return;
    if (reading.era > this.#era) this.#beginEra(reading.era);
    this.#advanceTo(reading.time);
    this.#leads.set(sibling, reading.lead);
    if (reading.lead <= MAX_LEAD || this.#leads.size < this.#node.processes.length - 1) return;
    if (Math.min(this.read().lead, ...this.#leads.values()) > MAX_LEAD) this.#beginEra(this.#era + 1);
  }

  /** How far the machine of each sibling is ahead of this one. Without a shared time, it includes the latency. */
  get skews(): readonly (readonly [sibling: string, milliseconds: number])[] {
    const own = this.read().lead;
    return [...this.#leads].map(([sibling, lead]) => [sibling, own - lead]);
  }

  get #elapsed(): number {
    return this.#isStarted ? this.#machine.elapsed() + this.#elapsedOffset : START;
  }

  /**
   * A process that serves without its siblings may grant a lease before it meets one whose machine is ahead. A jump would
   * end that lease, and no message needs it.
   */
  get #keepsOwnTime(): boolean {
    return this.#node.volatile.length === 0 && !this.#node.exchangeMessages;
  }

  #advanceTo(least: number): number {
    if (this.#keepsOwnTime) return least;
    const run = RATE * this.#machine.elapsed();
    this.#timeOffset = Math.max(this.#timeOffset, least - run);
    return Math.max(least, run + this.#timeOffset);
  }

  #beginEra(era: number): void {
    this.#era = era;
    this.#timeOffset = -Infinity;
    this.#leads.clear();
  }

  #adoptElapsed({ incarnation, elapsed }: ClockReading): void {
    if (!this.#isStarted && incarnation > this.#incarnation)
      [this.#incarnation, this.#elapsedOffset] = [incarnation, -Infinity];
    if (incarnation !== this.#incarnation) return;
    // A process that restarts alone may grant a lease before it meets a sibling, whose age would end that lease.
    const keepsOrigin = this.#node.volatile.length === 0 && this.#hasMeasured && elapsed - this.#elapsed > MAX_LAG;
    if (!keepsOrigin) this.#elapsedOffset = Math.max(this.#elapsedOffset, elapsed - this.#machine.elapsed());
  }
}
