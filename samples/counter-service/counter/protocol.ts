/** Named counters that survive a crash. */
import { Ask, Durable, Role } from "riven";

@Role({ external: true })
export abstract class Client {}

@Role()
export class Counters {
  @Durable() private readonly counts = new Map<string, number>();

  @Ask() increment(m: { name: string }): number {
    const count = (this.counts.get(m.name) ?? 0) + 1;
    this.counts.set(m.name, count);
    return count;
  }
}
