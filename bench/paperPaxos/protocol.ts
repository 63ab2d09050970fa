/**
 * Multi-Paxos with the steady state of the benchmark in Chu et al. (SIGMOD 2024). It exists only for the comparison with that
 * paper, and is not fit for use. Unlike samples/paxos, it omits:
 *
 * - durability: all state is volatile, so no node may restart;
 * - leader changes: the first proposer campaigns once, and there are no heartbeats or timers;
 * - retransmission: the leader does not store its proposals, so a lost message blocks the log;
 * - truncation: the logs of the acceptors grow for ever;
 * - sessions: a command that a client repeats is executed again.
 */
import { On, OnStart, peers, Role, self, type Ref } from "riven";

export interface Command {
  readonly client: string;
  readonly sequence: number;
  readonly data: string;
}

/** A value proposed for a slot in a ballot. Null is a no-op. */
export interface Proposal {
  readonly slot: number;
  readonly ballot: number;
  readonly value: Command | null;
}

@Role({ external: true })
export abstract class Client {
  abstract replied(m: { sequence: number }): void;
}

@Role()
export class Proposer {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);
  private readonly acceptors = peers(() => Acceptor);
  private readonly replicas = peers(() => Replica);

  private ballot = 0;
  /** The highest ballot that an acceptor has reported. */
  private highest = 0;
  private elected = false;
  /** The first unused slot. */
  private next = 0;
  /** The acceptors that have promised the ballot, and the proposal with the highest ballot that they hold for each slot. */
  private readonly promised = new Set<string>();
  private readonly recovered = new Map<number, Proposal>();
  /** The acceptors that have accepted each slot. There is only one ballot, so the key needs none. */
  private readonly votes = new Map<number, Set<string>>();

  @OnStart() begin(): void {
    if (this.proposers.ids[0] !== this.self.id) return;
    this.ballot = this.proposers.size;
    for (const acceptor of this.acceptors) acceptor.p1a({ ballot: this.ballot });
  }

  @On() p1b(m: { ballot: number; log: readonly Proposal[] }, from: Ref<Acceptor>): void {
    if (m.ballot !== this.ballot || this.elected) return;
    this.promised.add(from.id);
    for (const entry of m.log) {
      if (entry.ballot > (this.recovered.get(entry.slot)?.ballot ?? 0)) this.recovered.set(entry.slot, entry);
    }
    if (this.promised.size < majority(this.acceptors.size)) return;
    this.elected = true;
    for (const slot of this.recovered.keys()) this.next = Math.max(this.next, slot + 1);
    for (let slot = 0; slot < this.next; slot++) {
      const proposal = { slot, ballot: this.ballot, value: this.recovered.get(slot)?.value ?? null };
      for (const acceptor of this.acceptors) acceptor.p2a(proposal);
    }
  }

  @On() request(m: { sequence: number; data: string }, from: Ref<Client>): void {
    if (!this.elected || this.highest > this.ballot) return;
    const value = { client: from.id, sequence: m.sequence, data: m.data };
    const proposal = { slot: this.next, ballot: this.ballot, value };
    this.next += 1;
    for (const acceptor of this.acceptors) acceptor.p2a(proposal);
  }

  @On() p2b(m: Proposal & { promised: number }, from: Ref<Acceptor>): void {
    if (m.promised > this.highest) this.highest = m.promised;
    if (m.promised !== m.ballot) return;
    const voters = this.votes.get(m.slot) ?? new Set<string>();
    this.votes.set(m.slot, voters.add(from.id));
    if (voters.size === this.acceptors.size) this.votes.delete(m.slot);
    if (voters.size !== majority(this.acceptors.size)) return;
    const chosen = { slot: m.slot, value: m.value };
    for (const replica of this.replicas) replica.commit(chosen);
  }
}

@Role()
export class Acceptor {
  private promised = 0;
  private readonly log = new Map<number, Omit<Proposal, "slot">>();

  @On() p1a(m: { ballot: number }, from: Ref<Proposer>): void {
    if (m.ballot < this.promised) return;
    this.promised = m.ballot;
    from.p1b({ ballot: m.ballot, log: [...this.log].map(([slot, accepted]) => ({ slot, ...accepted })) });
  }

  @On() p2a(m: Proposal, from: Ref<Proposer>): void {
    if (m.ballot === this.promised) this.log.set(m.slot, { ballot: m.ballot, value: m.value });
    from.p2b({ ...m, promised: this.promised });
  }
}

/** Executes the log in order. The state machine stores the latest data of each client, and the replicas take turns to reply. */
@Role()
export class Replica {
  private readonly self = self();
  private readonly replicas = peers(() => Replica);
  private readonly clients = peers(() => Client);

  /** The chosen values that wait for an earlier slot. */
  private readonly log = new Map<number, Command | null>();
  private readonly store = new Map<string, string>();
  private next = 0;

  @On() commit(m: { slot: number; value: Command | null }): void {
    if (m.slot < this.next) return;
    this.log.set(m.slot, m.value);
    for (let command = this.log.get(this.next); command !== undefined; command = this.log.get(this.next)) {
      this.log.delete(this.next);
      this.next += 1;
      if (command === null) continue;
      this.store.set(command.client, command.data);
      const isMine = this.replicas.ids[this.next % this.replicas.size] === this.self.id;
      if (isMine) this.clients.at(command.client).replied({ sequence: command.sequence });
    }
  }
}

function majority(size: number): number {
  return Math.floor(size / 2) + 1;
}
