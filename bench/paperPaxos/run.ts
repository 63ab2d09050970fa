/** The paper's configuration: two proposers, three acceptors, three replicas, and commands of 16 bytes. */
import { peers } from "riven";
import { instances, system } from "riven/runtime";
import { Acceptor, Client, Proposer, Replica } from "./protocol.ts";

class Writer extends Client {
  private readonly proposers = peers(() => Proposer);

  request(n: number): string {
    this.proposers.at("proposer-1").request({ sequence: n, data: "sixteen bytes..." });
    return String(n);
  }

  replied(m: { sequence: number }): string {
    return String(m.sequence);
  }
}

export default system({
  name: "paper-paxos",
  roles: [instances(Proposer, 2), instances(Acceptor, 3), instances(Replica, 3)],
  clients: { driver: Writer },
});
