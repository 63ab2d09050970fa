/** Wrong rewrites: the rules refuse them at the right place, and the verifier shows what would have gone wrong. */
import { findAlteredByLsp } from "./lspConversion.ts";
import {
  removeScratchFolder,
  verifyFixture,
  checkFixture,
  printVerification,
  readFixtures,
  findMismatches,
  type Expectation,
  type Fixture,
} from "../support/fixtures.ts";

const SEEDS = 1000;
/** Enough to notice that a rewrite that is said to look right does not. */
const SEEDS_WHEN_NOT_SHOWN = 30;

type Refused = Extract<Expectation, { readonly kind: "refused" }>;

const refused = readFixtures().flatMap((fixture) =>
  fixture.expectation.kind === "refused" ? [[fixture.name, fixture, fixture.expectation] as const] : [],
);

afterAll(removeScratchFolder);

it.each(refused)("%s", async (_name, fixture, expectation) => {
  const judged = checkFixture(fixture);
  expect(findMismatches(judged, expectation.diagnostics)).toEqual([]);
  expect(findAlteredByLsp(judged.errors, fixture.files)).toEqual([]);
  const verdict = await verdictWhenForced(fixture, expectation);
  if (expectation.notShown === undefined) expect(verdict).toMatch(/^counterexample/);
  else expect(verdict).toMatch(/^(refines|nothing exercised|cannot be built)/);
});

async function verdictWhenForced(fixture: Fixture, { notShown }: Refused): Promise<string> {
  const forced = checkFixture(fixture, true);
  if (forced.files.length === 0) return `cannot be built: ${forced.errors.map(({ message }) => message).join("\n")}`;
  return printVerification(await verifyFixture(fixture, forced, notShown === undefined ? SEEDS : SEEDS_WHEN_NOT_SHOWN));
}
