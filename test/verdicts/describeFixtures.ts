/** Compiles each fixture once, and checks its verdict, its output and a simulation of that output. */
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { buildBudget } from "../../tools/build/verificationJob.ts";
import { verifyOutput } from "../../tools/build/verifyOutput.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { fixturePath } from "../support/fixtureFolders.ts";
import {
  findMismatches,
  hasSystem,
  loadBoth,
  printVerification,
  removeScratchFolder,
  toChecked,
  verifyFixture,
  type CheckedFixture,
  type Fixture,
} from "../support/fixtures.ts";
import { SHORT_BUDGET, verifyGenerated } from "../support/generatedClients.ts";
import { byTier, isNightly } from "../support/tier.ts";
import { compileOnDisk, inBatches, openBatch, VERDICT_ONLY } from "./compileFixtures.ts";
import { findAlteredByLsp } from "./lspConversion.ts";
import { compareReplies, type ReplyComparison } from "./partitionCounts.ts";
import { readSeeds } from "./seeds.ts";
import { REPRESENTATIVES } from "./selections.ts";
import { findStyleViolations, readSnapshot, renderSnapshot } from "./snapshots.ts";

/** Runs with the fixture's own clients. The first few expose most wrong rewrites; see seeds.json. */
const RUNS = byTier({ standard: 8, nightly: 30 });
/** Enough runs to notice that a fixture marked `not shown` has a counterexample after all. */
const RUNS_WHEN_NOT_SHOWN = 30;
/** A fixture marked `refuted` may need a rare pair of values, such as 0 and -0, which the budget of a build can miss. */
const REFUTATION_BUDGET = 30_000;
/** The share of the fixtures whose replies must be deterministic, so that comparing them is a meaningful test. */
const MIN_COMPARED_SHARE = 0.8;

const seeds = readSeeds();

/** Declares a test for each fixture. The corpus's README lists what it checks. */
export function describeFixtures(fixtures: readonly Fixture[]): void {
  const comparisons: ReplyComparison[] = [];
  afterAll(removeScratchFolder);

  for (const batch of inBatches(fixtures)) {
    let projects: Map<Fixture, OpenProject> | undefined;
    it.each(batch.map((fixture) => [fixturePath(fixture.name), fixture] as const))("%s", async (_, fixture) => {
      projects ??= openBatch(batch);
      const project = projects.get(fixture);
      // Otherwise every batch's type checker would stay in memory.
      projects.delete(fixture);
      const { expectation } = fixture;
      if (project === undefined) checkOnDisk(fixture);
      else if (expectation.kind === "refused") await checkRefused(fixture, project, expectation.notShown);
      else if (expectation.refuted !== undefined) await checkRefuted(fixture, project);
      else await checkAccepted(fixture, project, comparisons);
    });
  }

  it("compares the replies of most fixtures across partition counts", () => {
    const compared = comparisons.filter((comparison) => comparison.kind === "equal" && comparison.replies > 0);
    expect(compared.length).toBeGreaterThanOrEqual(Math.floor(MIN_COMPARED_SHARE * comparisons.length));
  });
}

/** Expects exactly the errors of the header, readable and as in the snapshot (`npm run generate -- snapshots`). */
function expectVerdict(fixture: Fixture, checked: CheckedFixture): void {
  const { name, files, expectation } = fixture;
  expect(findMismatches(checked, expectation.kind === "accepted" ? [] : expectation.diagnostics)).toEqual([]);
  if (expectation.kind === "accepted") return;
  expect(findAlteredByLsp(checked.errors, files)).toEqual([]);
  expect(findStyleViolations(checked.errors)).toEqual([]);
  expect(renderSnapshot(fixture, checked.errors)).toBe(readSnapshot(name));
}

function checkOnDisk(fixture: Fixture): void {
  compileOnDisk(fixture, {}, (compiled) => {
    expectVerdict(fixture, toChecked(compiled));
    expect(verifyOutput(compiled).diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  });
}

/** @param comparisons Receives the comparison of the replies, if the fixture has its own clients. */
async function checkAccepted(fixture: Fixture, project: OpenProject, comparisons: ReplyComparison[]): Promise<void> {
  const checked = toChecked(compileProject(project));
  expectVerdict(fixture, checked);
  if (hasSystem(fixture)) comparisons.push(await expectRefinement(fixture, checked));
  // On a push, one kind of clients must do for most fixtures.
  if (isNightly || !hasSystem(fixture) || REPRESENTATIVES.includes(fixture)) await expectBuilt(fixture, checked);
}

/** Forcing the plan repeats only the rules, because the project keeps the analysis of its handlers. */
async function checkRefused(fixture: Fixture, project: OpenProject, notShown: string | undefined): Promise<void> {
  expectVerdict(fixture, toChecked(compileProject(project, VERDICT_ONLY)));
  // Only a fixture's own clients are aimed at its fault.
  if (!hasSystem(fixture)) return;
  if (notShown === undefined) await expectExposed(fixture, project);
  else if (isNightly) await expectNotShown(fixture, project);
}

async function expectExposed(fixture: Fixture, project: OpenProject): Promise<void> {
  const help = `If the fixture or the simulator has changed, run: npm run generate -- seeds --only '^${fixture.name}$'`;
  const firstSeed = seeds[fixture.name];
  if (firstSeed === undefined) throw new Error(`The fixture has no recorded seed. ${help}`);
  const forced = toChecked(compileProject(project, { ...VERDICT_ONLY, forceUnsafe: true }));
  const { verdict } = verifySystem({ ...(await loadBoth(fixture, forced)), firstSeed, seeds: 1 });
  if (verdict !== "counterexample") throw new Error(`The recorded seed does not expose the forced plan. ${help}`);
}

async function expectNotShown(fixture: Fixture, project: OpenProject): Promise<void> {
  const forced = toChecked(compileProject(project, { forceUnsafe: true }));
  const cannotBeBuilt = forced.files.length === 0;
  if (cannotBeBuilt) return;
  const verification = await verifyFixture(fixture, forced, RUNS_WHEN_NOT_SHOWN);
  expect(printVerification(verification)).toMatch(/^(refines|nothing exercised)/);
}

/** Expects no counterexample with the fixture's clients, and the same replies from any number of partitions. */
async function expectRefinement(fixture: Fixture, checked: CheckedFixture): Promise<ReplyComparison> {
  const { system, rewritten } = await loadBoth(fixture, checked);
  const verification = verifySystem({ system, rewritten, seeds: RUNS });
  expect(printVerification(verification)).toMatch(/^refines/);
  const { coverage } = verification;
  expect(coverage).toMatchObject({ instancesTouched: coverage.instances });
  expect(coverage.completedOperations).toBeGreaterThan(0);
  // A coordinated round is tested only if it conflicts with another activation.
  if (coverage.coordination.begun > 0) expect(coverage.conflictingActivations).toBeGreaterThan(0);

  const comparison = compareReplies(system, rewritten);
  expect(comparison).not.toMatchObject({ kind: "different" });
  return comparison;
}

/** Verifies the output with generated clients, as a build does. */
async function expectBuilt(fixture: Fixture, checked: CheckedFixture): Promise<void> {
  // Without clients of its own, a fixture has no other simulation.
  const budget = isNightly && !hasSystem(fixture) ? buildBudget(checked.protocol) : SHORT_BUDGET;
  const { counterexample, brokenOutput, runs, skipped } = await verifyGenerated(fixture, checked, budget);
  expect({ counterexample: counterexample?.problem, brokenOutput }).toEqual({});
  if (hasSystem(fixture)) expect(skipped).toEqual([]);
  else expect(runs).toBeGreaterThan(0);
}

async function checkRefuted(fixture: Fixture, project: OpenProject): Promise<void> {
  const checked = toChecked(compileProject(project));
  expectVerdict(fixture, checked);
  const { counterexample } = await verifyGenerated(fixture, checked, REFUTATION_BUDGET);
  expect(counterexample).toBeDefined();
}
