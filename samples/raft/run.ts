/** Three Raft servers, and clients that read and write a few keys through any of them. */
import { peers, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Server } from "./protocol.ts";

class User extends Client {
  private readonly self = self();
  private readonly servers = peers(() => Server);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    const server = this.servers.at(this.servers.ids[n % this.servers.size] ?? "");
    server.submit({ id, key: `key ${String(n % 4)}`, value: n % 3 === 2 ? null : id });
    return id;
  }

  done(m: { id: string }): string {
    return m.id;
  }
}

export default system({
  name: "raft",
  roles: [instances(Server, 3)],
  clients: { driver: User },
  simulation: { faults: true },
});
