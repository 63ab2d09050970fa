import { peer } from "riven";
import { instances, system } from "riven/runtime";
import { Acceptor, Client } from "./protocol.ts";

const SLOTS = 1000;

/** Keeps its ballot, so that only its first message escalates. */
class Proposer extends Client {
  private readonly acceptor = peer(() => Acceptor);

  request(n: number): Promise<number> {
    return this.acceptor.accept({ slot: n % SLOTS, value: "sixteen bytes...", ballot: 1 });
  }
}

export default system({
  name: "ballots",
  roles: [instances(Acceptor, ["acceptor"])],
  clients: { driver: Proposer },
});
