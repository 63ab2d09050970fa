/** What is compared, under which names. */
import { tmpdir } from "node:os";

/** A folder that `riven bench` takes, and how it is to be measured. */
export interface Entry {
  /** That of the folder below bench/results. */
  readonly name: string;
  readonly title: string;
  /** Relative to the repository. */
  readonly folder: string;
  /** Another plan than that of the folder, which is then built anew in a folder of its own. */
  readonly plan?: string;
  /** Other modules than those of the folder, relative to bench/scaleOut. */
  readonly modules?: { readonly system: string; readonly rewritten: string };
  /** Empty for those of the plan. */
  readonly partitions: readonly number[];
  readonly data: string;
  /** Whether it is part of the short version, which takes the most partitions only. */
  readonly short: boolean;
  /** The part of a core that each process gets; so little unless said that the machine has time for forty of them. */
  readonly cpuShare?: number;
  /** Whether all contenders run at once, for which the machine has to have room. */
  readonly together?: true;
  /** The factor that it should reach with the most partitions, by both methods. */
  readonly goal?: number;
}

/** Where a sync costs nothing: of machines that share one disk nobody would learn anything else. */
const MEMORY = "/dev/shm";
const DISK = tmpdir();

const PARTITIONS = [1, 3, 5];

/** For protocols that send so much that all processes of the rewritten one together would fill the machine before one is full. */
const LITTLE = 0.05;

/** All of a role by one column, the client-facing part too: then nothing is left that there is one of. */
function wholeRoles(leader: string): string {
  return [
    'import { plan } from "riven";',
    `import { ${leader}, Participant } from "./protocol.ts";`,
    "",
    `export default [plan(${leader}, { main: { by: "id", into: 8 } }), plan(Participant, { main: { by: "id", into: 8 } })];`,
    "",
  ].join("\n");
}

/** With the factors that the paper reports for them. */
const RULES = {
  functional: 1.71,
  monotonic: 1.7,
  "mutually-independent": 1.93,
  "co-hashing": 1.94,
  dependencies: 1.87,
  partial: 1.92,
};

/** Linear to eight partitions, within a tenth. */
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
    cpuShare: LITTLE,
    goal: 6.3,
  },
  {
    name: "twopc-disk",
    title: "Two-phase commit, logs on one disk",
    folder: "samples/twopc",
    partitions: PARTITIONS,
    data: DISK,
    short: false,
    cpuShare: LITTLE,
  },
  {
    name: "paxos",
    title: "Multi-Paxos, logs in memory",
    folder: "samples/paxos",
    partitions: PARTITIONS,
    data: MEMORY,
    short: true,
    goal: 4.5,
  },
  {
    name: "paxos-20-machines",
    title: "Multi-Paxos on the paper's 20 machines, logs in memory",
    folder: "samples/paxos",
    modules: { system: "paxos20.run.ts", rewritten: "paxos20.rewritten.ts" },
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
    short: rule === "functional" || rule === "co-hashing", // one that decouples, and one that partitions
    // Few processes, and commands that take long: with less they would wait for more than their clients do.
    // Where it is the three replicas that work, nine processes are busy at once, and not three.
    cpuShare: rule === "dependencies" || rule === "partial" ? 0.14 : 0.3,
    together: true, // their goals are a few hundredths below 2, and a shared machine changes by tenths from turn to turn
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
