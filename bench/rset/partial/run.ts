/** The replicated set with rounds: one leader, three replicas, and clients. */
import { peer, peers, self } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { answeredOnce, insertedIsFound } from "../invariants.ts";
import { numberIn, type Receipt } from "../receipts.ts";
import { CLIENT_CIPHER, elementOf, looksFor, SERVER_CIPHER } from "../workload.ts";
import { Client, Leader, Replica } from "./protocol.ts";

/** An operation inserts an element and waits for all replicas, or looks up an inserted element. */
class Inserter extends Client {
  private readonly self = self();
  private readonly leader = peer(() => Leader);
  private readonly replicas = peers(() => Replica);
  private last: string | undefined;

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    if (this.last !== undefined && looksFor(n)) {
      this.replicas.at(this.replicas.ids[n % this.replicas.size] ?? "").find({ id, element: this.last });
    } else {
      this.leader.insert({ id, element: elementOf(id) });
    }
    return id;
  }

  inserted(m: { id: string }): string {
    this.last = elementOf(m.id);
    return m.id;
  }

  found(m: { id: string }): string {
    return m.id;
  }
}

interface Answer extends Receipt {
  readonly id: string;
  readonly receipts?: readonly Receipt[];
}

/** Tests that a replica never reports a lower round than one that a client saw before the request. */
function roundsNeverFall(history: readonly ExternalEvent[]): boolean {
  const rounds = new Map<string, number>();
  const least = new Map<string, ReadonlyMap<string, number>>();
  return history.every(({ kind, payload }) => {
    const { id, receipts, ...receipt } = payload as Answer;
    if (kind === "sent") {
      least.set(id, new Map(rounds));
      return true;
    }
    return (receipts ?? [receipt]).every((one) => {
      const round = numberIn(CLIENT_CIPHER, id, one);
      rounds.set(one.replica, Math.max(round, rounds.get(one.replica) ?? 0));
      return round >= (least.get(id)?.get(one.replica) ?? 0);
    });
  });
}

export default system({
  name: "rset",
  roles: [instances(Leader, ["leader"]), instances(Replica, 3, SERVER_CIPHER)],
  clients: { driver: Inserter },
  invariants: [
    answeredOnce,
    insertedIsFound(elementOf),
    { name: "a replica's round never decreases", holds: roundsNeverFall },
  ],
});
