/** The source of `run.ts` for the store in test/fixtures/optimizer. */

const KEYS = 10_000;

/** @param exponent The exponent of the keys' Zipf distribution. With 0, they are uniform. */
export function storeWorkload(exponent: number): string {
  return `import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Store } from "./protocol.ts";

let total = 0;
const below = Array.from({ length: ${String(KEYS)} }, (_, rank) => (total += (rank + 1) ** -${String(exponent)}));

function keyAt(fraction: number): string {
  let [low, high] = [0, below.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((below[middle] ?? 0) < fraction * total) low = middle + 1;
    else high = middle;
  }
  return "key " + String(low);
}

class Putter extends Client {
  private readonly self = self();
  private readonly store = peer(() => Store);
  private readonly waiting = new Map<string, string[]>();

  request(n: number): string {
    const key = keyAt((n * 0.6180339887 + Number(this.self.id.split("-")[1]) * 0.7548776662) % 1);
    this.waiting.set(key, [...(this.waiting.get(key) ?? []), String(n)]);
    this.store.put({ key, value: "sixteen bytes...", owner: this.self.id });
    return String(n);
  }

  stored(m: { key: string }): string | undefined {
    const [first, ...rest] = this.waiting.get(m.key) ?? [];
    if (rest.length === 0) this.waiting.delete(m.key);
    else this.waiting.set(m.key, rest);
    return first;
  }
}

export default system({ name: "store", roles: [instances(Store, 1)], clients: { driver: Putter } });
`;
}
