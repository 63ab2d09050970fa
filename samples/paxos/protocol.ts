/**
 * Multi-Paxos: a map replicated by a log of commands. Clients send commands to the leading proposer, which has a
 * majority of acceptors accept each one for a slot. Replicas execute the chosen commands in slot order and reply. Any
 * minority of acceptors or replicas and all but one proposer may fail, and any node may restart.
 */
import {
  After,
  Durable,
  Every,
  Invariant,
  On,
  OnRecover,
  OnStart,
  peers,
  Role,
  self,
  timers,
  type Ref,
  type Snapshot,
} from "riven";
import { jitter } from "./jitter.ts";

export type Operation =
  | { readonly kind: "get"; readonly key: string; readonly value?: undefined }
  | { readonly kind: "put"; readonly key: string; readonly value: string }
  | { readonly kind: "append"; readonly key: string; readonly value: string };

/** A client's command. It may be proposed many times but is executed once. */
export interface Command {
  readonly client: string;
  /** The client's sequence number for the command. */
  readonly sequence: number;
  /** The client has received the replies to all sequence numbers below this one and will not retry them. */
  readonly answered: number;
  readonly operation: Operation;
}

/** The value of a slot: a command, a batch of commands in their order of execution, or null for a no-op. */
export type Value = Command | Command[] | null;

/** A value proposed for a slot in a ballot. */
export interface Proposal {
  readonly slot: number;
  readonly ballot: number;
  readonly value: Value;
}

/** A command that is next in the order of the log. It is a copy, so that execution does not read the log. */
interface Step {
  readonly slot: number;
  readonly client: string;
  readonly sequence: number;
  readonly answered: number;
  readonly kind: Operation["kind"];
  readonly key: string;
  /** Empty for `get`. */
  readonly value: string;
}

/** A replica's deduplication state for one client. */
export interface Session {
  /** The client has received the replies to all sequence numbers below this one. */
  answered: number;
  /** The replies to the client's later executed commands. */
  readonly replies: Map<number, string>;
}

/** The maximum number of proposals retransmitted at once, so that retries do not amplify an overload. */
const SENT_AGAIN = 100;
/** The maximum exponent in a campaign's timeout, which is `patience * 2 ** attempts`. */
const LONGEST_CAMPAIGN = 4;
/** How long votes are stored, in milliseconds. An incomplete proposal is retransmitted by then. */
const VOTES_KEPT = 2000;
/** The maximum key and value lengths in UTF-16 code units. An oversized command would block its slot. */
const LONGEST_KEY = 1024;
const LONGEST_VALUE = 65_536;

@Role({ external: true })
export abstract class Client {
  /** `value` is the key's value after the command was executed. */
  abstract replied(m: { sequence: number; value: string }): void;
  /** This proposer is not the leader. `leader` is its best guess. */
  abstract redirected(m: { sequence: number; leader?: string | undefined }): void;
  /** The command is invalid: its key or value is too long, or its sequence number is not an integer. */
  abstract refused(m: { sequence: number }): void;
}

@Role()
export class Proposer {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);
  private readonly acceptors = peers(() => Acceptor);
  private readonly replicas = peers(() => Replica);
  private readonly clients = peers(() => Client);
  private readonly timers = timers<"election" | "votes">();

  /** This proposer's last ballot. It is durable so that no ballot is reused. */
  @Durable() private used = 0;
  /**
   * The current ballot. A crash resets it to 0, so in-flight replies to an earlier incarnation cannot elect this one. A
   * ballot belongs to the proposer whose index is the ballot modulo the number of proposers.
   */
  private ballot = 0;
  /** The highest ballot received from other nodes. A proposer whose own ballot is lower does not lead. */
  private highest = 0;
  /** True once a majority has promised this ballot. */
  private elected = false;
  /** True if a leader or candidate has been active since the election timer was set. */
  private heard = false;
  /** The commands received during an election, by client. They are redirected when it ends. */
  private readonly waiting = new Map<string, Set<number>>();
  /** The number of times the election timer has been set. */
  private draws = 0;
  /** The number of campaigns since a leader was last active, including the current one. */
  private campaigned = 0;

  /** The acceptors that have promised this ballot. */
  private readonly promised = new Set<string>();
  /** For each slot, the highest accepted ballot reported in phase 1. */
  private readonly recovered = new Map<number, number>();
  /** All lower slots are chosen and saved by a majority of replicas, so they can be discarded. */
  private settled = 0;
  /** The first unused slot in this ballot. */
  private next = 0;
  /** With batching, the commands that have arrived since the last `flush`. */
  private pending: { readonly client: string; readonly request: Omit<Command, "client"> }[] = [];
  /** The unsettled proposals of this ballot. */
  private readonly proposals = new Map<number, Value>();
  /** Proposals in lower slots are old enough to retransmit. */
  private overdue = 0;
  /** For each replica, the slot below which it has executed the log and saved the result. */
  private readonly saved = new Map<string, number>();

  /** The acceptors that have accepted each proposal, by slot and ballot. */
  private readonly votes = new Map<string, Set<string>>();

  /**
   * @param patience The election timeout in milliseconds, before jitter is added. It must exceed the time that a leader
   *   may need to process the messages it has already read.
   * @param batch The maximum number of commands in one slot.
   */
  constructor(
    private readonly patience: number,
    private readonly batch = 1,
  ) {}

  @OnStart() begin(): void {
    if (this.proposers.ids[0] === this.self.id) this.campaign();
    this.awaitLeader();
  }

  @OnRecover() resume(): void {
    this.awaitLeader();
  }

  @On() request(m: Omit<Command, "client">, from: Ref<Client>): void {
    if (!Number.isSafeInteger(m.sequence) || !fits(m.operation)) {
      from.refused({ sequence: m.sequence });
      return;
    }
    if (!this.leads) {
      if (this.campaigns) this.waiting.set(from.id, (this.waiting.get(from.id) ?? new Set<number>()).add(m.sequence));
      else from.redirected({ sequence: m.sequence, leader: this.leader });
      return;
    }
    if (this.batch > 1) {
      // `flush` queues behind the requests that have already arrived, so batches grow with the load and need no timer.
      if (this.pending.length === 0) this.proposers.at(this.self.id).flush();
      this.pending.push({ client: from.id, request: m });
      return;
    }
    const slot = this.next;
    this.next += 1;
    const value = { ...m, client: from.id };
    const proposal = { slot, ballot: this.ballot, value };
    for (const acceptor of this.acceptors) acceptor.p2a(proposal);
    this.proposals.set(slot, value);
  }

  /** Proposes the pending commands. If the leadership has ended meanwhile, their clients retry them. */
  @On() flush(): void {
    const commands = this.pending.map(({ client, request: { sequence, answered, operation } }): Command => {
      return { client, sequence, answered, operation };
    });
    this.pending = [];
    if (!this.leads) return;
    for (let start = 0; start < commands.length; start += this.batch) {
      const slot = this.next;
      this.next += 1;
      const value = commands.slice(start, start + this.batch);
      const proposal = { slot, ballot: this.ballot, value };
      for (const acceptor of this.acceptors) acceptor.p2a(proposal);
      this.proposals.set(slot, value);
    }
  }

  @On() p1b(m: { ballot: number; settled: number; log: readonly Proposal[] }, from: Ref<Acceptor>): void {
    if (m.ballot !== this.ballot) return;
    this.promised.add(from.id);
    if (this.elected) return;
    this.settle(m.settled);
    for (const { slot, ballot, value } of m.log) {
      if (slot < this.settled || ballot <= (this.recovered.get(slot) ?? 0)) continue;
      this.recovered.set(slot, ballot);
      this.proposals.set(slot, value);
    }
    if (this.promised.size < majority(this.acceptors.size)) return;
    this.elected = true;
    this.campaigned = 0;
    this.next = this.settled;
    for (const slot of this.recovered.keys()) this.next = Math.max(this.next, slot + 1);
    for (let slot = this.settled; slot < this.next; slot++) {
      if (!this.proposals.has(slot)) this.proposals.set(slot, null);
      const value = this.proposals.get(slot) ?? null;
      const proposal = { slot, ballot: this.ballot, value };
      for (const acceptor of this.acceptors) acceptor.p2a(proposal);
    }
    this.beat();
    this.redirectWaiting();
  }

  /** Counts a vote. `promised` is higher than the ballot after a preemption, and lower if phase 1 was missed. */
  @On() p2b(m: Proposal & { promised: number }, from: Ref<Acceptor>): void {
    if (m.promised > this.highest) this.highest = m.promised;
    if (m.promised !== m.ballot) return;
    const proposal = `${m.slot}/${m.ballot}`;
    const voters = this.votes.get(proposal) ?? new Set<string>();
    if (voters.size === 0) this.timers.votes.set(VOTES_KEPT, proposal);
    this.votes.set(proposal, voters.add(from.id));
    // The entry outlives the decision, because a later vote would create it again.
    if (voters.size === this.acceptors.size) {
      this.votes.delete(proposal);
      this.timers.votes.clear(proposal);
    }
    if (voters.size !== majority(this.acceptors.size)) return;
    for (const replica of this.replicas) replica.commit({ slot: m.slot, value: m.value });
  }

  @After("votes") votesOverdue(proposal: string): void {
    this.votes.delete(proposal);
  }

  /** An acceptor has promised a higher ballot. */
  @On() preempted(m: { ballot: number }): void {
    this.hear(m.ballot);
  }

  @On() heartbeat(m: { ballot: number }): void {
    this.hear(m.ballot);
  }

  @On() savedBelow(m: { slot: number }, from: Ref<Replica>): void {
    this.saved.set(from.id, Math.max(m.slot, this.saved.get(from.id) ?? 0));
    const furthestFirst = [...this.saved.values()].sort((a, b) => b - a);
    this.settle(furthestFirst[majority(this.replicas.size) - 1] ?? 0);
  }

  @After("election") electionDue(): void {
    if (!this.leads && !this.heard) this.campaign();
    this.heard = false;
    this.awaitLeader();
  }

  /** Sends the leader's heartbeat, and repeats a `flush` that may have been lost. */
  @Every(100) beat(): void {
    if (this.pending.length > 0) this.proposers.at(this.self.id).flush();
    if (!this.leads) return;
    for (const proposer of this.proposers.others) proposer.heartbeat({ ballot: this.ballot });
  }

  /**
   * Retransmits old unsettled proposals and lets acceptors truncate settled ones. Also repeats phase 1 for acceptors
   * that have not promised. The period is long because such an acceptor may still be sending a large log.
   */
  @Every(1000) upkeep(): void {
    if (!this.leads) return;
    for (const acceptor of this.acceptors) {
      if (!this.promised.has(acceptor.id)) acceptor.p1a({ ballot: this.ballot });
    }
    const due = Math.min(this.overdue, this.settled + SENT_AGAIN);
    for (let slot = this.settled; slot < due; slot++) {
      const value = this.proposals.get(slot);
      if (value === undefined) continue;
      const proposal = { slot, ballot: this.ballot, value };
      for (const acceptor of this.acceptors) acceptor.p2a(proposal);
    }
    this.overdue = this.next;
    for (const acceptor of this.acceptors) acceptor.truncate({ slot: this.settled });
  }

  private get leads(): boolean {
    return this.elected && this.highest <= this.ballot;
  }

  private get campaigns(): boolean {
    return !this.elected && this.highest < this.ballot;
  }

  /** The owner of the highest known ballot, if any. */
  private get leader(): string | undefined {
    const highest = Math.max(this.highest, this.ballot);
    return highest === 0 ? undefined : this.proposers.ids[highest % this.proposers.size];
  }

  /** Sets the election timer. The timeout doubles with each campaign, because phase 1 may transfer a long log. */
  private awaitLeader(): void {
    this.draws += 1;
    const patience = this.patience * 2 ** Math.min(this.campaigned, LONGEST_CAMPAIGN);
    this.timers.election.set(patience + jitter(`${this.self.id}/${this.used}/${this.draws}`, this.patience));
  }

  /** Starts phase 1 with a ballot above every known one. */
  private campaign(): void {
    const { ids, size } = this.proposers;
    const round = Math.floor(Math.max(this.highest, this.used) / size) + 1;
    this.used = round * size + ids.indexOf(this.self.id);
    this.campaigned += 1;
    this.ballot = this.used;
    this.elected = false;
    this.promised.clear();
    this.recovered.clear();
    this.proposals.clear();
    this.overdue = 0;
    for (const acceptor of this.acceptors) acceptor.p1a({ ballot: this.ballot });
  }

  /** Records another leader's activity. A lower ballot is about to be preempted, so it does not delay elections. */
  private hear(ballot: number): void {
    if (ballot < Math.max(this.highest, this.ballot)) return;
    if (ballot > this.highest) this.highest = ballot;
    this.heard = true;
    this.campaigned = 0;
    if (!this.campaigns) this.redirectWaiting();
  }

  private redirectWaiting(): void {
    for (const [client, sequences] of this.waiting) {
      for (const sequence of sequences) this.clients.at(client).redirected({ sequence, leader: this.leader });
    }
    this.waiting.clear();
  }

  private settle(slot: number): void {
    for (; this.settled < slot; this.settled++) this.proposals.delete(this.settled);
  }
}

@Role()
export class Acceptor {
  /** The acceptor rejects lower ballots. */
  @Durable() private promised = 0;
  /** All lower slots are chosen and saved by a majority of replicas. */
  @Durable() private settled = 0;
  /** The last accepted value and its ballot, by slot. */
  @Durable() private readonly log = new Map<number, Omit<Proposal, "slot">>();

  @On() p1a(m: { ballot: number }, from: Ref<Proposer>): void {
    if (m.ballot < this.promised) {
      from.preempted({ ballot: this.promised });
      return;
    }
    this.promised = m.ballot;
    const log = [...this.log].map(([slot, accepted]) => ({ slot, ...accepted }));
    from.p1b({ ballot: m.ballot, settled: this.settled, log });
  }

  /** Accepts only the promised ballot. An acceptor that missed phase 1 abstains until the leader repeats it. */
  @On() p2a(m: Proposal, from: Ref<Proposer>): void {
    if (m.slot < this.settled) return;
    if (m.ballot === this.promised) this.log.set(m.slot, { ballot: m.ballot, value: m.value });
    from.p2b({ ...m, promised: this.promised });
  }

  @On() truncate(m: { slot: number }): void {
    if (m.slot <= this.settled) return;
    this.settled = m.slot;
    for (const slot of this.log.keys()) {
      if (slot < m.slot) this.log.delete(slot);
    }
  }

  /** Each slot has one value per ballot, and no acceptor has accepted a ballot above its promise. */
  @Invariant() static oneValuePerBallot(nodes: Snapshot): boolean {
    const values = new Map<string, string>();
    return nodes.all(Acceptor).every(({ log, promised }) =>
      [...log].every(([slot, { ballot, value }]) => {
        const text = JSON.stringify(value);
        const known = values.get(`${slot}/${ballot}`) ?? text;
        values.set(`${slot}/${ballot}`, known);
        return known === text && ballot <= promised;
      }),
    );
  }
}

/**
 * A replica orders the chosen values, and then executes them. The two halves share no field: ordering calls execution,
 * and execution reports its snapshots in a message to the replica itself.
 */
@Role()
export class Replica {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);
  private readonly replicas = peers(() => Replica);
  private readonly clients = peers(() => Client);

  /** Chosen values that are unsaved or were saved recently. */
  private readonly log = new Map<number, Value>();
  /** The first slot that has not been passed to execution. */
  private next = 0;
  /** The value of `next` at the last report. */
  private reported = 0;
  /** The log has no lower slot. */
  private oldest = 0;

  /** The first unexecuted slot. After a restart or an installed snapshot, it is briefly ahead of `next`. */
  private executed = 0;
  /** The first slot that the snapshot does not cover. Acceptors retain a slot until a majority has saved it. */
  @Durable() private saved = 0;
  /** The snapshot of the state machine and the client sessions. */
  @Durable() private readonly store = new Map<string, string>();
  @Durable() private readonly sessions = new Map<string, Session>();
  /** The entries of both that have changed since the snapshot. */
  private readonly written = new Map<string, string>();
  private readonly active = new Map<string, Session>();

  /** @param retained The number of saved commands that a replica retains for lagging peers. */
  constructor(private readonly retained: number) {}

  @On() commit(m: { slot: number; value: Value }): void {
    if (m.slot < this.next) return;
    this.log.set(m.slot, m.value);
    if (m.slot > this.next) return;
    const steps = this.takeReady();
    this.executeAll(steps, this.next);
  }

  /** The replica's own snapshot covers all lower slots, so ordering skips them and trims the log. */
  @On() covered(m: { slot: number }): void {
    if (m.slot - this.retained > this.oldest) {
      this.oldest = m.slot - this.retained;
      for (const slot of this.log.keys()) {
        if (slot < this.oldest) this.log.delete(slot);
      }
    }
    if (m.slot <= this.next) return;
    this.next = m.slot;
    const steps = this.takeReady();
    this.executeAll(steps, this.next);
  }

  /** Asks the peers for missing commands after a stall. A replica that is merely slow does not, as that would add load. */
  @Every(200) catchUp(): void {
    const waits = this.reported === this.next;
    this.reported = this.next;
    if (!waits) return;
    for (const replica of this.replicas.others) replica.reportedBelow({ slot: this.next });
  }

  @On() reportedBelow(m: { slot: number }, from: Ref<Replica>): void {
    if (m.slot >= this.reported) return;
    let start = this.next;
    while (start > m.slot && this.log.has(start - 1)) start -= 1;
    for (let slot = start; slot < this.next; slot++) from.commit({ slot, value: this.log.get(slot) ?? null });
    if (start > m.slot) from.install({ next: this.saved, store: this.store, sessions: this.sessions });
  }

  /** Returns the commands from `next` up to the first gap, and moves `next` past them. */
  private takeReady(): readonly Step[] {
    const steps: Step[] = [];
    for (let value = this.log.get(this.next); value !== undefined; value = this.log.get(this.next)) {
      const slot = this.next;
      if (Array.isArray(value)) for (const command of value) steps.push(stepOf(slot, command));
      else if (value !== null) steps.push(stepOf(slot, value));
      this.next += 1;
    }
    return steps;
  }

  @OnRecover() resume(): void {
    this.executed = this.saved;
    this.replicas.at(this.self.id).covered({ slot: this.saved });
  }

  @Every(1000) save(): void {
    if (this.saved === this.executed) return;
    for (const [key, value] of this.written) this.store.set(key, value);
    for (const [client, session] of this.active) this.sessions.set(client, copyOf(session));
    this.written.clear();
    this.active.clear();
    this.saved = this.executed;
  }

  /** Reports the saved slot, so proposers can discard what a majority has saved. */
  @Every(200) report(): void {
    for (const proposer of this.proposers) proposer.savedBelow({ slot: this.saved });
    this.replicas.at(this.self.id).covered({ slot: this.saved });
  }

  /** Installs another replica's snapshot in place of the commands that it covers. */
  @On() install(m: {
    next: number;
    store: ReadonlyMap<string, string>;
    sessions: ReadonlyMap<string, Readonly<Session>>;
  }): void {
    if (m.next <= this.executed) return;
    this.executed = m.next;
    this.saved = m.next;
    this.written.clear();
    this.store.clear();
    for (const [key, value] of m.store) this.store.set(key, value);
    this.active.clear();
    this.sessions.clear();
    for (const [client, session] of m.sessions) this.sessions.set(client, copyOf(session));
    this.replicas.at(this.self.id).covered({ slot: m.next });
  }

  /** Executes the remaining commands below the slot `end`, except those that the snapshot covers. */
  private executeAll(steps: readonly Step[], end: number): void {
    const start = this.executed;
    for (const step of steps) {
      if (step.slot >= start) this.execute(step);
    }
    if (end > start) this.executed = end;
  }

  /**
   * Executes a command once. Replicas take turns to reply, by slot. Every replica replies to a duplicate, because the
   * replica responsible for the first reply may have failed.
   */
  private execute(step: Step): void {
    const { slot, client, sequence, answered } = step;
    const session = this.active.get(client) ?? this.activate(client);
    if (sequence < session.answered) return;
    const before = session.replies.get(sequence);
    const value = before ?? this.apply(step);
    session.replies.set(sequence, value);
    if (answered > session.answered) this.forget(session, Math.ceil(answered));
    const isMine = this.replicas.ids[slot % this.replicas.size] === this.self.id;
    if (isMine || before !== undefined) this.clients.at(client).replied({ sequence, value });
  }

  /** Forgets the replies below `answered`. The client chooses that number, so the work depends only on the stored replies. */
  private forget(session: Session, answered: number): void {
    const gap = answered - session.answered;
    if (gap <= session.replies.size) {
      for (let offset = 0; offset < gap; offset++) session.replies.delete(session.answered + offset);
    } else {
      for (const sequence of session.replies.keys()) {
        if (sequence < answered) session.replies.delete(sequence);
      }
    }
    session.answered = answered;
  }

  private activate(client: string): Session {
    const session = copyOf(this.sessions.get(client) ?? NO_SESSION);
    this.active.set(client, session);
    return session;
  }

  /** Returns the key's new value, or an empty string. An append that exceeds the length limit has no effect. */
  private apply({ kind, key, value }: Step): string {
    if (kind === "get") return this.read(key);
    const after = kind === "put" ? value : this.read(key) + value;
    if (after.length > LONGEST_VALUE) return this.read(key);
    this.written.set(key, after);
    return after;
  }

  private read(key: string): string {
    return this.written.get(key) ?? this.store.get(key) ?? "";
  }

  /** Replicas agree on the value of each slot. */
  @Invariant() static oneValuePerSlot(nodes: Snapshot): boolean {
    const chosen = new Map<number, string>();
    return nodes.all(Replica).every(({ log }) =>
      [...log].every(([slot, value]) => {
        const text = JSON.stringify(value);
        const known = chosen.get(slot) ?? text;
        chosen.set(slot, known);
        return known === text;
      }),
    );
  }

  /** Replicas that have executed the same number of slots have the same state, even after a crash. */
  @Invariant() static equalLogsMakeEqualStates(nodes: Snapshot): boolean {
    const states = new Map<number, string>();
    return nodes.all(Replica).every(({ executed, saved, store, written, sessions, active }) => {
      const replies = [...new Map([...sessions, ...active])].map(([client, session]) => [
        client,
        session.answered,
        ...session.replies,
      ]);
      const text = JSON.stringify([[...new Map([...store, ...written])].sort(), replies.sort()]);
      const slots = Math.max(executed, saved);
      const known = states.get(slots) ?? text;
      states.set(slots, known);
      return known === text;
    });
  }
}

const NO_SESSION: Session = { answered: 0, replies: new Map() };

function stepOf(slot: number, { client, sequence, answered, operation }: Command): Step {
  const { kind, key, value } = operation;
  return { slot, client, sequence, answered, kind, key, value: value ?? "" };
}

function copyOf({ answered, replies }: Readonly<Session>): Session {
  return { answered, replies: new Map(replies) };
}

function fits(operation: Operation): boolean {
  return operation.key.length <= LONGEST_KEY && (operation.kind === "get" || operation.value.length <= LONGEST_VALUE);
}

function majority(size: number): number {
  return Math.floor(size / 2) + 1;
}
