import { Logger } from "@nestjs/common";
import { peer } from "riven";
import { instances, system } from "riven/runtime";
import { Gateway, RateLimiter } from "./protocol.ts";
import { MemoryStore } from "./store.ts";

Logger.overrideLogger(["error", "warn", "log"]);

/** Spreads requests over a few keys, so that some exceed the limit, and resets one now and then. */
class Driver extends Gateway {
  private readonly limiter = peer(() => RateLimiter);

  request(n: number): Promise<unknown> {
    const key = `user-${String(n % 7)}`;
    return n % 11 === 10 ? this.limiter.reset({ key }) : this.limiter.consume({ key, cost: 1 + (n % 2) });
  }
}

export default system({
  name: "rate-limiter",
  roles: [instances(RateLimiter, 1, { limit: 3, windowMs: 1000 }, new MemoryStore())],
  clients: { driver: Driver },
});
