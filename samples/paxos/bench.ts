/** Multi-Paxos as a system to be measured: clients put values of 16 bytes under few keys, so that nothing grows. */
import { peers, self } from "riven";
import { runWhenExecuted, system, type SystemDefinition } from "riven/runtime";
import { Outstanding } from "./outstanding.ts";
import { Client, Proposer } from "./protocol.ts";
import { paxos } from "./run.ts";

/** Of each client. */
const KEYS = 100;
const VALUE = "sixteen bytes...";

/** A leader that has as much to do as it can take is silent for a while now and then, and still the leader. */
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

/** Multi-Paxos of any size, with these clients. */
export function measuredPaxos(replicas: number, patience = PATIENCE): SystemDefinition {
  const size = { proposers: 2, acceptors: 3, replicas, patience };
  return system({ ...paxos(size), clients: { driver: Putter } });
}

export default runWhenExecuted(import.meta.url, measuredPaxos(3));
