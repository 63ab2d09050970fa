/** Named counters that survive a crash. */
import { Durable, On, Role, type Ref } from "riven";

@Role({ external: true })
export abstract class Client {
  abstract counted(m: { id: string; count: number }): void;
}

@Role()
export class Counters {
  @Durable() private readonly counts = new Map<string, number>();

  @On() increment(m: { id: string; name: string }, from: Ref<Client>): void {
    const count = (this.counts.get(m.name) ?? 0) + 1;
    this.counts.set(m.name, count);
    from.counted({ id: m.id, count });
  }
}
