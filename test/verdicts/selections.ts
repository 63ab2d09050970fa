/** Divides the corpus among the test files. */
import { fixturePath } from "../support/fixtureFolders.ts";
import { hasSystem, readFixtures, type Fixture } from "../support/fixtures.ts";

/** The number of test files in each of the folders `standard` and `full`. Jest runs them in parallel. */
export const SHARDS = { standard: 2, full: 4 } as const;

export const ALL = readFixtures();

/** For each rule, the shortest fixture of each kind that has its own clients: accepted, and exposed when forced. */
export const REPRESENTATIVES = ALL.filter((fixture) => isOrdinary(fixture) && hasSystem(fixture))
  .toSorted((a, b) => lengthOf(a) - lengthOf(b))
  .filter((fixture, i, sorted) => sorted.findIndex((other) => kindOf(other) === kindOf(fixture)) === i);

/** @param shard A number from 1 to the tier's entry in {@link SHARDS}. */
export function shardOf(tier: keyof typeof SHARDS, shard: number): readonly Fixture[] {
  return ALL.filter((fixture) => tierOf(fixture) === tier).filter((_, i) => i % SHARDS[tier] === shard - 1);
}

/** `npm test` has the fixtures with nothing to simulate, and the representatives of the others. */
function tierOf(fixture: Fixture): keyof typeof SHARDS {
  const isSimulated = fixture.expectation.kind === "accepted" || hasSystem(fixture);
  return isSimulated && !REPRESENTATIVES.includes(fixture) ? "full" : "standard";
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
