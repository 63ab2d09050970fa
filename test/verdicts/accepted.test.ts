/**
 * For each accepted fixture: the rules prove the plan, the output type-checks, the verifier finds no counterexample, and
 * clients receive the same replies from one, two and three partitions.
 */
import {
  checkFixture,
  describeDiagnostic,
  loadBoth,
  printVerification,
  readFixtures,
  removeScratchFolder,
} from "../support/fixtures.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import { byTier } from "../support/tier.ts";
import { compareReplies } from "./partitionCounts.ts";

/** Fifteen runs expose almost every forced wrong rewrite, and the first run exposes most of them (see caught.json). */
const SEEDS = byTier({ standard: 15, long: 100 });
/** Simulated steps with generated clients. The standard budget reveals common false alarms; the long one is a build's. */
const GENERATED_BUDGET = byTier({ standard: 600, long: 7500 });
/** The share of fixtures whose replies must be deterministic, so that comparing them is a meaningful test. */
const MIN_COMPARED_SHARE = 0.9;

const accepted = readFixtures().filter(({ expectation }) => expectation.kind === "accepted");
let compared = 0;

afterAll(removeScratchFolder);

it.each(accepted.map((fixture) => [fixture.name, fixture] as const))("accepts and verifies %s", async (_, fixture) => {
  const checked = checkFixture(fixture);
  expect(checked.errors.map((error) => `${describeDiagnostic(checked.protocol, error)}: ${error.message}`)).toEqual([]);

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
  if (comparison.kind === "equal" && comparison.replies > 0) compared++;

  const { counterexample, brokenOutput, skipped } = await verifyGenerated(fixture, checked, GENERATED_BUDGET);
  expect({ counterexample: counterexample?.problem, brokenOutput, skipped }).toEqual({ skipped: [] });
});

it("compares the replies of most fixtures across partition counts", () => {
  expect(compared).toBeGreaterThan(MIN_COMPARED_SHARE * accepted.length);
});
