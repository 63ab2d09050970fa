/** The Multi-Paxos benchmark: clients put 16-byte values under a few keys, so the state is bounded. */
import { peers, self } from "riven";
import { system, type SystemDefinition } from "riven/runtime";
import { Outstanding } from "./outstanding.ts";
import { Client, Proposer } from "./protocol.ts";
import { paxos, type Size } from "./run.ts";

/** Per client. */
const KEYS = 100;
const VALUE = "sixteen bytes...";

/** A saturated leader is occasionally silent, and that must not trigger an election. */
const PATIENCE = 3000;

class Putter extends Client {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);
  private readonly outstanding = new Outstanding();

  request(n: number): string {
    const key = `${this.self.id}/${String(n % KEYS)}`;
    this.outstanding.issue(this.proposers, n, { kind: "put", key, value: VALUE });
    return String(n);
  }

  replied(m: { sequence: number }): string {
    this.outstanding.answered(m.sequence);
    return String(m.sequence);
  }

  refused(m: { sequence: number }): string {
    return this.replied(m);
  }

  redirected(m: { sequence: number; leader?: string | undefined }): undefined {
    this.outstanding.redirect(this.proposers, m.sequence, m.leader);
  }
}

/** Returns a Multi-Paxos system of the given size with the benchmark clients. */
export function measuredPaxos(replicas: number, options: Pick<Size, "patience" | "batch"> = {}): SystemDefinition {
  const size = { proposers: 2, acceptors: 3, replicas, patience: PATIENCE, ...options };
  return system({ ...paxos(size), clients: { driver: Putter } });
}

export default measuredPaxos(3);
