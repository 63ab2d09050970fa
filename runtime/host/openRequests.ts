/**
 * The lifetime of requests at the process that handles them.
 *
 *     @Ask() async lock(m: { name: string }) { await this.released(m.name); }
 *
 * While this waits, the request is open, and a clean stop waits for it. Once its deadline has passed or its caller has
 * gone, it no longer delays the stop, and a request that is still queued is skipped.
 */
import { DEFAULT_DEADLINE } from "../../decorators/markers.ts";
import { isAbandoned, type RequestLifetime } from "../system/lifetime.ts";
import type { Message } from "../wire/message.ts";

const LEAST_SWEEP = 1024;

/** The messages whose handlers have suspended, and not ended. */
export class OpenRequests {
  /** The message that is being delivered. */
  current: Message | undefined;
  /** The names of the handlers that have ever suspended. */
  readonly names = new Set<string>();
  /** The number of suspended handlers, including those for which no caller waits. */
  suspended = 0;
  readonly #lifetimes = new Map<object, RequestLifetime>();
  #sweepAt = LEAST_SWEEP;

  /** Records the handler of the current message. One without a deadline, as with `@On`, gets the default. */
  add(handler: object, name: string): void {
    const { expires, caller, handler: variant = name } = this.current ?? {};
    this.suspended++;
    this.names.add(name).add(variant);
    const lifetime = expires === undefined ? { expires: performance.now() + DEFAULT_DEADLINE } : { expires, caller };
    // A handler may never end, as when it waits for a lock that is never released.
    if (this.#lifetimes.set(handler, lifetime).size >= this.#sweepAt) this.#sweepAt = LEAST_SWEEP + 2 * this.count();
  }

  delete(handler: object): void {
    this.suspended--;
    this.#lifetimes.delete(handler);
  }

  /** Forgets the abandoned requests, and counts the others. */
  count(): number {
    for (const [handler, lifetime] of this.#lifetimes) if (isAbandoned(lifetime)) this.#lifetimes.delete(handler);
    return this.#lifetimes.size;
  }
}
