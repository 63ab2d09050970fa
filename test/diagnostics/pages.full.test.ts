/** Checks docs/diagnostics against the compiler. `npx tsx test/diagnostics/refresh.ts` updates the generated blocks. */
import { readdirSync, readFileSync } from "node:fs";
import { catalog } from "../../plugin/diagnostics/catalog.ts";
import { PAGES } from "../../plugin/diagnostics/pageOf.ts";
import { readPage } from "../../plugin/diagnostics/readPage.ts";
import { checkExample, codesOf, expectedCodes } from "./checkExample.ts";
import { CODES, INDEX, refreshedIndex, refreshedPage } from "./generatedBlocks.ts";
import { styleViolations } from "./style.ts";
import { WORKLOADS } from "../../scripts/docs/workloads.ts";
import { byTier } from "../support/tier.ts";

/** The refusals whose failure no simulated run shows. Each page explains why. */
const NOT_SIMULATED = ["RVN260", "RVN263", "RVN310", "RVN320", "RVN371", "RVN382", "RVN383"];
/** The example is a service, which has no workload. The fixtures of isolated entries have the forced runs. */
const OF_SERVICES = ["RVN370"];
/** Code in place has no simulator. test/runtime/ahead forces these uses past the checker. */
const IN_PLACE = ["RVN270", "RVN271", "RVN272", "RVN273", "RVN274", "RVN275", "RVN278"];

/** These examples need a build in a child process, which takes seconds. The tests of `riven build` produce the same codes. */
const SLOW = ["RVN278", "RVN432", "RVN435", "RVN460", "RVN461", "RVN462", "RVN463"];
const CHECKED = byTier({ standard: CODES.filter((code) => !SLOW.includes(code)), nightly: CODES });

it.each(CHECKED)("%s is reported for its wrong example as quoted, and not for its right example", (code) => {
  const page = readPage(code);
  const diagnostics = checkExample(page.wrong);
  expect(codesOf(diagnostics)).toEqual(expectedCodes(code));
  expect(checkExample(page.right).map(({ message }) => message)).toEqual([]);
  expect(page.markdown).toBe(refreshedPage(code, page));
  expect(diagnostics.flatMap(styleViolations)).toEqual([]);
});

it("has one page for each code, and a current index", () => {
  expect(readdirSync(PAGES).sort()).toEqual(["README.md", ...CODES.map((code) => `${code}.md`)].sort());
  expect(readFileSync(INDEX, "utf8")).toBe(refreshedIndex());
});

it("gives every code a unique name, a default label and default help", () => {
  expect(new Set(CODES.map((code) => catalog[code].name)).size).toBe(CODES.length);
  expect(CODES.filter((code) => catalog[code].label === "" || catalog[code].help === "")).toEqual([]);
});

it("has a title, an explanation and help on every page", () => {
  const incomplete = CODES.filter((code) => {
    const { title, explanation, help } = readPage(code);
    return [title, explanation, help].includes("");
  });
  expect(incomplete).toEqual([]);
});

it("gives every refused rewrite a sequence diagram, and a workload if a run can show the failure", () => {
  const refusals = CODES.filter(
    (code) => catalog[code].severity === "error" && ["decoupling", "partitioning"].includes(catalog[code].group),
  );
  expect(refusals.filter((code) => !readPage(code).markdown.includes("sequenceDiagram"))).toEqual([]);
  expect(refusals.filter((code) => WORKLOADS[code] === undefined)).toEqual(
    [...NOT_SIMULATED, ...OF_SERVICES, ...IN_PLACE].sort(),
  );
});
