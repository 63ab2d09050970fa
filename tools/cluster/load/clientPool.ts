import type { ComponentHost } from "../../../runtime/index.ts";
import { LoadClient } from "./loadClient.ts";
import { LoadMeter } from "./loadMeter.ts";

/** The combined load of a group of clients. */
export type ClientLoad =
  /** Closed loop: a fixed number of operations is in flight. */
  | { readonly kind: "closed"; readonly inflight: number }
  /** Open loop: operations start at a fixed rate, regardless of completions. */
  | { readonly kind: "open"; readonly perSecond: number };

/** The logical clients of one process, which share a meter. */
export class ClientPool {
  readonly meter = new LoadMeter();
  readonly #clients = new Map<ComponentHost, LoadClient>();
  readonly #giveUpMilliseconds: number | undefined;
  #reaper: NodeJS.Timeout | undefined;
  #pace: NodeJS.Timeout | undefined;

  /**
   * Creates a client for each host whose driver issues operations.
   *
   * @param giveUpSeconds The timeout of an operation, or undefined for none.
   */
  constructor(hosts: readonly ComponentHost[], giveUpSeconds: number | undefined) {
    this.#giveUpMilliseconds = giveUpSeconds === undefined ? undefined : giveUpSeconds * 1000;
    for (const host of hosts) {
      if (host.issuesOperations) this.#clients.set(host, new LoadClient(host, this.meter));
    }
  }

  get size(): number {
    return this.#clients.size;
  }

  /** Replaces the current load. */
  load(load: ClientLoad): void {
    const clients = [...this.#clients.values()];
    if (clients.length === 0) return;
    clearInterval(this.#pace);
    this.#watch();
    const total = load.kind === "closed" ? load.inflight : 0;
    for (const [index, client] of clients.entries()) client.setConcurrency(shareOf(total, clients.length, index));
    if (load.kind === "closed") return;
    // Late operations are made up, and count from their scheduled time. A load that slowed down with the system would
    // hide the latency of the requests that it skipped (coordinated omission).
    const begun = performance.now();
    let done = 0;
    this.#pace = setInterval(() => {
      const owed = Math.floor(((performance.now() - begun) * load.perSecond) / 1000);
      for (; done < owed; done++) clients[done % clients.length]?.issue(begun + ((done + 1) * 1000) / load.perSecond);
    }, 1);
  }

  stop(): void {
    clearInterval(this.#reaper);
    clearInterval(this.#pace);
    for (const client of this.#clients.values()) client.stop();
  }

  /** Passes the return value of a driver's handler to its client. */
  complete(host: ComponentHost, result: unknown): void {
    this.#clients.get(host)?.complete(result);
  }

  #watch(): void {
    const milliseconds = this.#giveUpMilliseconds;
    if (milliseconds === undefined || this.#reaper !== undefined) return;
    this.#reaper = setInterval(() => {
      for (const client of this.#clients.values()) client.giveUp(milliseconds);
    }, milliseconds / 4);
  }
}

/** Returns the share at `index` when `total` is divided into integers as evenly as possible. */
function shareOf(total: number, sharers: number, index: number): number {
  return Math.floor(total / sharers) + (index < total % sharers ? 1 : 0);
}
