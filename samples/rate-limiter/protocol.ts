/** A rate limiter as a NestJS provider. Only the imports from `riven`, `@Role`, `@Ask` and `Gateway` are there for Riven. */
import { Inject, Injectable, Logger } from "@nestjs/common";
import { Ask, Role } from "riven";
import type { UsageStore } from "./store.ts";

export const OPTIONS = "RATE_LIMITER_OPTIONS";
export const STORE = "RATE_LIMITER_STORE";

export interface Options {
  readonly limit: number;
  readonly windowMs: number;
}

export class ConsumeDto {
  declare readonly key: string;
  declare readonly cost?: number;
}

export interface Decision {
  readonly allowed: boolean;
  readonly remaining: number;
  readonly retryAfterMs: number;
}

@Role({ external: true })
export abstract class Gateway {}

@Injectable()
@Role()
export class RateLimiter {
  private readonly logger = new Logger(RateLimiter.name);
  private readonly stats = { allowed: 0, rejected: 0 };

  constructor(
    @Inject(OPTIONS) private readonly options: Options,
    @Inject(STORE) private readonly store: UsageStore,
  ) {}

  @Ask()
  consume({ key, cost = 1 }: ConsumeDto): Decision {
    const { limit, windowMs } = this.options;
    const { hits, resetAt } = this.store.increment(key, cost, windowMs);
    if (hits <= limit) {
      this.stats.allowed++;
      return { allowed: true, remaining: limit - hits, retryAfterMs: 0 };
    }
    this.stats.rejected++;
    if (hits - cost <= limit) {
      // riven-disable-next-line RVN186 -- each process logs its own share
      this.logger.debug(`Throttling ${key}, one of ${String(this.store.size())} clients`, this.stats);
    }
    return { allowed: false, remaining: 0, retryAfterMs: Math.max(0, resetAt - Date.now()) };
  }

  @Ask()
  reset({ key }: { key: string }): { existed: boolean } {
    return { existed: this.store.reset(key) };
  }
}
