/** The corpus has the layout that its README describes. */
import { readdirSync } from "node:fs";
import { catalog, isCode } from "../../plugin/diagnostics/catalog.ts";
import { fixturePath } from "../support/fixtureFolders.ts";
import { REFUSAL_CLASSES, type Expectation } from "../support/fixtures.ts";
import { needsSeed, readSeeds } from "./seeds.ts";
import { ALL, SHARDS } from "./selections.ts";

const MIN_FIXTURES_PER_CLASS = 3;
/** A type error or an internal error would refuse a plan for the wrong reason. */
const ACCIDENTAL_CODES = ["RVN100", "RVN430"];

const refusals = ALL.flatMap(({ expectation }) => (expectation.kind === "refused" ? [expectation] : []));

function folderFor(expectation: Expectation): string {
  if (expectation.kind === "accepted") return "accepted";
  const code = expectation.diagnostics[0]?.code ?? "";
  return `refused/${isCode(code) ? catalog[code].name : code}`;
}

it("files each fixture under its verdict and the name of its first error", () => {
  const belowRule = ALL.map(({ name }) => fixturePath(name).replace(/^[^/]+\//, ""));
  expect(belowRule).toEqual(ALL.map(({ name, expectation }) => `${folderFor(expectation)}/${name}`));
});

it("expects no accidental refusal", () => {
  const expected = refusals.flatMap(({ diagnostics }) => diagnostics);
  expect(expected.filter(({ code }) => ACCIDENTAL_CODES.includes(code))).toEqual([]);
});

it.each(REFUSAL_CLASSES)("has several fixtures of the class: %s", (reason) => {
  expect(refusals.filter((one) => one.reason === reason).length).toBeGreaterThanOrEqual(MIN_FIXTURES_PER_CLASS);
});

it.each(Object.entries(SHARDS))("has a test file for each shard in %s", (folder, count) => {
  expect(readdirSync(`test/verdicts/${folder}`)).toHaveLength(count);
});

it("records a seed for exactly the fixtures that need one (npm run generate -- seeds)", () => {
  expect(Object.keys(readSeeds())).toEqual(ALL.filter(needsSeed).map(({ name }) => name));
});
