/** The voting system: one leader, three participants, and clients that propose one ballot after another. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { decidedOnce, decidedOnlyIfProposed, decidedOnlyWithEveryVote } from "./invariants.ts";
import { Client, Leader, Participant } from "./protocol.ts";

/** An operation is a ballot. It completes when it is decided. */
class Proposer extends Client {
  private readonly self = self();
  private readonly leader = peer(() => Leader);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    this.leader.propose({ id, payload: new Uint8Array(16) });
    return id;
  }

  decided(m: { id: string }): string {
    return m.id;
  }
}

export default system({
  name: "voting",
  roles: [instances(Leader, ["leader"]), instances(Participant, 3)],
  clients: { driver: Proposer },
  invariants: [decidedOnce, decidedOnlyIfProposed, decidedOnlyWithEveryVote],
});
