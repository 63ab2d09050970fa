/**
 * Two-phase commit with presumed abort, for participants that only log. A transaction commits when every participant
 * votes yes. The commit record is durable before the outcome is sent. The coordinator does not record aborts: a
 * transaction without a commit record has aborted. Participants have no locks and no table of prepared transactions, so
 * the coordinator retransmits a commit until all have acknowledged it.
 */
import {
  After,
  Durable,
  Invariant,
  journal,
  On,
  OnRecover,
  peers,
  Role,
  self,
  timers,
  type Ref,
  type Snapshot,
} from "riven";

export interface Transaction {
  readonly id: string;
  /** The work for each participant, by participant id. */
  readonly work: { readonly [participant: string]: Uint8Array };
}

export interface LogRecord {
  readonly id: string;
  readonly state: "prepared" | "committed" | "aborted";
  readonly work?: Uint8Array | undefined;
}

/** The timeout from the first vote to the last, in milliseconds. */
const VOTES_DUE = 2000;
/** The timeout for a commit's acknowledgements. It doubles with each retransmission, up to a maximum. */
const ACKS_DUE = 1000;
const ACKS_DUE_AT_MOST = 32_000;

/** A participant's capacity, in bytes. */
const ROOM = 1024;

@Role({ external: true })
export abstract class Client {
  abstract decided(m: { id: string; committed: boolean }): void;
  /** A participant has logged the decision. */
  abstract applied(m: { id: string; participant: string; committed: boolean }): void;
}

@Role()
export class Coordinator {
  private readonly self = self();
  private readonly coordinators = peers(() => Coordinator);
  private readonly participants = peers(() => Participant);
  private readonly clients = peers(() => Client);
  private readonly timers = timers<"votes" | "acks">();

  /** The transactions in the voting phase. A crash discards them, which aborts them. */
  private readonly ballots = new Map<string, { client: string; voters: Set<string>; aborted: boolean }>();
  /** The commit records: the client of each committed transaction that has not ended. */
  @Durable() private readonly committed = new Map<string, string>();
  /** The current timeout of each retransmitted commit. Backoff keeps retries from amplifying an overload. */
  private readonly patience = new Map<string, number>();
  /** The participants that have acknowledged each commit. */
  private readonly acks = new Map<string, Set<string>>();
  /** The end records. */
  private readonly ends = journal<{ id: string }>();

  @On() begin(m: Transaction, from: Ref<Client>): void {
    for (const participant of this.participants) {
      participant.prepare({ ...m, client: from.id });
    }
  }

  @On() voted(m: { id: string; client: string; yes: boolean }, from: Ref<Participant>): void {
    const ballot = this.ballots.get(m.id) ?? { client: m.client, voters: new Set<string>(), aborted: false };
    this.ballots.set(m.id, ballot);
    if (ballot.voters.size === 0) this.timers.votes.set(VOTES_DUE, m.id);
    ballot.voters.add(from.id);
    if (!m.yes && !ballot.aborted) {
      ballot.aborted = true;
      this.abort(m.id, m.client);
    }
    if (ballot.voters.size < this.participants.size) return;
    this.ballots.delete(m.id);
    this.timers.votes.clear(m.id);
    if (ballot.aborted) return;
    this.committed.set(m.id, m.client);
    this.commit(m.id, m.client);
  }

  @After("votes") votesOverdue(id: string): void {
    const ballot = this.ballots.get(id);
    if (ballot === undefined) return;
    this.ballots.delete(id);
    if (!ballot.aborted) this.abort(id, ballot.client);
  }

  @After("acks") acksOverdue(id: string): void {
    const client = this.committed.get(id);
    if (client === undefined) return;
    this.patience.set(id, Math.min(2 * (this.patience.get(id) ?? ACKS_DUE), ACKS_DUE_AT_MOST));
    this.commit(id, client);
  }

  @OnRecover() resume(): void {
    for (const [id, client] of this.committed) this.commit(id, client);
  }

  /** Removes the commit record lazily. Until then, the commit may be retransmitted. */
  @On() ended(m: { id: string }): void {
    this.committed.delete(m.id);
    this.patience.delete(m.id);
    this.timers.acks.clear(m.id);
  }

  @On() acked(m: { id: string; client: string }, from: Ref<Participant>): void {
    const acknowledged = this.acks.get(m.id) ?? new Set<string>();
    this.acks.set(m.id, acknowledged.add(from.id));
    if (acknowledged.size < this.participants.size) return;
    this.acks.delete(m.id);
    this.ends.append({ id: m.id });
    this.clients.at(m.client).decided({ id: m.id, committed: true });
    this.coordinators.at(this.self.id).ended({ id: m.id });
  }

  private commit(id: string, client: string): void {
    this.timers.acks.set(this.patience.get(id) ?? ACKS_DUE, id);
    for (const participant of this.participants) participant.commit({ id, client });
  }

  private abort(id: string, client: string): void {
    for (const participant of this.participants) participant.abort({ id, client });
    this.clients.at(client).decided({ id, committed: false });
  }

  /** A transaction has a commit record only if every participant voted yes. */
  @Invariant() static committedOnlyWithEveryVote(nodes: Snapshot): boolean {
    return nodes
      .all(Coordinator)
      .every(({ ballots, committed }) => [...committed.keys()].every((id) => !ballots.has(id)));
  }
}

@Role()
export class Participant {
  private readonly self = self();
  private readonly clients = peers(() => Client);
  private readonly log = journal<LogRecord>();

  @On() prepare(m: Transaction & { client: string }, from: Ref<Coordinator>): void {
    const work = m.work[this.self.id];
    const yes = work === undefined || work.byteLength <= ROOM;
    if (yes) this.log.append({ id: m.id, state: "prepared", work });
    from.voted({ id: m.id, client: m.client, yes });
  }

  @On() commit(m: { id: string; client: string }, from: Ref<Coordinator>): void {
    this.log.append({ id: m.id, state: "committed" });
    this.clients.at(m.client).applied({ id: m.id, participant: this.self.id, committed: true });
    from.acked({ id: m.id, client: m.client });
  }

  @On() abort(m: { id: string; client: string }): void {
    this.log.append({ id: m.id, state: "aborted" });
    this.clients.at(m.client).applied({ id: m.id, participant: this.self.id, committed: false });
  }
}
