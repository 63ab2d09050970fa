/** The set without replicas: one leader, and clients that occasionally raise its ballot. */
import { peer, self } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { seal } from "../cipher.ts";
import { answeredOnce, answersAreGenuine } from "../invariants.ts";
import { CLIENT_CIPHER, elementOf, SERVER_CIPHER } from "../workload.ts";
import { Client, Leader } from "./protocol.ts";

interface Message {
  readonly id: string;
  readonly ballot: number;
}

/** An operation inserts an element and waits for the reply. */
class Inserter extends Client {
  private readonly self = self();
  private readonly leader = peer(() => Leader);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    this.leader.insert({ id, ballot: ballotOf(n), sealed: seal(CLIENT_CIPHER, `request ${id}`, elementOf(id)) });
    return id;
  }

  inserted(m: { id: string }): string {
    return m.id;
  }
}

/** The ballot rises often at first, then at growing intervals. */
function ballotOf(n: number): number {
  return Math.floor(Math.log2(n + 1));
}

/** Tests that a reply's ballot is at least its request's, and at least that of any reply before the request. */
function neverFalls(history: readonly ExternalEvent[]): boolean {
  let highest = 0;
  const least = new Map<string, number>();
  return history.every(({ kind, payload }) => {
    const { id, ballot } = payload as Message;
    if (kind === "sent") {
      least.set(id, Math.max(highest, ballot));
      return true;
    }
    highest = Math.max(highest, ballot);
    return ballot >= (least.get(id) ?? 0);
  });
}

export default system({
  name: "rset",
  roles: [instances(Leader, ["leader"], SERVER_CIPHER)],
  clients: { driver: Inserter },
  invariants: [
    answeredOnce,
    answersAreGenuine(CLIENT_CIPHER, ({ id, ballot = -1 }) => `${elementOf(id)} ${String(ballot)}`),
    { name: "ballots never decrease", holds: neverFalls },
  ],
});
