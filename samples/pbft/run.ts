/** The PBFT system: four replicas, and clients that sign their requests and wait for two equal replies. */
import { peers, self } from "riven";
import { instances, system, type ExternalEvent, type SystemDefinition } from "riven/runtime";
import { faults, requestText } from "./messages.ts";
import { Client, Replica } from "./protocol.ts";
import { publicKeyOf, sign } from "./signatures.ts";

export const SECRET = "only for tests";
const REPLICAS = ["replica-1", "replica-2", "replica-3", "replica-4"];
const KEYS = 2;

interface Reply {
  readonly sequence: number;
  readonly replica: string;
  readonly before: string;
}

/** An operation is a request. It completes when f + 1 replicas have given the same reply. */
class Writer extends Client {
  private readonly self = self();
  private readonly replicas = peers(() => Replica);
  private readonly author = publicKeyOf(SECRET, this.self.id);
  /** The replies to each open request, by replica. */
  private readonly replies = new Map<number, Map<string, string>>();

  request(sequence: number): string {
    const client = this.self.id;
    const request = {
      author: this.author,
      sequence,
      client,
      key: String(sequence % KEYS),
      value: `${client}:${String(sequence)}`,
    };
    const signed = { ...request, signature: sign(SECRET, client, requestText(request)) };
    this.replies.set(sequence, new Map());
    for (const replica of this.replicas) replica.request(signed);
    return String(sequence);
  }

  replied({ sequence, replica, before }: Reply): string | undefined {
    const replies = this.replies.get(sequence)?.set(replica, before).values() ?? [];
    if ([...replies].filter((reply) => reply === before).length <= faults(this.replicas.size)) return undefined;
    this.replies.delete(sequence);
    return String(sequence);
  }
}

function repliesAgree(history: readonly ExternalEvent[]): boolean {
  const first = new Map<string, string>();
  return history
    .filter(({ message }) => message === "replied")
    .every(({ node, payload }) => {
      const { sequence, before } = payload as Reply;
      const request = JSON.stringify([node, sequence]);
      if (!first.has(request)) first.set(request, before);
      return first.get(request) === before;
    });
}

/** @param interval The number of slots between two checkpoints. */
export function pbft(patience: number, interval: number): SystemDefinition {
  const keys = Object.fromEntries(REPLICAS.map((id) => [id, publicKeyOf(SECRET, id)]));
  return system({
    name: "pbft",
    roles: [instances(Replica, REPLICAS, SECRET, keys, patience, interval)],
    clients: { driver: Writer },
    invariants: [{ name: "all replicas give a request the same reply", holds: repliesAgree }],
    simulation: { clients: 2, operations: 2 },
  });
}

// Simulated runs are short, and must reach a checkpoint.
export default pbft(2000, 2);
