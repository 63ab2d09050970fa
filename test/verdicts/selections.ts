/** Divides the corpus among the test files. */
import { fixturePath } from "../support/fixtureFolders.ts";
import { hasSystem, readFixtures, type Fixture } from "../support/fixtures.ts";

/** Each of the folders `static` and `simulated` has this many test files, which Jest runs in parallel. */
export const SHARDS = 4;

export const ALL = readFixtures();

/** The fixtures with a rewrite to simulate. Only a fixture's own clients are aimed at the fault of a refused plan. */
const SIMULATED = ALL.filter((fixture) => fixture.expectation.kind === "accepted" || hasSystem(fixture));

/** For each rule, the shortest fixture of each kind that has its own clients: accepted, and exposed when forced. */
export const REPRESENTATIVES = SIMULATED.filter((fixture) => isOrdinary(fixture) && hasSystem(fixture))
  .toSorted((a, b) => lengthOf(a) - lengthOf(b))
  .filter((fixture, i, sorted) => sorted.findIndex((other) => kindOf(other) === kindOf(fixture)) === i);

export const OTHER_SIMULATED = SIMULATED.filter((fixture) => !REPRESENTATIVES.includes(fixture));

/** @param shard A number from 1 to {@link SHARDS}. */
export function shardOf(fixtures: readonly Fixture[], shard: number): readonly Fixture[] {
  return fixtures.filter((_, i) => i % SHARDS === shard - 1);
}

function isOrdinary({ expectation, needsDisk }: Fixture): boolean {
  const exception = expectation.kind === "accepted" ? expectation.refuted : expectation.notShown;
  return needsDisk !== true && exception === undefined;
}

function lengthOf({ files }: Fixture): number {
  return Object.values(files).join("").length;
}

function kindOf(fixture: Fixture): string {
  const [rule, verdict] = fixturePath(fixture.name).split("/");
  return [rule, verdict].join();
}
