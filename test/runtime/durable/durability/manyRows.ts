/** Writes 250,000 rows the given number of times, and prints how many are stored. */
import { Ask, Durable, Role } from "riven";
import { instances, start, system } from "riven/runtime";

@Role({ external: true })
class Client {
  request(): undefined {
    return undefined;
  }
}

@Role()
class Store {
  @Durable() private readonly rows = new Map<number, { owner: string; version: number; tags: string[] }>();

  @Ask() put(m: { from: number; count: number }): number {
    for (let n = 0; n < m.count; n++) this.rows.set(m.from + n, { owner: "someone", version: 1, tags: ["new"] });
    return this.rows.size;
  }
}

const [, , data, passes] = process.argv;
const running = await start({
  system: system({ name: "rows", roles: [instances(Store, ["a"])], clients: { driver: Client } }),
  data,
});
const store = running.connect(Client).at(Store, "a", { deadline: 60_000 });
for (let n = 0; n < 250 * Number(passes); n++) await store.put({ from: 1000 * (n % 250), count: 1000 });
console.log(String(await store.put({ from: 0, count: 0 })));
await running.stop();
