/** Clients append values through either of two proposers, so that leaders preempt each other. */
import { peers, self } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { Acceptor, Client, Learner, Proposer, type Value } from "./protocol.ts";

/** An operation proposes a value, after an election if need be, and then asks the learners for its slot. */
class Appender extends Client {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);
  private readonly learners = peers(() => Learner);
  private leader = 0;

  async request(n: number): Promise<void> {
    const slot = (await this.propose(n)) ?? (await this.failOver(n));
    if (slot !== null) await Promise.all([...this.learners].map((learner) => learner.read({ slot })));
  }

  private async failOver(n: number): Promise<number | null> {
    this.leader = Math.floor(Math.random() * this.proposers.size);
    return (await this.proposer().lead()) ? this.propose(n) : null;
  }

  private propose(n: number): Promise<number | null> {
    return this.proposer().propose({ value: `${this.self.id}/${String(n)}` });
  }

  private proposer() {
    return this.proposers.at(this.proposers.ids[this.leader] ?? "");
  }
}

/** Tests that the replies of proposers and learners never give one slot two values. */
function slotsAgree(history: readonly ExternalEvent[]): boolean {
  const log = new Map<unknown, unknown>();
  const agrees = (slot: unknown, value: unknown): boolean =>
    (log.has(slot) ? log : log.set(slot, value)).get(slot) === value;
  return history.every(({ message, node, request, payload }) => {
    const asked = history.find((event) => event.node.id === node.id && event.request === request)?.payload;
    const { value: result } = (payload ?? {}) as { value?: number | Value };
    if (message === "propose@reply" && typeof result === "number")
      return agrees(result, (asked as { value: string }).value);
    return message !== "read@reply" || result === undefined || agrees((asked as { slot: number }).slot, result);
  });
}

export default system({
  name: "paxos-textbook",
  roles: [instances(Proposer, 2), instances(Acceptor, 3), instances(Learner, 2)],
  clients: { driver: Appender },
  simulation: { operations: 8 },
  invariants: [{ name: "a slot has one value", holds: slotsAgree }],
});
