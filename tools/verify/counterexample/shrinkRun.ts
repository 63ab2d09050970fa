/** Shrinks a run that violates refinement until it is short enough to read. */
import type { Choices, SimulatedRun } from "../../simulator/index.ts";
import { MAX_CLIENTS, MAX_OPERATIONS } from "../campaign/limits.ts";
import type { ViolationKind } from "../verdict.ts";
import { isSeenByClient, type Observation, observe } from "./observation/observe.ts";
import { followScript, recordOperations, scriptsOf, type Operation, type Script } from "./operations.ts";
import type { VerifiedRun, RunReplayer, RunSetup, VerifyRunOptions } from "./recordedRun.ts";
import { deleteChunks, shrinkChoices, type Trial } from "./shrinkChoices.ts";

export interface ShrinkOptions {
  /** The maximum number of candidate runs. If no client sees the result, as many may look for a run that one sees.
   * A quarter as many may then look for a run of a single client. */
  readonly budget: number;
  /** No candidate begins after this many milliseconds. Without a limit, the result is the same on every machine. */
  readonly timeLimit?: number | undefined;
  readonly onShrink?: ((progress: ShrinkProgress) => void) | undefined;
}

export interface ShrinkProgress {
  readonly tried: number;
  readonly budget: number;
  /** Steps of the smallest run so far. */
  readonly steps: number;
}

export interface ShrunkRun {
  readonly smallest: VerifiedRun;
  readonly tried: number;
}

/** The same choices have a different effect in a smaller setup, so this many fresh seeds are tried as well. */
const SEEDS_PER_SETUP = 24;
/** A run with more operations is slow, so it gets only this share of the candidates. */
const [MANY, SHARE_IF_MANY] = [20, 1 / 8];

/** A candidate is abandoned after this multiple of the failing run's steps, plus `EXTRA_STEPS`. */
const STEP_FACTOR = 2;
const EXTRA_STEPS = 500;
/** Shrinking stops after this many candidates had to be ended by the watchdog, because each takes seconds. */
const MAX_RUNAWAYS = 2;
/** A run with more operations is also tried with a single client, for this share of the budget. */
const [FEW, SHARE_OF_SCRIPTS] = [3, 1 / 4];

/**
 * Returns a smaller run with the same family of violation. It first reduces the setup (faults, clients, operations,
 * partitions) and then the choices. The smallest run often ends before a client asks for the wrong state, and is then
 * extended until one does. At last, a single client tries to repeat only the operations that matter. The result is deterministic.
 */
export function shrinkRun(
  replayer: RunReplayer,
  failing: VerifiedRun,
  { budget: offered, timeLimit = Infinity, onShrink }: ShrinkOptions,
): ShrunkRun {
  // Every candidate would wait for the watchdog.
  if (failing.ranAway) return { smallest: failing, tried: 0 };
  const share = failing.setup.operations > MANY ? SHARE_IF_MANY : 1;
  let budget = Math.ceil(offered * share);
  let [tried, runaways] = [0, 0];
  let smallest = failing;
  const deadline = performance.now() + timeLimit;
  const maxSteps = STEP_FACTOR * (failing.run?.steps ?? EXTRA_STEPS) + EXTRA_STEPS;
  const family = failing.problem && familyOf(failing.problem.kind);

  const runCandidate = (setup: RunSetup, choices?: Choices, options?: VerifyRunOptions): VerifiedRun | undefined => {
    if (runaways >= MAX_RUNAWAYS || performance.now() >= deadline) return undefined;
    tried++;
    const result = replayer.verify(setup, choices, { ...options, maxSteps });
    if (result.ranAway) runaways++;
    const fails = result.problem !== undefined && familyOf(result.problem.kind) === family;
    if (tried % 16 === 0) onShrink?.({ tried, budget, steps: stepsOf(smallest.run) });
    return fails ? result : undefined;
  };

  const observationOf = (result: VerifiedRun): Observation => observe(result, replayer.original(result.setup));

  const findIn = (setup: RunSetup, accepts: Accepts): VerifiedRun | undefined => {
    if (tried >= budget) return undefined;
    const repeated = runCandidate(setup, smallest.choices);
    if (repeated !== undefined && accepts(repeated)) return repeated;
    for (let i = 0; i < SEEDS_PER_SETUP * share && tried < budget; i++) {
      const found = runCandidate({ ...setup, seed: smallest.setup.seed + i });
      if (found !== undefined && accepts(found)) return found;
    }
    return undefined;
  };

  const changeSetup = (setups: readonly RunSetup[], accepts: Accepts): boolean =>
    setups.some((setup) => {
      const found = findIn(setup, accepts);
      smallest = found ?? smallest;
      return found !== undefined;
    });

  const reduceChoices = (accepts: Accepts): void => {
    const { setup } = smallest;
    smallest = shrinkChoices(withSize(smallest), {
      budget: budget - tried,
      runCandidate: (candidate) => {
        const found = runCandidate(setup, candidate);
        return found && withSize(found);
      },
      accepts,
    }).smallest;
  };

  const reduceOperations = (accepts: Accepts): void => {
    const { setup, choices } = smallest;
    let operations: Operation[] = [];
    runCandidate(setup, choices, { adapt: (scheduler) => recordOperations(scheduler, (operations = [])) });
    const fails = (script: Script): boolean => {
      const { length } = script.operations;
      if (tried >= budget || length === 0 || length > MAX_OPERATIONS) return false;
      const alone = { ...setup, clients: 1, operations: length };
      const found = runCandidate(alone, undefined, { adapt: () => followScript(script) });
      if (found === undefined || !accepts(found)) return false;
      if (stepsOf(found.run) < stepsOf(smallest.run)) smallest = found;
      return true;
    };
    const complete = scriptsOf(operations).find(fails);
    if (complete === undefined) return;
    let kept = complete.operations;
    deleteChunks(
      () => kept,
      (fewer) => {
        const isEnough = fails({ ...complete, operations: fewer });
        if (isEnough) kept = fewer;
        return isEnough;
      },
    );
  };

  for (const smallerSetups of [withoutFaults, fewerClients, fewerOperations, fewerPartitions])
    changeSetup(smallerSetups(smallest.setup, replayer), () => true);
  reduceChoices(() => true);
  if (budget === 0) return { smallest, tried };
  const isSeen: Accepts = (result) => isSeenByClient(observationOf(result));
  if (observationOf(smallest).kind === "same history") {
    budget += tried;
    if (changeSetup(largerSetups(smallest.setup), isSeen)) reduceChoices(isSeen);
  }
  if (smallest.setup.faults === false && (smallest.run?.operations.issued ?? 0) > FEW) {
    budget = tried + Math.floor(offered * share * SHARE_OF_SCRIPTS);
    reduceOperations(isSeen(smallest) ? isSeen : () => true);
  }
  return { smallest, tried };
}

type Accepts = (failing: VerifiedRun) => boolean;

/** Lists the setup and then those with more operations or another client, smallest first. */
function largerSetups(setup: RunSetup): readonly RunSetup[] {
  const { clients, operations } = setup;
  const longer = [0, 1, 2, 4].map((more) => ({ ...setup, operations: operations + more }));
  const wider = [0, 2, 6].map((more) => ({ ...setup, clients: clients + 1, operations: operations + more }));
  return [...longer, ...wider]
    .filter((larger) => larger.clients <= MAX_CLIENTS && larger.operations <= MAX_OPERATIONS)
    .sort((a, b) => a.clients * a.operations - b.clients * b.operations);
}

/**
 * Groups the violation kinds that are symptoms of the same bug. Shrinking may change the kind within a family, but must
 * not turn a bug in the rewrite into a bug in the protocol.
 */
function familyOf(kind: ViolationKind): string {
  switch (kind) {
    case "cycle":
    case "replay mismatch":
    case "lost wake-up":
      return "refinement";
    case "reordering":
    case "invariant":
    case "durability":
    case "assumption":
    case "ownership":
    case "crash":
    case "timer":
      return kind;
  }
}

/** Measures a run by its faults first, then by its steps. */
function withSize(result: VerifiedRun): VerifiedRun & Trial {
  const { faults } = result.run ?? {};
  return { ...result, size: [faults === undefined ? 0 : faults.crashes + faults.losses, stepsOf(result.run)] };
}

/** Counts external events and fragments, which approximates the length of the diagram. */
export function stepsOf(run: SimulatedRun | undefined): number {
  if (run === undefined) return 0;
  return run.activations.reduce((sum, { fragments }) => sum + fragments.length, run.external.length);
}

type SmallerSetups = (setup: RunSetup, replayer: RunReplayer) => readonly RunSetup[];

/** Each of these lists its candidate setups, smallest first. */
const withoutFaults: SmallerSetups = (setup) => (setup.faults === false ? [] : [{ ...setup, faults: false }]);
const fewerClients: SmallerSetups = (setup) => below(setup.clients).map((clients) => ({ ...setup, clients }));
const fewerOperations: SmallerSetups = (setup) =>
  below(setup.operations).map((operations) => ({ ...setup, operations }));
const fewerPartitions: SmallerSetups = (setup, replayer) =>
  below(replayer.maxPartitions(setup)).map((partitions) => ({ ...setup, partitions }));

function below(n: number): readonly number[] {
  if (n > MANY) return [1, 2, ...[1 / 4, 1 / 2, 3 / 4].map((share) => Math.ceil(n * share))];
  return Array.from({ length: n - 1 }, (_, i) => i + 1);
}
