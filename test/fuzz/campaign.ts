/** Generates protocols from consecutive seeds and verifies a sample of each one's legal plans. */
import {
  examineOriginal,
  examinePlan,
  exceptionOf,
  isReproducible,
  verifyTree,
  Workbench,
  type Compile,
  type Effort,
  type Failure,
} from "./examine.ts";
import { Random } from "./generate/random.ts";
import { generateProtocol } from "./generate/generateProtocol.ts";
import { findUnstableVerdicts, findLostInHelpers } from "./metamorphic.ts";
import { optionsOf, samplePlans, sampleRefused, type FuzzedPlan } from "./plans.ts";
import type { ProtocolTree } from "./protocolTree.ts";
import { shrink, type Failing } from "./shrink/shrink.ts";
import { Tally } from "./tally.ts";

export interface CampaignOptions {
  readonly firstSeed: number;
  /** Called before each protocol. The campaign ends when it returns false. */
  readonly shouldContinue: () => boolean;
  readonly plans: number;
  readonly effort: Effort;
  /** Metamorphic checks compile a protocol many times, so they run only for seeds that are multiples of this number. */
  readonly metamorphicEvery: number;
  /** The number of refused rewrites to force for each protocol. */
  readonly forced: number;
  readonly shrinkMilliseconds: number;
  /** Replaces the compiler with a mutant, to test the fuzzer. */
  readonly mutant?: Compile;
  /** Called after each protocol. */
  readonly onProtocol?: (tally: Tally, seed: number, failed: boolean) => void;
}

export interface FoundFailure extends Failure {
  readonly seed: number;
  /** The shrunk case, if the failure involves a plan. */
  readonly failing: Failing | undefined;
}

export interface Campaign {
  readonly tally: Tally;
  readonly failures: readonly FoundFailure[];
}

export function runCampaign(options: CampaignOptions): Campaign {
  const tally = new Tally();
  const failures: FoundFailure[] = [];
  for (let seed = options.firstSeed; options.shouldContinue(); seed++) {
    const found = examineSeed(seed, options, tally);
    failures.push(...found);
    options.onProtocol?.(tally, seed, found.length > 0);
  }
  return { tally, failures };
}

function examineSeed(seed: number, options: CampaignOptions, tally: Tally): readonly FoundFailure[] {
  const tree = generateProtocol(seed);
  const alone = (failure: Failure): FoundFailure => ({ ...failure, seed, failing: undefined });
  try {
    const bench = new Workbench(tree);
    tally.protocol(bench.errors.map(({ code, message }) => `seed ${seed}: ${code} ${message}`));
    if (bench.errors.length > 0) return [];
    const itself = examineOriginal(tree, Math.ceil(options.effort.seeds / 4));
    if (itself !== undefined) return [alone(itself)];
    const exploration = bench.explore();
    const possible = optionsOf(exploration);
    tally.options(possible.legal.length, possible.refused.length);
    const random = new Random(seed);
    const isVaried = seed % options.metamorphicEvery === 0;
    const plans = samplePlans(possible, random, options.plans);
    const tried = plans.map((plan, i) => tryPlan({ tree, plan }, bench, options, tally, isVaried && i === 0));
    forceRefused(tree, bench, sampleRefused(possible, random, options.forced), options, tally, seed);
    const unstable = isVaried ? findUnstableVerdicts(tree, exploration) : [];
    if (isVaried) tally.varied(findLostInHelpers(tree, exploration).map((one) => `seed ${seed}: ${one}`));
    const [wrong] = tried.flatMap((failed) => failed ?? []);
    return [
      ...unstable.map((summary) => alone({ kind: "unstable verdict", summary })),
      ...(wrong === undefined ? [] : [{ ...wrong.failure, seed, failing: shrinkFailure(wrong, options) }]),
    ];
  } catch (error) {
    return [alone(exceptionOf(error))];
  }
}

interface Failed {
  readonly start: Failing;
  readonly failure: Failure;
}

function tryPlan(
  start: Failing,
  bench: Workbench,
  { mutant, effort }: CampaignOptions,
  tally: Tally,
  isBuiltTwice: boolean,
): Failed | undefined {
  const { tree, plan } = start;
  const compile: Compile = mutant ?? ((_tree, requested) => bench.compile(requested));
  const { compiled, coverage, failure, answers } = examinePlan(tree, plan, effort, compile);
  tally.plan(plan, compiled, coverage);
  tally.answers(answers);
  if (failure !== undefined) return { start, failure };
  if (!isBuiltTwice || compiled === undefined || isReproducible(tree, plan, compiled)) return undefined;
  return { start, failure: { kind: "nondeterministic build", summary: "Two builds produced different output." } };
}

function shrinkFailure({ start, failure }: Failed, options: CampaignOptions): Failing {
  if (failure.kind === "nondeterministic build") return start;
  const needsFaults = failure.kind === "violation" && !failsAgain(start, failure, options);
  const simulation = { ...start.tree.simulation, faults: needsFaults };
  const deadline = performance.now() + options.shrinkMilliseconds;
  return shrink(
    { ...start, tree: { ...start.tree, simulation } },
    (smaller) => failsAgain(smaller, failure, options),
    () => performance.now() < deadline,
  );
}

/** Tests whether a candidate fails in the same way while its original still refines itself. */
function failsAgain(
  { tree, plan }: Failing,
  { kind, violation }: Failure,
  { effort, mutant }: CampaignOptions,
): boolean {
  const isFaulty = tree.simulation.faults;
  const runs = { seeds: isFaulty ? 0 : effort.seeds * 2, faultySeeds: isFaulty ? effort.faultySeeds * 4 : 0 };
  const { failure } = examinePlan(tree, plan, runs, mutant);
  if (failure?.kind !== kind || failure.violation !== violation) return false;
  return kind !== "violation" || examineOriginal(tree, 5) === undefined;
}

/** Builds refused plans anyway, and records whether the verifier confirms each refusal. */
function forceRefused(
  tree: ProtocolTree,
  bench: Workbench,
  plans: readonly FuzzedPlan[],
  { effort }: CampaignOptions,
  tally: Tally,
  seed: number,
): void {
  for (const plan of plans) {
    const compiled = bench.compile(plan, true);
    const codes = [...new Set(compiled.errors.map(({ code }) => code))];
    const [first] = compiled.errors;
    if (compiled.files.length === 0 || first === undefined) continue;
    const { verdict } = verifyTree({ tree, compiled, seeds: effort.seeds * 3, faults: false });
    const example = `seed ${seed}, ${JSON.stringify(plan.roles)}: ${first.message}`;
    if (verdict !== "nothing exercised") tally.forced(codes, verdict === "counterexample", example);
  }
}
