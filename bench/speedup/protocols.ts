/** The protocols of `npm run bench -- speedup`. */
import type { ProtocolName } from "../handWritten/leaders.ts";

export interface Protocol {
  readonly name: string;
  readonly title: string;
  readonly folder: string;
  /** The ratio of the peak throughputs in section 5.2 of Chu et al., also with five partitions. */
  readonly published?: number;
  readonly handWritten?: ProtocolName;
  readonly smallerPlan?: SmallerPlan;
}

/** A plan with fewer processes than the one in the protocol's folder. */
export interface SmallerPlan {
  readonly name: string;
  /** The components of each role, as in a plan file. */
  readonly roles: { readonly [role: string]: object };
}

export const PROTOCOLS: readonly Protocol[] = [
  {
    name: "paper-paxos",
    title: "The paper's Paxos",
    folder: "bench/paperPaxos",
    published: 150_000 / 50_000,
    handWritten: "paper-paxos",
    smallerPlan: {
      name: "without broadcasters",
      roles: {
        Proposer: { collector: { moves: ["p2b"], by: "slot", into: 3 } },
        Acceptor: { main: { by: "slot", into: 3 } },
      },
    },
  },
  {
    name: "twopc",
    title: "Two-phase commit",
    folder: "samples/twopc",
    published: 160_000 / 30_000,
    handWritten: "twopc",
    smallerPlan: {
      name: "only partitioned",
      // A participant has about a third of the coordinator's work.
      roles: { Coordinator: { main: { by: "id", into: 7 } }, Participant: { main: { by: "id", into: 3 } } },
    },
  },
  { name: "voting", title: "Voting", folder: "samples/voting", published: 250_000 / 100_000 },
  { name: "paxos", title: "Complete Multi-Paxos", folder: "samples/paxos" },
];

/** The names of the hand-written leaders in a result. */
export const HAND_WRITTEN = { json: "hand-written, JSON lines", binary: "hand-written, binary" };

/** Returns the folder of a protocol's result with the default load and transport. */
export function resultsOf({ name }: Protocol): string {
  return `bench/results/${name}`;
}
