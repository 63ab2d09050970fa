import { AT, KIND, type OutBuffer } from "./wire.ts";

const CLIENTS = 64;
const KEYS = 100;
const VALUE = "sixteen bytes...";

/** Closed-loop clients like those of samples/paxos/bench.ts. The first reply completes a command. */
export class Clients {
  readonly #leader: OutBuffer;
  readonly #waiting = Array.from({ length: CLIENTS }, () => new Set<number>());
  readonly #issued = new Array<number>(CLIENTS).fill(0);
  /** Per client. */
  #inflight = 0;
  completed = 0;

  constructor(leader: OutBuffer) {
    this.#leader = leader;
  }

  /** Sets the total number of commands in flight. */
  setLoad(inflight: number): void {
    this.#inflight = inflight / CLIENTS;
    for (const [client, waiting] of this.#waiting.entries()) {
      while (waiting.size < this.#inflight) this.#issue(client, waiting);
    }
  }

  receive(message: Buffer): void {
    const client = message.readUInt32LE(AT.client);
    const waiting = this.#waiting[client];
    if (waiting?.delete(message.readUInt32LE(AT.sequence)) !== true) return;
    this.completed++;
    if (waiting.size < this.#inflight) this.#issue(client, waiting);
  }

  #issue(client: number, waiting: Set<number>): void {
    const sequence = this.#issued[client] ?? 0;
    this.#issued[client] = sequence + 1;
    waiting.add(sequence);
    const [answered = sequence] = waiting;
    const key = `${String(client)}/${String(sequence % KEYS)}`;
    this.#leader.write(KIND.request, { client, sequence, answered }, key, VALUE);
  }
}
