/** Two-phase commit with clients that count only commits, because a collapsed system still aborts quickly. */
import { peer, self } from "riven";
import { system } from "riven/runtime";
import { Client, Coordinator } from "../../samples/twopc/protocol.ts";
import rewritten from "../../samples/twopc/rewritten/index.ts";
import twopc from "../../samples/twopc/run.ts";

class Committer extends Client {
  private readonly self = self();
  private readonly coordinator = peer(() => Coordinator);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    this.coordinator.begin({ id, work: {} });
    return id;
  }

  decided(m: { id: string; committed: boolean }): string | undefined {
    return m.committed ? m.id : undefined;
  }

  applied(): undefined {
    return undefined;
  }
}

export default system({ ...twopc, schema: rewritten.schema, clients: { driver: Committer } });
