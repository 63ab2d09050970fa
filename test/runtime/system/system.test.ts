import { On, peer, peers, Role, self, type Ref } from "riven";
import { instances, system } from "riven/runtime";
import { runInMemory } from "../../../tools/cluster/load/runInMemory.ts";

@Role({ external: true })
abstract class Asker {
  abstract answered(m: { id: string; limit: number }): void;
}

@Role()
class Limiter {
  private readonly askers = peers(() => Asker);

  constructor(private readonly limit: number) {}

  @On() ask(m: { id: string }, from: Ref<Asker>): void {
    this.askers.at(from.id).answered({ id: m.id, limit: this.limit });
  }
}

describe("the constructor arguments of a role", () => {
  it("come from the system definition, and reach every component", async () => {
    const seen = new Set<number>();
    class Driver extends Asker {
      private readonly limiter = peer(() => Limiter);
      private readonly self = self();
      request(n: number): string {
        const id = `${this.self.id}:${String(n)}`;
        this.limiter.ask({ id });
        return id;
      }
      answered(m: { id: string; limit: number }): string {
        seen.add(m.limit);
        return m.id;
      }
    }
    const limited = system({ name: "limited", roles: [instances(Limiter, 1, 7)], clients: { driver: Driver } });
    // A run on a busy machine may end before the first answer.
    while (seen.size === 0) await runInMemory(limited, { seconds: 0.05, warmUpSeconds: 0 });
    expect([...seen]).toEqual([7]);
    seen.clear();
    const rewritten = {
      components: { Limiter: { main: Limiter } },
      routing: {
        roles: {
          Limiter: {
            components: { main: { partitions: 2, partitioned: true } },
            handlers: { ask: { component: "main", key: (m: { id: string }) => m.id, by: "m.id" } },
            timers: {},
          },
        },
      },
    };
    while (seen.size === 0) await runInMemory(limited, { rewritten, seconds: 0.05, warmUpSeconds: 0 });
    expect([...seen]).toEqual([7]);
  });
});
