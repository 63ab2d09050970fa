/** The Multi-Paxos system: proposers, acceptors, replicas, and clients that fail over between proposers. */
import { peers, self } from "riven";
import { instances, system, type SystemDefinition } from "riven/runtime";
import { clientInvariants } from "./invariants.ts";
import { operation } from "./operation.ts";
import { Outstanding } from "./outstanding.ts";
import { Acceptor, Client, Proposer, Replica } from "./protocol.ts";

/** An operation is a command. It completes when a replica has executed it. */
class Writer extends Client {
  private readonly self = self();
  private readonly proposers = peers(() => Proposer);
  private readonly outstanding = new Outstanding();

  request(n: number): string {
    this.outstanding.issue(this.proposers, n, operation(this.self.id, n));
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

export interface Size {
  readonly proposers: number;
  readonly acceptors: number;
  readonly replicas: number;
  /** The number of executed commands that a replica retains for its peers. @defaultValue 1000 */
  readonly retained?: number;
  /** The election timeout, in milliseconds. @defaultValue 300 */
  readonly patience?: number;
  /** The maximum number of commands in one slot. @defaultValue 1 */
  readonly batch?: number;
}

export function paxos(size: Size): SystemDefinition {
  const { proposers, acceptors, replicas, retained = 1000, patience = 300, batch = 1 } = size;
  return system({
    name: "paxos",
    roles: [
      instances(Proposer, proposers, patience, batch),
      instances(Acceptor, acceptors),
      instances(Replica, replicas, retained),
    ],
    clients: { driver: Writer },
    invariants: clientInvariants,
  });
}

export default paxos({ proposers: 2, acceptors: 3, replicas: 3 });
