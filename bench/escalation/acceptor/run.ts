import { peer } from "riven";
import { instances, system } from "riven/runtime";
import { Acceptor, Client } from "./protocol.ts";

/** One in this many commands escalates, or borrows all slots. Zero means none. capacity.ts sets these. */
const [escalating = 0, scanning = 0, slots = 1000] = (process.env["ESCALATION_MIX"] ?? "0").split(" ").map(Number);
let issued = 0;

class Proposer extends Client {
  private readonly acceptor = peer(() => Acceptor);

  request(): Promise<number> {
    if (++issued % scanning === 0) return this.acceptor.highest();
    return this.acceptor.accept({ slot: issued % slots, value: "sixteen bytes...", raises: issued % escalating === 0 });
  }
}

export default system({
  name: "escalation",
  roles: [instances(Acceptor, ["acceptor"])],
  clients: { driver: Proposer },
});
