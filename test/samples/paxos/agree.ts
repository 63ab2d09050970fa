/** Simulates Multi-Paxos and checks the invariants over its clients and nodes. */
import { deploy } from "../../../runtime/system/deploy.ts";
import { randomScheduler, simulate } from "../../../tools/simulator/index.ts";
import { historyInvariants } from "../../../runtime/system/invariants.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import { countRarities, findDisagreements } from "./logInvariants.ts";

export interface Exploration {
  readonly system: SystemDefinition;
  /** Undefined to run the original. */
  readonly rewritten: RewrittenSystem | undefined;
  readonly faults: boolean;
  readonly seeds: number;
  readonly firstSeed: number;
  /** The number of operations for each of the two clients. */
  readonly operations: number;
  /** The number of partitions of each partitioned component. */
  readonly partitions: number;
}

export interface Explored {
  /** The violations of the first failing run; empty if all runs pass. */
  readonly wrong: readonly string[];
  readonly seen: {
    readonly completed: number;
    readonly crashes: number;
    /** The numbers of slots with several commands, of no-op slots and of installed snapshots. */
    readonly batches: number;
    readonly holes: number;
    readonly installs: number;
  };
}

export function agree(options: Exploration): Explored {
  const { system, rewritten, faults, seeds, firstSeed, operations, partitions } = options;
  const deployment = deploy(system, { clients: 2, ...(rewritten !== undefined && { rewritten, partitions }) });
  const seen = { completed: 0, crashes: 0, batches: 0, holes: 0, installs: 0 };
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const run = simulate({ deployment, operations, scheduler: randomScheduler(seed), faults });
    const history = run.external.map(({ event }) => event);
    const broken = historyInvariants(system)
      .filter(({ holds }) => !holds(history))
      .map(({ name }) => `not: ${name}`);
    const failures = run.activations.flatMap(({ handler, fragments }) =>
      fragments.flatMap(({ failure }) => (failure === undefined ? [] : [`${handler} threw ${String(failure.error)}`])),
    );
    const wrong = [...broken, ...findDisagreements(run), ...run.problems, ...failures];
    if (wrong.length > 0) return { wrong: wrong.map((what) => `seed ${seed}: ${what}`), seen };
    const { batches, holes, installs } = countRarities(run);
    seen.completed += run.operations.completed;
    seen.crashes += run.faults.crashes;
    seen.batches += batches;
    seen.holes += holes;
    seen.installs += installs;
  }
  return { wrong: [], seen };
}
