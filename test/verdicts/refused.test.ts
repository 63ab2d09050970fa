/** For each refused fixture: the rules refuse it at the expected place, and the verifier exposes the forced rewrite. */
import {
  findMismatches,
  openFixture,
  printVerification,
  readFixtures,
  removeScratchFolder,
  verifyFixture,
  type CheckedFixture,
} from "../support/fixtures.ts";
import { findAlteredByLsp } from "./lspConversion.ts";
import { findStyleViolations, readSnapshot, renderSnapshot } from "./snapshots.ts";

/** An upper bound: the verifier stops at the first counterexample. */
const SEEDS = 1000;
/** Enough runs to notice that a fixture marked `not shown` has a counterexample after all. */
const SEEDS_WHEN_NOT_SHOWN = 30;

const refused = readFixtures().flatMap((fixture) =>
  fixture.expectation.kind === "refused" ? [[fixture.name, fixture, fixture.expectation] as const] : [],
);

afterAll(removeScratchFolder);

describe.each(refused)("%s", (name, fixture, { diagnostics, notShown }) => {
  let checked: CheckedFixture;
  let forced: CheckedFixture;

  beforeAll(() => {
    const compile = openFixture(fixture);
    checked = compile(false);
    forced = compile(true);
  });

  it("is refused with the expected codes and places", () => {
    expect(findMismatches(checked, diagnostics)).toEqual([]);
    expect(findAlteredByLsp(checked.errors, fixture.files)).toEqual([]);
  });

  it("has readable diagnostics that match the snapshot (npm run generate -- snapshots)", () => {
    expect(findStyleViolations(checked.errors)).toEqual([]);
    expect(renderSnapshot(fixture, checked.errors)).toBe(readSnapshot(name));
  });

  it(`has ${notShown === undefined ? "a" : "no"} counterexample when it is forced`, async () => {
    const outcome =
      forced.files.length === 0
        ? `cannot be built: ${forced.errors.map(({ message }) => message).join("\n")}`
        : printVerification(
            await verifyFixture(fixture, forced, notShown === undefined ? SEEDS : SEEDS_WHEN_NOT_SHOWN),
          );
    expect(outcome).toMatch(
      notShown === undefined ? /^counterexample/ : /^(refines|nothing exercised|cannot be built)/,
    );
  });
});
