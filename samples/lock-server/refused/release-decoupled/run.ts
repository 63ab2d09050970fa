/** One server, and clients that take a lock and release it. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, LockServer } from "./protocol.ts";

/** An operation acquires an uncontended lock and releases it. */
class Worker extends Client {
  private readonly self = self();
  private readonly server = peer(() => LockServer);

  request(n: number): string {
    const lock = `${this.self.id}:${String(n)}`;
    this.server.acquire({ lock });
    return lock;
  }

  granted(m: { lock: string }): undefined {
    this.server.release({ lock: m.lock });
    return undefined;
  }

  taken(m: { lock: string }): string {
    return m.lock;
  }

  released(m: { lock: string }): string {
    return m.lock;
  }
}

export default system({
  name: "release-decoupled",
  roles: [instances(LockServer, ["server"])],
  clients: { driver: Worker },
});
