/**
 * Right rewrites: the rules accept them, TypeScript accepts what is emitted, no schedule tells it from the original, and clients are told
 * the same by one, two and three partitions.
 */
import { answersByPartitions } from "./answersByPartitions.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import {
  removeScratchFolder,
  describeDiagnostic,
  verifyFixture,
  checkFixture,
  loadBoth,
  printVerification,
  readFixtures,
} from "../support/fixtures.ts";

/** Of 270 wrong rewrites all but two are caught within so many runs, most of them by the first (caught.json). */
const SEEDS = 15;
/** In steps: enough to notice a false alarm that is common. `RIVEN_BUDGET=7500` spends as much as a build does. */
const GENERATED_BUDGET = Number(process.env["RIVEN_BUDGET"] ?? 600);

const accepted = readFixtures().filter(({ expectation }) => expectation.kind === "accepted");

/** Of the protocols: what clients are told is determined by what they ask, and so can be compared. */
const DETERMINED = 0.9;
let determined = 0;

afterAll(removeScratchFolder);

it.each(accepted.map((fixture) => [fixture.name, fixture] as const))("%s", async (_name, fixture) => {
  const judged = checkFixture(fixture);
  expect(
    judged.errors.map((diagnostic) => `${describeDiagnostic(judged.protocol, diagnostic)}: ${diagnostic.message}`),
  ).toEqual([]);
  const verification = await verifyFixture(fixture, judged, SEEDS);
  const told = printVerification(verification);
  expect(told).toMatch(/^refines/);
  const { instancesTouched, instances: parts, completedOperations, coordination, conflictingActivations } = verification.coverage;
  expect(`${told}\nparts: ${String(instancesTouched)}`).toContain(`parts: ${String(parts)}`);
  expect(completedOperations).toBeGreaterThan(0);
  // What all partitions do, and nothing else notices, shows nothing.
  if (coordination.begun > 0) expect(conflictingActivations).toBeGreaterThan(0);
  const { system, rewritten } = await loadBoth(fixture, judged);
  const answers = answersByPartitions(system, rewritten);
  expect(answers).not.toMatchObject({ kind: "different" });
  if (answers.kind === "equal" && answers.answers > 0) determined++;
  const { counterexample, brokenOutput, skipped } = await verifyGenerated(fixture, judged, GENERATED_BUDGET);
  expect({ counterexample: counterexample?.problem, brokenOutput, skipped }).toEqual({ skipped: [] });
});

it("has compared what most of them say with one, two and three partitions", () => {
  expect(determined).toBeGreaterThan(DETERMINED * accepted.length);
});
