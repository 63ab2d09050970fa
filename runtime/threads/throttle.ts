/** Holds the application's messages back while a thread is overloaded, and then admits them in their order. */
import { clearInterval, setInterval } from "node:timers";
import { requireStack } from "../wire/requireStack.ts";
import { LIMIT_BYTES, MESSAGE_BYTES, RECHECK_MILLISECONDS, type Backlogs } from "./backlogs.ts";

/** A producer that fills a batch of this size posts it at once, so that the backlogs show it, and workers can begin. */
const BATCH_BYTES = LIMIT_BYTES / 64;

interface Links {
  readonly unflushedBytes: number;
  flush(): number;
}

export class Throttle<Item extends { readonly size: number }> {
  readonly #links: Links;
  readonly #backlogs: Backlogs;
  readonly #mayFlush: () => boolean;
  readonly #withheld = new Map<Item, (item: Item) => void>();
  /** Defined while messages have to wait. */
  #recheck: NodeJS.Timeout | undefined;
  #sent = 0;

  constructor(links: Links, backlogs: Backlogs, mayFlush: () => boolean) {
    this.#links = links;
    this.#backlogs = backlogs;
    this.#mayFlush = mayFlush;
  }

  /** True if no thread has a message to send or to handle. */
  get isIdle(): boolean {
    return !this.#hasInput && !this.#backlogs.hasOutput;
  }

  /** Delivers the workers' output so far, and tests whether no input is left or has followed. A timer's output may never end. */
  async drain(): Promise<boolean> {
    const [hadInput, sent] = [this.#hasInput, this.#sent];
    await this.#backlogs.drainOutput();
    return !hadInput && sent === this.#sent;
  }

  get #hasInput(): boolean {
    return this.#withheld.size > 0 || this.#links.unflushedBytes > 0 || !this.#backlogs.isEmpty;
  }

  /**
   * @param append Writes the item to the links, now or later.
   * @param mayWait False for a reply, because the overloaded worker may hold its messages until that very reply arrives.
   */
  send(item: Item, append: (item: Item) => void, mayWait = true): void {
    this.#sent++;
    if (mayWait && this.#recheck !== undefined) return void this.#withheld.set(item, append);
    // This runs on the stack of the application.
    if (this.#links.unflushedBytes + item.size + MESSAGE_BYTES > BATCH_BYTES) requireStack();
    append(item);
    if (this.#links.unflushedBytes > BATCH_BYTES) this.flush();
  }

  /** Returns false if the item has been admitted. */
  withdraw(item: Item): boolean {
    return this.#withheld.delete(item);
  }

  flush(): void {
    if (this.#links.unflushedBytes === 0 || !this.#mayFlush()) return;
    if (this.#links.flush() === 0 || !this.#backlogs.isOverloaded) return;
    this.#recheck ??= setInterval(() => this.#admitWithheld(), RECHECK_MILLISECONDS).unref();
  }

  stop(): void {
    clearInterval(this.#recheck);
  }

  #admitWithheld(): void {
    for (const [item, append] of this.#withheld) {
      if (this.#links.unflushedBytes === 0 && this.#backlogs.isOverloaded) return;
      this.#withheld.delete(item);
      append(item);
      if (this.#links.unflushedBytes > BATCH_BYTES) this.#links.flush();
    }
    this.#links.flush();
    if (this.#backlogs.isOverloaded) return;
    clearInterval(this.#recheck);
    this.#recheck = undefined;
  }
}
