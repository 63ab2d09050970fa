/**
 * Practical Byzantine Fault Tolerance (Castro and Liskov, 1999), with signatures: a map replicated on 3f + 1 replicas, of
 * which f may behave arbitrarily. A client sends its request to every replica, and believes f + 1 equal replies.
 *
 * A replica has two tasks. *Ordering* numbers requests, executes them and changes views. *Agreement* decides each slot by
 * the three phases. They have separate state, and tell each other of events by messages that the replica sends to itself.
 */
import {
  After,
  Durable,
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
import {
  carriedOver,
  checkpointText,
  digestOf,
  faults,
  firstFreeSlot,
  isAuthentic,
  isValidNewView,
  isValidViewChange,
  quorum,
  viewChangeText,
  voteText,
  WINDOW,
  type Certificate,
  type Checkpoint,
  type Proposal,
  type PublicKeys,
  type Request,
  type Signed,
  type ViewChange,
  type Vote,
} from "./messages.ts";
import { digest, sign, verify } from "./signatures.ts";

/** The maximum exponent in the timeout of a view change, which is `patience * 2 ** attempts`. */
const LONGEST_ATTEMPT = 6;

@Role({ external: true })
export abstract class Client {
  /** `before` is the key's value before the request was executed. */
  abstract replied(m: { sequence: number; replica: string; before: string }): void;
}

@Role()
export class Replica {
  private readonly self = self();
  private readonly replicas = peers(() => Replica);
  private readonly clients = peers(() => Client);
  private readonly timers = timers<"progress">();

  // Ordering

  /** True after a restart. */
  @Durable() private isRetired = false;
  private view = 0;
  /** False during a view change. */
  private isActive = true;
  /** The number of view changes since a request was last executed. */
  private attempts = 0;
  /** The next slot that this replica assigns as the primary. */
  private next = 0;
  /** The requests that have not been executed, by digest. */
  private readonly waiting = new Map<string, Request>();
  /** The latest view change of each replica. */
  private readonly changes = new Map<string, ViewChange>();
  /** The highest view for which this replica has seen a quorum of view changes. */
  private backed = 0;
  /** The decided requests that wait for an earlier slot. */
  private readonly decisions = new Map<number, Request | null>();
  /** The first unexecuted slot, and a digest of all requests before it. */
  private executed = 0;
  private history = "";
  private readonly store = new Map<string, string>();
  /** For each author, the first sequence number that has not been executed, and the later ones that have. */
  private readonly sessions = new Map<string, { below: number; readonly above: Set<number> }>();
  private stable: Checkpoint = { slot: 0, history: "", signers: [] };
  private readonly checkpoints = new Map<number, Map<string, Signed & { readonly history: string }>>();

  // Agreement

  /** The last view that the replica entered, and the first slot that the view did not carry over. */
  private entered = -1;
  private firstFree = 0;
  /** The replica votes in no lower view, and in no lower slot. */
  private lowestView = 0;
  private lowestSlot = 0;
  /** Pre-prepares that arrived before their view began. */
  private readonly early = new Map<number, Proposal & { readonly signature: Uint8Array }>();
  private readonly accepted = new Map<number, Proposal & { readonly digest: string }>();
  /** The latest vote of each replica, by slot. */
  private readonly prepares = new Map<number, Map<string, Vote>>();
  private readonly commits = new Map<number, Map<string, Vote>>();
  private readonly prepared = new Map<number, Omit<Certificate, "slot">>();
  /** The view in which each slot was last decided. */
  private readonly committed = new Map<number, number>();

  /**
   * @param patience The time in milliseconds for which a request may wait while none is executed.
   * @param interval The number of slots between two checkpoints.
   */
  constructor(
    private readonly secret: string,
    private readonly keys: PublicKeys,
    private readonly patience: number,
    private readonly interval: number,
  ) {}

  @OnStart() begin(): void {
    this.replicas.at(this.self.id).resume({ view: 0, firstFree: 0, proposals: [] });
  }

  /** A restarted replica has forgotten its proposals and votes. It enters no view again, so as not to contradict them. */
  @OnRecover() retire(): void {
    this.isRetired = true;
    this.isActive = false;
  }

  @On() request(m: Request, from: Ref<Client>): void {
    if (m.client !== from.id || this.isExecuted(m.author, m.sequence)) return;
    const id = digestOf(m);
    if (this.waiting.has(id) || !isAuthentic(m)) return;
    if (this.waiting.size === 0 && this.isActive) this.timers.progress.set(this.patience);
    this.waiting.set(id, m);
    this.propose(m);
  }

  @On() prePrepare(m: Proposal & { signature: Uint8Array }): void {
    if (m.view < this.lowestView || !this.isInWindow(m.slot)) return;
    const text = voteText("pre-prepare", m.view, m.slot, digestOf(m.request));
    if (!verify(this.keys[this.primaryOf(m.view)], text, m.signature)) return;
    if (m.request !== null && !isAuthentic(m.request)) return;
    if (m.view > this.entered) this.early.set(m.slot, m);
    else if (m.slot >= this.firstFree) this.accept(m.view, m.slot, m.request);
  }

  /** Accepts a proposal that a new view carries over. */
  @On() adopt(m: Proposal, from: Ref<Replica>): void {
    if (from.id === this.self.id && m.view >= this.lowestView && this.isInWindow(m.slot))
      this.accept(m.view, m.slot, m.request);
  }

  @On() prepare(m: Vote): void {
    if (m.view < this.lowestView || !this.isInWindow(m.slot)) return;
    if (!verify(this.keys[m.replica], voteText("prepare", m.view, m.slot, m.digest), m.signature)) return;
    const votes = this.prepares.get(m.slot) ?? new Map<string, Vote>();
    this.prepares.set(m.slot, votes);
    if ((votes.get(m.replica)?.view ?? -1) < m.view) votes.set(m.replica, m);
    this.advance(m.slot);
  }

  @On() commit(m: Vote): void {
    if (m.view < this.lowestView || !this.isInWindow(m.slot)) return;
    if (!verify(this.keys[m.replica], voteText("commit", m.view, m.slot, m.digest), m.signature)) return;
    const votes = this.commits.get(m.slot) ?? new Map<string, Vote>();
    this.commits.set(m.slot, votes);
    if ((votes.get(m.replica)?.view ?? -1) < m.view) votes.set(m.replica, m);
    this.advance(m.slot);
  }

  @On() decided(m: { slot: number; request: Request | null }, from: Ref<Replica>): void {
    if (from.id !== this.self.id || m.slot < this.executed) return;
    this.decisions.set(m.slot, m.request);
    for (
      let request = this.decisions.get(this.executed);
      request !== undefined;
      request = this.decisions.get(this.executed)
    ) {
      this.decisions.delete(this.executed);
      if (request !== null) this.execute(request);
      this.history = digest(this.history + digestOf(request));
      this.executed += 1;
      if (this.executed % this.interval === 0) this.announceCheckpoint();
    }
  }

  @On() checkpoint(m: Signed & { slot: number; history: string }): void {
    if (m.slot <= this.stable.slot || m.slot > this.stable.slot + WINDOW || m.slot % this.interval !== 0) return;
    if (!verify(this.keys[m.replica], checkpointText(m.slot, m.history), m.signature)) return;
    const votes = this.checkpoints.get(m.slot) ?? new Map<string, Signed & { readonly history: string }>();
    this.checkpoints.set(m.slot, votes);
    votes.set(m.replica, { replica: m.replica, signature: m.signature, history: m.history });
    const signers = [...votes.values()]
      .filter(({ history }) => history === m.history)
      .map(({ replica, signature }) => ({ replica, signature }));
    // A replica that is behind still needs its log.
    if (signers.length < quorum(this.replicas.size) || this.executed < m.slot) return;
    this.stable = { slot: m.slot, history: m.history, signers };
    for (const slot of this.checkpoints.keys()) if (slot <= m.slot) this.checkpoints.delete(slot);
    this.replicas.at(this.self.id).truncate({ slot: m.slot });
  }

  @On() truncate(m: { slot: number }, from: Ref<Replica>): void {
    if (from.id !== this.self.id || m.slot <= this.lowestSlot) return;
    this.lowestSlot = m.slot;
    for (const slot of this.early.keys()) if (slot < m.slot) this.early.delete(slot);
    for (const slot of this.accepted.keys()) if (slot < m.slot) this.accepted.delete(slot);
    for (const slot of this.prepares.keys()) if (slot < m.slot) this.prepares.delete(slot);
    for (const slot of this.commits.keys()) if (slot < m.slot) this.commits.delete(slot);
    for (const slot of this.prepared.keys()) if (slot < m.slot) this.prepared.delete(slot);
    for (const slot of this.committed.keys()) if (slot < m.slot) this.committed.delete(slot);
  }

  @After("progress") progressOverdue(): void {
    this.changeView(this.view + 1);
  }

  /** Stops voting in the views before `view`, and reports what was prepared in them. */
  @On() suspend(m: { view: number }, from: Ref<Replica>): void {
    if (from.id !== this.self.id || m.view <= this.lowestView) return;
    this.lowestView = m.view;
    const prepared = [...this.prepared]
      .map(([slot, certificate]) => ({ slot, ...certificate }))
      .sort((a, b) => a.slot - b.slot);
    from.suspended({ view: m.view, prepared });
  }

  @On() suspended(m: { view: number; prepared: readonly Certificate[] }, from: Ref<Replica>): void {
    if (from.id !== this.self.id || m.view !== this.view || this.isActive || this.isRetired) return;
    const signature = sign(this.secret, this.self.id, viewChangeText(m.view, this.stable.slot, m.prepared));
    const change = { view: m.view, stable: this.stable, prepared: m.prepared, replica: this.self.id, signature };
    for (const replica of this.replicas) replica.viewChange(change);
  }

  @On() viewChange(m: ViewChange): void {
    if (this.isRetired || m.view <= (this.changes.get(m.replica)?.view ?? 0)) return;
    if (!isValidViewChange(this.keys, m)) return;
    this.changes.set(m.replica, m);
    // One of any f + 1 replicas is correct, so their suspicion is genuine.
    const views = [...this.changes.values()].map(({ view }) => view).sort((a, b) => b - a);
    const supported = views[faults(this.replicas.size)] ?? 0;
    if (supported > this.view) this.changeView(supported);
    const changes = [...this.changes.values()].filter(({ view }) => view === this.view);
    if (this.isActive || changes.length < quorum(this.replicas.size)) return;
    // The timer runs only once a quorum wants the view. A replica that suspects alone must not run ahead of the others.
    if (this.backed === this.view) return;
    this.backed = this.view;
    this.timers.progress.set(this.patience * 2 ** Math.min(this.attempts, LONGEST_ATTEMPT));
    if (this.primaryOf(this.view) !== this.self.id) return;
    for (const replica of this.replicas) replica.newView({ view: this.view, changes });
  }

  @On() newView(m: { view: number; changes: readonly ViewChange[] }, from: Ref<Replica>): void {
    if (this.isRetired || m.view < this.view || (m.view === this.view && this.isActive)) return;
    if (from.id !== this.primaryOf(m.view) || !isValidNewView(this.keys, m.view, m.changes)) return;
    this.view = m.view;
    this.isActive = true;
    this.next = firstFreeSlot(m.changes);
    this.replicas
      .at(this.self.id)
      .resume({ view: m.view, firstFree: this.next, proposals: carriedOver(m.view, m.changes) });
    this.awaitProgress();
    for (const request of this.waiting.values()) this.propose(request);
  }

  /** Begins to vote in a new view. */
  @On() resume(m: { view: number; firstFree: number; proposals: readonly Proposal[] }, from: Ref<Replica>): void {
    if (from.id !== this.self.id || m.view < this.lowestView) return;
    this.lowestView = m.view;
    this.entered = m.view;
    this.firstFree = m.firstFree;
    for (const proposal of m.proposals) from.adopt(proposal);
    for (const proposal of this.early.values()) from.prePrepare(proposal);
    this.early.clear();
  }

  /** Assigns the next slot, if this replica is the primary. If the log is too long, the request waits for the next view. */
  private propose(request: Request): void {
    if (!this.isActive || this.primaryOf(this.view) !== this.self.id || this.next >= this.stable.slot + WINDOW / 2)
      return;
    const signature = sign(this.secret, this.self.id, voteText("pre-prepare", this.view, this.next, digestOf(request)));
    const proposal = { view: this.view, slot: this.next, request, signature };
    this.next += 1;
    // riven-disable-next-line RVN382 -- the first free slot is a maximum of received slots
    for (const replica of this.replicas) replica.prePrepare(proposal);
  }

  /** Accepts the first proposal of a view for a slot, and votes for it. */
  private accept(view: number, slot: number, request: Request | null): void {
    if ((this.accepted.get(slot)?.view ?? -1) >= view) return;
    const id = digestOf(request);
    this.accepted.set(slot, { view, slot, request, digest: id });
    this.vote("prepare", view, slot, id);
    this.advance(slot);
  }

  /** Commits a slot once a quorum has prepared it, and decides it once a quorum has committed it. */
  private advance(slot: number): void {
    const proposal = this.accepted.get(slot);
    if (proposal === undefined || proposal.view < this.lowestView) return;
    const { view, request, digest: id } = proposal;
    if (this.prepared.get(slot)?.view !== view) {
      const prepares = [...(this.prepares.get(slot)?.values() ?? [])]
        .filter((vote) => vote.view === view && vote.digest === id)
        .map(({ replica, signature }) => ({ replica, signature }));
      if (prepares.length < quorum(this.replicas.size)) return;
      this.prepared.set(slot, { view, request, prepares });
      this.vote("commit", view, slot, id);
    }
    const commits = [...(this.commits.get(slot)?.values() ?? [])].filter(
      (vote) => vote.view === view && vote.digest === id,
    );
    if (commits.length < quorum(this.replicas.size) || this.committed.get(slot) === view) return;
    this.committed.set(slot, view);
    this.replicas.at(this.self.id).decided({ slot, request });
  }

  private vote(phase: "prepare" | "commit", view: number, slot: number, id: string): void {
    const signature = sign(this.secret, this.self.id, voteText(phase, view, slot, id));
    const vote = { view, slot, digest: id, replica: this.self.id, signature };
    for (const replica of this.replicas) {
      if (phase === "prepare") replica.prepare(vote);
      else replica.commit(vote);
    }
  }

  /** Executes a request once, even if several views have proposed it. */
  private execute(request: Request): void {
    const { author, sequence, client, key, value } = request;
    this.waiting.delete(digestOf(request));
    if (this.isExecuted(author, sequence)) return;
    const session = this.sessions.get(author) ?? { below: 0, above: new Set<number>() };
    this.sessions.set(author, session);
    session.above.add(sequence);
    while (session.above.delete(session.below)) session.below += 1;
    this.clients.at(client).replied({ sequence, replica: this.self.id, before: this.store.get(key) ?? "" });
    this.store.set(key, value);
    this.attempts = 0;
    if (this.isActive) this.awaitProgress();
  }

  private announceCheckpoint(): void {
    const signature = sign(this.secret, this.self.id, checkpointText(this.executed, this.history));
    const vote = { slot: this.executed, history: this.history, replica: this.self.id, signature };
    for (const replica of this.replicas) replica.checkpoint(vote);
  }

  private awaitProgress(): void {
    if (this.waiting.size === 0) this.timers.progress.clear();
    else this.timers.progress.set(this.patience * 2 ** Math.min(this.attempts, LONGEST_ATTEMPT));
  }

  private changeView(view: number): void {
    this.view = view;
    this.isActive = false;
    this.attempts += 1;
    this.timers.progress.clear();
    this.replicas.at(this.self.id).suspend({ view });
  }

  private isExecuted(author: string, sequence: number): boolean {
    const session = this.sessions.get(author);
    return sequence < (session?.below ?? 0) || session?.above.has(sequence) === true;
  }

  private isInWindow(slot: number): boolean {
    return Number.isInteger(slot) && slot >= this.lowestSlot && slot < this.lowestSlot + WINDOW;
  }

  private primaryOf(view: number): string {
    return this.replicas.ids[view % this.replicas.size] ?? "";
  }

  /** Replicas that have executed the same number of slots have executed the same requests. */
  @Invariant() static oneHistory(nodes: Snapshot): boolean {
    const histories = new Map<number, string>();
    return nodes.all(Replica).every(({ executed, history }) => {
      const known = histories.get(executed) ?? history;
      histories.set(executed, known);
      return known === history;
    });
  }
}
