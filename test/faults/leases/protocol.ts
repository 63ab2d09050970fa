import { Ask, Durable, Role } from "riven";

@Role({ external: true })
export abstract class Client {}

/** The holders are volatile, so only a crash may free a lease early. */
abstract class LeaseTable {
  @Durable() private readonly tokens = new Map<string, number>();
  private readonly holders = new Set<string>();

  /** Returns a new token, or 0 if the lease is held. */
  @Ask() take(m: { name: string; ttl: number }): number {
    if (this.holders.has(m.name)) return 0;
    const token = (this.tokens.get(m.name) ?? 0) + 1;
    this.tokens.set(m.name, token);
    this.holders.add(m.name);
    setTimeout(() => this.holders.delete(m.name), m.ttl);
    return token;
  }
}

@Role()
export class Leases extends LeaseTable {}

/** Its partitions restart alone. */
@Role()
export class Seats extends LeaseTable {}

/** The coordinator reads the clock for `reset`, and the partitions read theirs for `lap`. */
@Role()
export class Stopwatch {
  private started = 0;
  private readonly laps = new Map<string, number>();

  @Ask() reset(): void {
    this.started = Date.now();
  }

  /** Returns the time since the later of the last reset and the runner's last lap. */
  @Ask() lap(m: { name: string }): number {
    const now = Date.now();
    const since = Math.max(this.started, this.laps.get(m.name) ?? 0);
    this.laps.set(m.name, now);
    return now - since;
  }
}
