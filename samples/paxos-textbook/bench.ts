/** The benchmark: clients append 16-byte values through a stable leader. */
import { peers, self } from "riven";
import { system } from "riven/runtime";
import { Client, Proposer } from "./protocol.ts";
import paxos from "./run.ts";

/** An operation ends only when its value is chosen. The first one of the first client elects the leader. */
class Appender extends Client {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);

  async request(n: number): Promise<void> {
    const leader = this.proposers.at("proposer-1");
    if (n === 0 && this.self.id === "client-1") await leader.lead();
    while ((await leader.propose({ value: "sixteen bytes..." })) === null) continue;
  }
}

export default system({ ...paxos, clients: { driver: Appender } });
