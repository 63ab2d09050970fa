import type { ComponentHost } from "../../../runtime/index.ts";
import type { LoadMeter } from "./loadMeter.ts";

/**
 * A logical client. In a closed loop it replaces each completed operation, so the load matches the system's capacity.
 * In an open loop the caller schedules operations with {@link issue}.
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

  /** The number of operations in flight. */
  get waiting(): number {
    return this.#started.size;
  }

  /** Sets the number of operations to keep in flight. Excess operations are not replaced when they complete. */
  setConcurrency(inflight: number): void {
    this.#inflight = inflight;
    for (let missing = inflight - this.waiting; missing > 0; missing--) this.issue(performance.now());
  }

  /** Abandons and replaces operations older than `milliseconds`. Late replies to them are ignored. */
  giveUp(milliseconds: number): void {
    const latest = performance.now() - milliseconds;
    const late = [...this.#started].filter(([, started]) => started < latest);
    for (const [operation] of late) this.#started.delete(operation);
    for (let i = 0; i < late.length; i++) this.#replace();
  }

  stop(): void {
    this.#stopped = true;
  }

  /**
   * Completes the operation whose id the driver returned. Protocols may reply twice, so an id that is not in flight is
   * ignored.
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
   * Issues an operation. Its latency counts from `due`, so it includes any delay in sending. If the request fails, the
   * host reports it and it is not retried.
   */
  issue(due: number): void {
    if (this.#stopped) return;
    const operation = this.#host.request(this.#issued++);
    if (operation === undefined) return;
    if (this.#started.has(operation)) {
      throw new Error(
        `request() of ${this.#host.instance.role} returned the id ${JSON.stringify(operation)} for two operations in flight.`,
      );
    }
    this.#started.set(operation, due);
  }

  #replace(): void {
    if (this.waiting < this.#inflight) this.issue(performance.now());
  }
}
