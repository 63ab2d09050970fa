import { Injectable } from "@nestjs/common";

export interface Usage {
  hits: number;
  /** Milliseconds since the epoch. */
  resetAt: number;
}

export interface UsageStore {
  increment(key: string, cost: number, windowMs: number): Usage;
  reset(key: string): boolean;
  size(): number;
}

interface Window extends Usage {
  readonly cleanUp: NodeJS.Timeout;
}

/** Counts hits in fixed windows. A timer per key frees the memory of a client that does not come back. */
@Injectable()
export class MemoryStore implements UsageStore {
  private readonly windows = new Map<string, Window>();

  increment(key: string, cost: number, windowMs: number): Usage {
    const now = Date.now();
    let window = this.windows.get(key);
    // The timer may be late, so the clock decides.
    if (window === undefined || window.resetAt <= now) {
      this.reset(key);
      const cleanUp = setTimeout(() => this.windows.delete(key), windowMs).unref();
      window = { hits: 0, resetAt: now + windowMs, cleanUp };
      this.windows.set(key, window);
    }
    window.hits += cost;
    return { hits: window.hits, resetAt: window.resetAt };
  }

  reset(key: string): boolean {
    clearTimeout(this.windows.get(key)?.cleanUp);
    return this.windows.delete(key);
  }

  size(): number {
    // riven-disable-next-line RVN186 -- each process logs its own share
    return this.windows.size;
  }
}
