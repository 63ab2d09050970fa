import { buildBudget } from "../../tools/build/verificationJob.ts";
import { verifyOutput } from "../../tools/build/verifyOutput.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { fixturePath } from "../support/fixtureFolders.ts";
import {
  checkFixture,
  describeDiagnostic,
  hasSystem,
  loadBoth,
  printVerification,
  removeScratchFolder,
  verifyFixture,
  type CheckedFixture,
  type Fixture,
} from "../support/fixtures.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import { byTier } from "../support/tier.ts";
import { compileOnDisk } from "./compileFixtures.ts";
import { compareReplies, type ReplyComparison } from "./partitionCounts.ts";

/** Fifteen runs expose almost every forced wrong rewrite, and the first run exposes most of them (see caught.json). */
const SEEDS = byTier({ standard: 15, long: 100 });
/** An upper bound: the verifier stops at the first counterexample. */
const SEEDS_WHEN_FORCED = 1000;
/** Enough runs to notice that a fixture marked `not shown` has a counterexample after all. */
const SEEDS_WHEN_NOT_SHOWN = 30;
/** Simulated steps with generated clients. The standard budget reveals common false alarms; the long one is a build's. */
const GENERATED_BUDGET = byTier({ standard: 600, long: 7500 });
/** The share of a shard's fixtures whose replies must be deterministic, so that comparing them is a meaningful test. */
const MIN_COMPARED_SHARE = 0.8;

/** Declares a test for each fixture, which emits its rewrite, checks the output and gives it to the verifier. */
export function describeRewrites(fixtures: readonly Fixture[]): void {
  const comparisons: ReplyComparison[] = [];
  afterAll(removeScratchFolder);

  it.each(fixtures.map((fixture) => [fixturePath(fixture.name), fixture] as const))("%s", async (_, fixture) => {
    if (fixture.expectation.kind === "refused") await expectExposed(fixture, fixture.expectation.notShown);
    else if (fixture.expectation.refuted !== undefined) await expectRefuted(fixture);
    else if (fixture.needsDisk === true) expectBuiltOnDisk(fixture);
    else if (hasSystem(fixture)) comparisons.push(await expectRefinement(fixture));
    else await expectBuilt(fixture);
  });

  it("compares the replies of most fixtures across partition counts", () => {
    const compared = comparisons.filter((one) => one.kind === "equal" && one.replies > 0);
    expect(compared.length).toBeGreaterThan(MIN_COMPARED_SHARE * comparisons.length);
  });
}

/** Forces a refused plan, and expects a counterexample unless the header explains why there is none. */
async function expectExposed(fixture: Fixture, notShown: string | undefined): Promise<void> {
  const forced = checkFixture(fixture, true);
  const seeds = notShown === undefined ? SEEDS_WHEN_FORCED : SEEDS_WHEN_NOT_SHOWN;
  const outcome =
    forced.files.length === 0
      ? `cannot be built: ${forced.errors.map(({ message }) => message).join("\n")}`
      : printVerification(await verifyFixture(fixture, forced, seeds));
  expect(outcome).toMatch(notShown === undefined ? /^counterexample/ : /^(refines|nothing exercised|cannot be built)/);
}

/** Expects no counterexample with the fixture's clients or with generated ones, and the same replies from any number of partitions. */
async function expectRefinement(fixture: Fixture): Promise<ReplyComparison> {
  const checked = expectEmitted(fixture);
  const { system, rewritten } = await loadBoth(fixture, checked);
  const verification = verifySystem({ system, rewritten, seeds: SEEDS });
  expect(printVerification(verification)).toMatch(/^refines/);
  const { coverage } = verification;
  expect(coverage).toMatchObject({ instancesTouched: coverage.instances });
  expect(coverage.completedOperations).toBeGreaterThan(0);
  // A coordinated round is tested only if it conflicts with another activation.
  if (coverage.coordination.begun > 0) expect(coverage.conflictingActivations).toBeGreaterThan(0);

  const comparison = compareReplies(system, rewritten);
  expect(comparison).not.toMatchObject({ kind: "different" });

  const { counterexample, brokenOutput, skipped } = await verifyGenerated(fixture, checked, GENERATED_BUDGET);
  expect({ counterexample: counterexample?.problem, brokenOutput, skipped }).toEqual({ skipped: [] });
  return comparison;
}

/** Verifies a fixture that has no clients of its own as a build would. */
async function expectBuilt(fixture: Fixture): Promise<void> {
  const checked = expectEmitted(fixture);
  const { counterexample, brokenOutput, runs } = await verifyGenerated(fixture, checked, buildBudget(checked.protocol));
  expect({ counterexample: counterexample?.problem, brokenOutput }).toEqual({});
  expect(runs).toBeGreaterThan(0);
}

async function expectRefuted(fixture: Fixture): Promise<void> {
  const checked = expectEmitted(fixture);
  expect((await verifyGenerated(fixture, checked, buildBudget(checked.protocol))).counterexample).toBeDefined();
}

function expectBuiltOnDisk(fixture: Fixture): void {
  const diagnostics = compileOnDisk(fixture, {}, (built) => [...built.diagnostics, ...verifyOutput(built).diagnostics]);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
}

function expectEmitted(fixture: Fixture): CheckedFixture {
  const checked = checkFixture(fixture);
  expect(checked.errors.map((error) => `${describeDiagnostic(checked.protocol, error)}: ${error.message}`)).toEqual([]);
  return checked;
}
