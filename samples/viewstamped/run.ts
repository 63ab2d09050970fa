/** Five replicas, and clients that read and write 1,000 keys through the primary of the last view that they saw. */
import { peers } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Replica } from "./protocol.ts";

class Writer extends Client {
  private readonly replicas = peers(() => Replica);
  private view = 0;

  request(n: number): string {
    const key = `k${Math.floor(Math.random() * 1000)}`;
    const ids = [...this.replicas.ids].sort();
    this.replicas
      .at(ids[this.view % ids.length] ?? "")
      .request({ request: n + 1, op: n % 2 ? { type: "get", key } : { type: "put", key, value: `v${n}` } });
    return String(n + 1);
  }

  reply(m: { view: number; request: number; result: string | null }): string {
    this.view = m.view;
    return String(m.request);
  }
}

export default system({ name: "viewstamped", roles: [instances(Replica, 5)], clients: { driver: Writer } });
