/** The key-value store benchmark: each client puts one value after another. */
import { peer, self } from "riven";
import { system } from "riven/runtime";
import { Client, Leader } from "./protocol.ts";
import asTested from "./run.ts";

class Putter extends Client {
  private readonly self = self();
  private readonly leader = peer(() => Leader);

  request(n: number): string {
    const value = `${this.self.id}:${String(n)}`;
    this.leader.put({ value });
    return value;
  }

  certified(m: { value: string }): string {
    return m.value;
  }

  disputed(m: { value: string }): string {
    return m.value;
  }

  inconsistent(): undefined {
    return undefined;
  }

  found(): undefined {
    return undefined;
  }
}

export default system({ ...asTested, clients: { driver: Putter } });
