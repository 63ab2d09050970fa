/**
 * Measures how many runs the verifier needs to expose a forced rewrite, and records that in caught.json.
 *
 *     npm run generate -- fixture-results                   measures the fixtures that have no measurement yet
 *     npm run generate -- fixture-results --only '^locks'   also measures those that match; `.` matches all
 */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import {
  checkFixture,
  hasSystem,
  readFixtures,
  removeScratchFolder,
  verifyFixture,
  type Fixture,
} from "../support/fixtures.ts";
import { MAX_RUNS, MEASUREMENTS, readMeasurements, type Measurement } from "./measurements.ts";

async function measure(fixture: Fixture): Promise<Measurement> {
  process.stderr.write(`Measuring ${fixture.name}\n`);
  const forced = checkFixture(fixture, true);
  if (forced.files.length === 0) return { built: false };
  const [violation] = (await verifyFixture(fixture, forced, MAX_RUNS)).violations;
  return violation === undefined
    ? { built: true, after: null }
    : { built: true, kind: violation.kind, after: violation.runs };
}

const { only } = parseArgs({ options: { only: { type: "string" } } }).values;
const refused = readFixtures()
  .filter(hasSystem)
  .filter(({ expectation }) => expectation.kind === "refused");
const previous = readMeasurements();
const measurements: Record<string, Measurement> = {};
for (const fixture of refused) {
  const isSelected = only !== undefined && new RegExp(only).test(fixture.name);
  measurements[fixture.name] = (isSelected ? undefined : previous[fixture.name]) ?? (await measure(fixture));
}
removeScratchFolder();
writeFileSync(MEASUREMENTS, `${JSON.stringify(measurements, null, 2)}\n`);
