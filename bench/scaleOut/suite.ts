import { tmpdir } from "node:os";

/** A sample and the settings for measuring it. */
export interface Entry {
  /** The folder name under bench/results. */
  readonly name: string;
  readonly title: string;
  /** Relative to the repository root. */
  readonly folder: string;
  /** Source text of a plan that replaces the sample's. A copy of the sample is built with it. */
  readonly plan?: string;
  /** A replacement in the copy's `bench.ts` that changes the number of nodes. */
  readonly nodes?: readonly [was: string, is: string];
  /** An empty list selects the plan's counts. */
  readonly partitions: readonly number[];
  readonly data: string;
  /** Includes the entry in the short run, which measures only the highest partition count. */
  readonly short: boolean;
  /**
   * The share of a core that each process gets.
   * @defaultValue 0.06
   */
  readonly cpuShare?: number;
  /** Runs all contenders concurrently. The machine needs capacity for all their limits. */
  readonly together?: true;
  /** The target speedup at the highest partition count, by both methods. */
  readonly goal?: number;
}

/** Syncs are free here. On a shared disk, the benchmark would mostly measure contention for that disk. */
const MEMORY = "/dev/shm";
const DISK = tmpdir();

const PARTITIONS = [1, 3, 5];

/** For protocols whose rewritten processes would otherwise saturate the machine before any reaches its limit. */
const LOW_CPU_SHARE = 0.05;

/**
 * Returns a plan that partitions every role as a whole, including the client-facing one, so that no single instance
 * remains.
 */
function wholeRoles(leader: string): string {
  return [
    'import { plan } from "riven";',
    `import { ${leader}, Participant } from "./protocol.ts";`,
    "",
    `export default [plan(${leader}, { main: { by: "id", into: 8 } }), plan(Participant, { main: { by: "id", into: 8 } })];`,
    "",
  ].join("\n");
}

/** Two proposers with one broadcaster and three collectors each, three acceptors with coordinators, and four replicas. */
const PAXOS_20 = `import { plan } from "riven";
import { Acceptor, Proposer } from "./protocol.ts";

export default [
  plan(Proposer, {
    broadcaster: { moves: ["request -> Acceptor.p2a", "p1b -> Acceptor.p2a", "upkeep -> Acceptor.p2a"] },
    collector: { moves: ["p2b", "votesOverdue"], by: "slot", into: 3 },
  }),
  plan(Acceptor, { main: { by: "slot", into: 1 } }),
];
`;

/** The speedups that the paper reports for each rule. */
const RULES = {
  functional: 1.71,
  monotonic: 1.7,
  "mutually-independent": 1.93,
  "co-hashing": 1.94,
  dependencies: 1.87,
  partial: 1.92,
};

/** Within 10% of linear scaling at eight partitions. */
const LINEAR = 7.2;

export const SUITE: readonly Entry[] = [
  {
    name: "voting",
    title: "Voting",
    folder: "samples/voting",
    partitions: PARTITIONS,
    data: MEMORY,
    short: true,
    goal: 3.6,
  },
  {
    name: "twopc",
    title: "Two-phase commit, logs in memory",
    folder: "samples/twopc",
    partitions: PARTITIONS,
    data: MEMORY,
    short: true,
    cpuShare: LOW_CPU_SHARE,
    goal: 6.3,
  },
  {
    name: "twopc-disk",
    title: "Two-phase commit, logs on one disk",
    folder: "samples/twopc",
    partitions: PARTITIONS,
    data: DISK,
    short: false,
    cpuShare: LOW_CPU_SHARE,
  },
  {
    name: "paxos",
    title: "Multi-Paxos, logs in memory",
    folder: "samples/paxos",
    partitions: PARTITIONS,
    data: MEMORY,
    short: true,
    goal: 3.7,
  },
  {
    name: "paxos-20-machines",
    title: "Multi-Paxos on the paper's 20 machines, logs in memory",
    folder: "samples/paxos",
    plan: PAXOS_20,
    nodes: ["measuredPaxos(3)", "measuredPaxos(4)"],
    partitions: [],
    data: MEMORY,
    short: false,
  },
  {
    name: "kvs",
    title: "Verifiably replicated store",
    folder: "samples/kvs",
    partitions: PARTITIONS,
    data: MEMORY,
    short: false,
  },
  ...Object.entries(RULES).map(([rule, goal]): Entry => ({
    name: `rule-${rule}`,
    title: `One rule alone: ${rule}`,
    folder: `samples/rset/${rule}`,
    partitions: [],
    data: MEMORY,
    short: rule === "functional" || rule === "co-hashing", // one decoupling rule and one partitioning rule
    // These samples have few processes and expensive commands, so a lower share would exceed the clients' timeout.
    // Where the three replicas do the work, nine processes are busy at once instead of three.
    cpuShare: rule === "dependencies" || rule === "partial" ? 0.14 : 0.3,
    together: true, // the goals are within hundredths of 2, and a shared machine varies by tenths between trials
    goal,
  })),
  {
    name: "voting-whole-roles",
    title: "Voting, the leader partitioned as a whole",
    folder: "samples/voting",
    plan: wholeRoles("Leader"),
    goal: LINEAR,
    partitions: [1, 2, 4, 8],
    data: MEMORY,
    short: false,
  },
  {
    name: "twopc-whole-roles",
    title: "Two-phase commit, the coordinator partitioned as a whole",
    folder: "samples/twopc",
    plan: wholeRoles("Coordinator"),
    goal: LINEAR,
    partitions: [1, 2, 4, 8],
    data: MEMORY,
    short: false,
  },
];
