import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Durable, journal, On, peer, Role, type Ref } from "riven";
import { instances, system, type SystemDefinition } from "riven/runtime";
import { runInMemory } from "../../../../../tools/cluster/load/runInMemory.ts";
import { readJournal } from "../../../../../runtime/parts/durable/durability/readJournal.ts";

@Role({ external: true })
abstract class Client {
  abstract done(m: { id: string }): void;
}

function systemOf(hasJournal: boolean): SystemDefinition {
  @Role()
  class Store {
    @Durable() private count = 0;
    private readonly audit = hasJournal ? journal<{ id: string }>() : undefined;

    @On() add(m: { id: string }, from: Ref<Client>): void {
      this.count++;
      this.audit?.append(m);
      from.done(m);
    }
  }
  class Driver extends Client {
    private readonly store = peer(() => Store);

    request(n: number): string {
      if (n < 3) this.store.add({ id: String(n) });
      return String(n);
    }

    done(): undefined {
      return undefined;
    }
  }
  return system({ name: "audit", roles: [instances(Store, ["store"])], clients: { driver: Driver } });
}

it("keeps a journal's records after the journal has left the component, however often it restarts", async () => {
  const data = mkdtempSync(join(tmpdir(), "riven-journal-"));
  const run = (hasJournal: boolean): Promise<unknown> =>
    runInMemory(systemOf(hasJournal), { data, clients: 1, inflight: 3, warmUpSeconds: 0, seconds: 0.05 });
  const records = (): readonly unknown[] =>
    readJournal(data, { role: "Store", id: "store", component: "main", partition: 0 }, "audit");
  try {
    for (const hasJournal of [true, false, false]) {
      await run(hasJournal);
      expect(records()).toEqual([{ id: "0" }, { id: "1" }, { id: "2" }]);
    }
  } finally {
    rmSync(data, { recursive: true });
  }
});
