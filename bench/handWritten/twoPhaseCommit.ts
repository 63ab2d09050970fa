/** The coordinator of samples/twopc without Riven: the same messages, log records and timers. */
import type { Messages, Reader, Writer } from "./formats.ts";
import type { Send } from "./network.ts";

/** The work for each participant. */
type Work = Record<string, string>;

export type CommitMessage =
  | { readonly kind: "begin" | "prepare"; readonly id: string; readonly client: string; readonly work: Work }
  | {
      readonly kind: "yes" | "no" | "commit" | "abort" | "acked" | "ended";
      readonly id: string;
      readonly client: string;
    };

const KINDS = ["begin", "prepare", "yes", "no", "commit", "abort", "acked", "ended"] as const;

const VOTES_DUE = 2000;
const ACKS_DUE = 1000;
const ACKS_DUE_AT_MOST = 32_000;

/** `voters` has a bit for each participant. */
interface Ballot {
  voters: number;
  isAborted: boolean;
  readonly timer: NodeJS.Timeout;
}

interface Commit {
  readonly client: string;
  acknowledgers: number;
  timer: NodeJS.Timeout;
}

export interface CoordinatorPeers {
  readonly participantCount: number;
  readonly toParticipants: Send<CommitMessage>;
  readonly toClient: (client: string, message: CommitMessage) => void;
  /** Appends a record, which is durable before any later message is sent. */
  readonly log: Send<CommitMessage>;
}

export class Coordinator {
  readonly #peers: CoordinatorPeers;
  readonly #everyone: number;
  readonly #ballots = new Map<string, Ballot>();
  readonly #commits = new Map<string, Commit>();

  /** @param records The log of an earlier run. */
  constructor(peers: CoordinatorPeers, records: readonly CommitMessage[]) {
    this.#peers = peers;
    this.#everyone = 2 ** peers.participantCount - 1;
    const ended = new Set(records.filter(({ kind }) => kind === "ended").map(({ id }) => id));
    for (const { id, client } of records) if (!ended.has(id)) this.#commit(id, client);
  }

  /** Lists the records that can replace the log. */
  snapshot(): CommitMessage[] {
    return [...this.#commits].map(([id, { client }]) => ({ kind: "commit", id, client }));
  }

  request(message: CommitMessage): void {
    if (message.kind !== "begin") return;
    this.#peers.toParticipants({ kind: "prepare", id: message.id, client: message.client, work: message.work });
  }

  receive({ kind, id, client }: CommitMessage, participant: number): void {
    if (kind === "acked") this.#acknowledge(id, participant);
    else this.#vote(id, client, kind === "yes", participant);
  }

  #vote(id: string, client: string, isYes: boolean, participant: number): void {
    let ballot = this.#ballots.get(id);
    if (ballot === undefined) {
      ballot = { voters: 0, isAborted: false, timer: setTimeout(() => this.#expire(id, client), VOTES_DUE) };
      this.#ballots.set(id, ballot);
    }
    ballot.voters |= 1 << participant;
    if (!isYes && !ballot.isAborted) {
      ballot.isAborted = true;
      this.#abort(id, client);
    }
    if (ballot.voters !== this.#everyone) return;
    this.#ballots.delete(id);
    clearTimeout(ballot.timer);
    if (ballot.isAborted) return;
    this.#peers.log({ kind: "commit", id, client });
    this.#commit(id, client);
  }

  #expire(id: string, client: string): void {
    if (this.#ballots.get(id)?.isAborted === false) this.#abort(id, client);
    this.#ballots.delete(id);
  }

  #abort(id: string, client: string): void {
    const abort = { kind: "abort", id, client } as const;
    this.#peers.toParticipants(abort);
    this.#peers.toClient(client, abort);
  }

  #commit(id: string, client: string): void {
    clearTimeout(this.#commits.get(id)?.timer);
    this.#commits.set(id, { client, acknowledgers: 0, timer: this.#sendCommit(id, client, ACKS_DUE) });
  }

  /** Returns the timer of the retransmission. */
  #sendCommit(id: string, client: string, patience: number): NodeJS.Timeout {
    this.#peers.toParticipants({ kind: "commit", id, client });
    return setTimeout(() => {
      const commit = this.#commits.get(id);
      if (commit !== undefined) commit.timer = this.#sendCommit(id, client, Math.min(2 * patience, ACKS_DUE_AT_MOST));
    }, patience);
  }

  #acknowledge(id: string, participant: number): void {
    const commit = this.#commits.get(id);
    if (commit === undefined) return;
    commit.acknowledgers |= 1 << participant;
    if (commit.acknowledgers !== this.#everyone) return;
    this.#commits.delete(id);
    clearTimeout(commit.timer);
    const { client } = commit;
    this.#peers.log({ kind: "ended", id, client });
    this.#peers.toClient(client, { kind: "commit", id, client });
  }
}

export const COMMIT_MESSAGES: Messages<CommitMessage> = { write, read, isRequest };

function write(message: CommitMessage, writer: Writer): void {
  writer.byte(KINDS.indexOf(message.kind));
  writer.string(message.id);
  writer.string(message.client);
  if (message.kind !== "begin" && message.kind !== "prepare") return;
  const participants = Object.keys(message.work);
  writer.count(participants.length);
  for (const participant of participants) {
    writer.string(participant);
    writer.string(message.work[participant] ?? "");
  }
}

function read(reader: Reader): CommitMessage {
  const kind = KINDS[reader.byte()];
  if (kind === undefined) throw new RangeError("A message has an unknown kind.");
  const id = reader.string();
  const client = reader.string();
  if (kind !== "begin" && kind !== "prepare") return { kind, id, client };
  const work: Work = {};
  for (let left = reader.count(); left > 0; left--) work[reader.string()] = reader.string();
  return { kind, id, client, work };
}

function isRequest(value: unknown): boolean {
  const { kind, id, client, work } = (value ?? {}) as Record<string, unknown>;
  if (kind !== "begin" || typeof id !== "string" || typeof client !== "string") return false;
  return typeof work === "object" && work !== null && Object.values(work).every((part) => typeof part === "string");
}
