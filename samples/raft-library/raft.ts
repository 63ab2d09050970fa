/**
 * A Raft library (Ongaro and Ousterhout, 2014) without I/O. The application calls `tick` from a timer and `step` for each
 * message, and listens for outgoing messages and committed commands. Messages may be lost, repeated or reordered.
 */
const ELECTION_TICKS = 3;
export const BATCH = 64;

export interface Entry<Command> {
  readonly term: number;
  /** A new leader appends an entry without a command, which commits those of earlier terms. */
  readonly command: Command | null;
}

export type Message<Command> = Readonly<
  | { type: "requestVote"; term: number; lastIndex: number; lastTerm: number }
  | { type: "vote"; term: number; granted: boolean }
  | Append<Command>
  // The follower's log matches up to `index` or, after a refusal, at most that far.
  | { type: "appended"; term: number; ok: boolean; index: number }
>;

interface Append<Command> {
  type: "append";
  term: number;
  previousIndex: number;
  previousTerm: number;
  entries: readonly Entry<Command>[];
  committed: number;
}

/** The state that a server must keep across a crash. */
export interface HardState {
  readonly term: number;
  readonly votedFor: string | null;
  /** The index of the last entry that the listeners have received. */
  readonly applied: number;
}

export const INITIAL_STATE: HardState = { term: 0, votedFor: null, applied: 0 };

/** The application must make each change stable before any later message leaves. */
export interface Storage<Command> {
  readonly load: () => HardState;
  readonly save: (state: HardState) => void;
  /** The entries by their index, which starts at 1. */
  readonly log: () => Map<number, Entry<Command>>;
}

interface Progress {
  next: number;
  match: number;
}

export class Raft<Command> {
  private role: "follower" | "candidate" | "leader" = "follower";
  private ticksLeft: number | undefined;
  private readonly votes = new Set<string>();
  private readonly followers = new Map<string, Progress>();
  private readonly messageListeners = new Set<(to: string, message: Message<Command>) => void>();
  private readonly commitListeners = new Set<(command: Command) => void>();

  constructor(
    private readonly id: string,
    private readonly others: readonly string[],
    private readonly storage: Storage<Command>,
    private readonly random: () => number,
  ) {}

  get isLeader(): boolean {
    return this.role === "leader";
  }

  get term(): number {
    return this.storage.load().term;
  }

  onMessage(listener: (to: string, message: Message<Command>) => void): void {
    this.messageListeners.add(listener);
  }

  /** The listener receives each committed command once, in the order of the log. */
  onCommit(listener: (command: Command) => void): void {
    this.commitListeners.add(listener);
  }

  /** Returns false unless this server leads. A leader that is deposed may still lose the command. */
  propose(command: Command): boolean {
    if (this.isLeader) this.append(command);
    return this.isLeader;
  }

  tick(): void {
    if (this.isLeader) {
      for (const [id, { next }] of this.followers) this.replicate(id, next);
      return;
    }
    this.ticksLeft = (this.ticksLeft ?? Math.floor(ELECTION_TICKS * (1 + this.random()))) - 1;
    if (this.ticksLeft === 0) this.campaign();
  }

  step(from: string, message: Message<Command>): void {
    if (message.term > this.term) {
      this.update({ term: message.term, votedFor: null });
      this.role = "follower";
    }
    const isCurrent = message.term === this.term;
    switch (message.type) {
      case "requestVote": {
        const granted = isCurrent && this.vote(from, message.lastIndex, message.lastTerm);
        this.send(from, { type: "vote", term: this.term, granted });
        break;
      }
      case "vote":
        if (isCurrent && message.granted) this.countVote(from);
        break;
      case "append": {
        const ok = isCurrent && this.follow(message);
        const { previousIndex, entries } = message;
        const index = ok ? previousIndex + entries.length : Math.min(previousIndex - 1, this.lastIndex);
        this.send(from, { type: "appended", term: this.term, ok, index });
        break;
      }
      case "appended":
        if (isCurrent && this.isLeader) this.advance(from, message.ok, message.index);
    }
  }

  private get lastIndex(): number {
    return this.storage.log().size;
  }

  private termAt(index: number): number {
    return this.storage.log().get(index)?.term ?? 0;
  }

  private isMajority(count: number): boolean {
    return 2 * count > this.others.length + 1;
  }

  private update(change: Partial<HardState>): void {
    this.storage.save({ ...this.storage.load(), ...change });
  }

  private send(to: string, message: Message<Command>): void {
    for (const listener of this.messageListeners) listener(to, message);
  }

  private campaign(): void {
    this.update({ term: this.term + 1, votedFor: this.id });
    this.role = "candidate";
    this.ticksLeft = undefined;
    this.votes.clear();
    const { term, lastIndex } = this;
    for (const id of this.others)
      this.send(id, { type: "requestVote", term, lastIndex, lastTerm: this.termAt(lastIndex) });
    this.countVote(this.id);
  }

  /** Votes once in each term, and only for a candidate whose log is at least as recent. */
  private vote(candidate: string, lastIndex: number, lastTerm: number): boolean {
    const ownTerm = this.termAt(this.lastIndex);
    const isBehind = lastTerm === ownTerm ? lastIndex < this.lastIndex : lastTerm < ownTerm;
    if (isBehind || (this.storage.load().votedFor ?? candidate) !== candidate) return false;
    this.update({ votedFor: candidate });
    this.ticksLeft = undefined;
    return true;
  }

  private countVote(voter: string): void {
    if (this.role !== "candidate" || !this.isMajority(this.votes.add(voter).size)) return;
    this.role = "leader";
    this.ticksLeft = undefined;
    for (const id of this.others) this.followers.set(id, { next: this.lastIndex + 1, match: 0 });
    this.append(null);
  }

  /** Sends the entry to the followers that are up to date. The others get it in a batch, when they answer. */
  private append(command: Command | null): void {
    const index = this.lastIndex + 1;
    this.storage.log().set(index, { term: this.term, command });
    for (const [id, { next }] of this.followers) if (next === index) this.replicate(id, next);
    this.commitIfReplicated(index);
  }

  private replicate(to: string, next: number): void {
    const entries: Entry<Command>[] = [];
    while (entries.length < BATCH) {
      const entry = this.storage.log().get(next + entries.length);
      if (entry === undefined) break;
      entries.push(entry);
    }
    const { term, applied: committed } = this.storage.load();
    const previousIndex = next - 1;
    this.send(to, {
      type: "append",
      term,
      previousIndex,
      previousTerm: this.termAt(previousIndex),
      entries,
      committed,
    });
  }

  /** Accepts the leader's entries if the one before them matches. */
  private follow({ previousIndex, previousTerm, entries, committed }: Readonly<Append<Command>>): boolean {
    this.role = "follower";
    this.ticksLeft = undefined;
    if (this.termAt(previousIndex) !== previousTerm) return false;
    const log = this.storage.log();
    let index = previousIndex;
    for (const entry of entries) {
      // Only a conflict truncates the log, because this message may be older than the last one.
      if (this.termAt(++index) === entry.term) continue;
      while (log.size >= index) log.delete(log.size);
      log.set(index, entry);
    }
    this.applyUpTo(Math.min(committed, index));
    return true;
  }

  private advance(from: string, ok: boolean, index: number): void {
    const follower = this.followers.get(from);
    if (follower === undefined) return;
    const isNews = ok ? index > follower.match : index >= follower.match && index + 1 < follower.next;
    if (!isNews) return;
    follower.next = index + 1;
    if (ok) follower.match = index;
    if (index < this.lastIndex) this.replicate(from, follower.next);
    if (ok) this.commitIfReplicated(index);
  }

  /** A leader counts replicas only for an entry of its own term (section 5.4.2 of the paper). */
  private commitIfReplicated(index: number): void {
    let replicas = 1;
    for (const { match } of this.followers.values()) if (match >= index) replicas++;
    if (this.isMajority(replicas) && this.termAt(index) === this.term) this.applyUpTo(index);
  }

  private applyUpTo(index: number): void {
    while (this.storage.load().applied < index) {
      const applied = this.storage.load().applied + 1;
      this.update({ applied });
      const command = this.storage.log().get(applied)?.command ?? null;
      if (command !== null) for (const listener of this.commitListeners) listener(command);
    }
  }
}
