import type { ComponentHost } from "../../../runtime/index.ts";
import type { LoadMeter } from "./loadMeter.ts";

/**
 * A logical client. It keeps so many operations in flight: when one completes, it issues the next, so the load is what the
 * system can take, and nothing piles up. Besides it issues what it is told to, at the time that it is told.
 */
export class LoadClient {
  readonly #host: ComponentHost;
  readonly #meter: LoadMeter;
  readonly #started = new Map<string, number>();
  #inflight = 0;
  #issued = 0;
  #stopped = false;

  constructor(host: ComponentHost, meter: LoadMeter) {
    this.#host = host;
    this.#meter = meter;
  }

  /** How many operations wait for their completion. */
  get waiting(): number {
    return this.#started.size;
  }

  /** Keeps so many operations in flight from now on. Those that are more are not replaced when they complete. */
  setConcurrency(inflight: number): void {
    this.#inflight = inflight;
    for (let missing = inflight - this.waiting; missing > 0; missing--) this.issue(performance.now());
  }

  /** Forgets the operations that were issued so long ago, and issues others. Their answers, should they come, are ignored. */
  giveUp(milliseconds: number): void {
    const latest = performance.now() - milliseconds;
    const late = [...this.#started].filter(([, started]) => started < latest);
    for (const [operation] of late) this.#started.delete(operation);
    for (let i = 0; i < late.length; i++) this.#replace();
  }

  /** Issues no more operations. */
  stop(): void {
    this.#stopped = true;
  }

  /**
   * Takes what the driver returned for a message. An operation that is not in flight was completed before: protocols
   * may answer twice, and the first answer counts.
   */
  complete(operation: unknown): void {
    if (typeof operation !== "string") return;
    const started = this.#started.get(operation);
    if (started === undefined) return;
    this.#started.delete(operation);
    this.#meter.record(performance.now() - started);
    this.#replace();
  }

  /**
   * Issues an operation, whose latency counts from `due`: what had to wait until it was sent has waited. One whose request
   * failed is reported by the host, and is not issued again.
   */
  issue(due: number): void {
    if (this.#stopped) return;
    const operation = this.#host.request(this.#issued++);
    if (operation === undefined) return;
    if (this.#started.has(operation)) {
      throw new Error(
        `request() of ${this.#host.instance.role} gave the id ${JSON.stringify(operation)} to two operations in flight.`,
      );
    }
    this.#started.set(operation, due);
  }

  #replace(): void {
    if (this.waiting < this.#inflight) this.issue(performance.now());
  }
}
