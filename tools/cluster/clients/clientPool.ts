import type { ComponentHost } from "../../../runtime/index.ts";
import { LoadClient } from "./loadClient.ts";
import { LoadMeter } from "./loadMeter.ts";
import { Pacer } from "./pacer.ts";

/** What the clients of one process do together. */
export type ClientLoad =
  /** So many operations are in flight at any time. */
  | { readonly kind: "closed"; readonly inflight: number }
  /** So many operations begin in a second, whether or not earlier ones have completed. */
  | { readonly kind: "open"; readonly perSecond: number };

/** The logical clients of one process, with one meter. */
export class ClientPool {
  readonly meter = new LoadMeter();
  readonly #clients = new Map<ComponentHost, LoadClient>();
  readonly #giveUpMilliseconds: number | undefined;
  #reaper: NodeJS.Timeout | undefined;
  #pace: Pacer | undefined;

  /**
   * Makes a client of each driver among `hosts` that issues operations.
   *
   * @param giveUpSeconds After how long an operation is given up; undefined for never.
   */
  constructor(hosts: readonly ComponentHost[], giveUpSeconds: number | undefined) {
    this.#giveUpMilliseconds = giveUpSeconds === undefined ? undefined : giveUpSeconds * 1000;
    for (const host of hosts) {
      if (host.issuesOperations) this.#clients.set(host, new LoadClient(host, this.meter));
    }
  }

  /** How many logical clients there are. */
  get size(): number {
    return this.#clients.size;
  }

  /** Does this from now on, in place of what it did before. */
  load(load: ClientLoad): void {
    const clients = [...this.#clients.values()];
    if (clients.length === 0) return;
    this.#pace?.stop();
    this.#pace = undefined;
    this.#watch();
    const total = load.kind === "closed" ? load.inflight : 0;
    for (const [index, client] of clients.entries()) client.setConcurrency(shareOf(total, clients.length, index));
    if (load.kind === "closed") return;
    let next = 0;
    this.#pace = new Pacer(load.perSecond, (due) => {
      clients[next++ % clients.length]?.issue(due);
    });
  }

  stop(): void {
    clearInterval(this.#reaper);
    this.#pace?.stop();
    for (const client of this.#clients.values()) client.stop();
  }

  /** What the driver of `host` returned for a message. */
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

/** What one of several gets when `total` is shared out as evenly as whole numbers allow. */
export function shareOf(total: number, sharers: number, index: number): number {
  return Math.floor(total / sharers) + (index < total % sharers ? 1 : 0);
}
