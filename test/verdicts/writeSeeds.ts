/**
 * Searches for the seeds that expose the forced plans, and records them in seeds.json.
 *
 *     npm run generate -- seeds                   the fixtures that have no seed yet
 *     npm run generate -- seeds --only '^locks'   also those that match; `.` matches all
 */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { compileProject } from "../../plugin/pipeline.ts";
import {
  readFixtures,
  removeScratchFolder,
  sourcesOf,
  toChecked,
  verifyFixture,
  type Fixture,
} from "../support/fixtures.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { needsSeed, readSeeds, SEEDS_FILE } from "./seeds.ts";

const MAX_RUNS = 1000;

async function findSeed(fixture: Fixture): Promise<number | undefined> {
  console.error(`Forcing ${fixture.name}`);
  const forced = toChecked(compileProject(openInMemory(sourcesOf(fixture)), { forceUnsafe: true }));
  if (forced.files.length === 0) return undefined;
  const { violations } = await verifyFixture(fixture, forced, MAX_RUNS);
  return violations[0]?.seed;
}

const { only } = parseArgs({ options: { only: { type: "string" } } }).values;
const previous = readSeeds();
const seeds: Record<string, number> = {};
for (const fixture of readFixtures().filter(needsSeed)) {
  const isSelected = only !== undefined && new RegExp(only).test(fixture.name);
  const known = isSelected ? undefined : previous[fixture.name];
  const seed = known ?? (await findSeed(fixture));
  if (seed === undefined) {
    console.error(`No run exposes ${fixture.name}. Aim its clients at the fault, or explain it in "// not shown:".`);
    process.exitCode = 1;
  } else {
    seeds[fixture.name] = seed;
  }
}
removeScratchFolder();
writeFileSync(SEEDS_FILE, `${JSON.stringify(seeds, null, 2)}\n`);
