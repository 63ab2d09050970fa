/**
 * Writes the pages of all diagnostics, and what came of running their examples:
 *
 *     npm run docs:diagnostics                      all of them
 *     npm run docs:diagnostics -- --only RVN301     runs the example of that code only; what is known of the others stays;
 *                                                   may be given several times
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { format, resolveConfig } from "prettier";
import { catalog, type Code } from "../../plugin/diagnostics/codes.ts";
import { halfCodes } from "../../plugin/diagnostics/codes/decoupling/halves.ts";
import { orderAndCrashCodes } from "../../plugin/diagnostics/codes/decoupling/orderAndCrashes.ts";
import { orderOfArrivalCodes } from "../../plugin/diagnostics/codes/decoupling/orderOfArrival.ts";
import { sendCodes } from "../../plugin/diagnostics/codes/decoupling/sends.ts";
import { sharedStateCodes } from "../../plugin/diagnostics/codes/decoupling/sharedState.ts";
import { columnCodes } from "../../plugin/diagnostics/codes/partitioning/columns.ts";
import { copyCodes } from "../../plugin/diagnostics/codes/partitioning/copies.ts";
import { keyFunctionCodes } from "../../plugin/diagnostics/codes/partitioning/functions.ts";
import { orderAndTimeCodes } from "../../plugin/diagnostics/codes/partitioning/orderAndTime.ts";
import { spreadStateCodes } from "../../plugin/diagnostics/codes/partitioning/state.ts";
import type { ExampleRun } from "../../plugin/diagnostics/examples/example.ts";
import { PAGES } from "../../plugin/diagnostics/pageOf.ts";
import type { Scenario } from "../../plugin/diagnostics/scenario.ts";
import { scenarios } from "../../plugin/diagnostics/scenarios.ts";
import { explainCounterexample, shrinkViolation, verifySystem } from "../../tools/verify/index.ts";
import { clearWorkshop } from "../support/fixtures.ts";
import { checkExample, printDiagnostic } from "./checkExample.ts";
import { renderIndex, renderPage } from "./renderPage.ts";
import { buildExample } from "./runExample.ts";
import { tellRun } from "./tellRun.ts";

const RUNS = 1000;

/** The files that runs are recorded in, and of which codes: as many as there are files of codes that can be run. */
const RECORDS: Readonly<Record<string, object>> = {
  "decoupling/halves": halfCodes,
  "decoupling/orderAndCrashes": orderAndCrashCodes,
  "decoupling/orderOfArrival": orderOfArrivalCodes,
  "decoupling/sends": sendCodes,
  "decoupling/sharedState": sharedStateCodes,
  "partitioning/columns": columnCodes,
  "partitioning/copies": copyCodes,
  "partitioning/functions": keyFunctionCodes,
  "partitioning/orderAndTime": orderAndTimeCodes,
  "partitioning/state": spreadStateCodes,
};

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { only: { type: "string", multiple: true } } });
  const codes = Object.keys(catalog) as Code[];
  const recorded: Record<string, Scenario> = {};
  for (const code of codes) {
    const { run } = catalog[code].example;
    const scenario = (values.only?.includes(code) ?? true) ? await scenarioOf(code, run) : scenarios[code];
    if (scenario !== undefined) recorded[code] = scenario;
    process.stderr.write(`\r${code}`);
  }
  process.stderr.write("\n");
  clearWorkshop();
  for (const [name, ofCodes] of Object.entries(RECORDS)) await record(name, Object.keys(ofCodes), recorded);
  const folder = join(process.cwd(), PAGES);
  mkdirSync(folder, { recursive: true });
  for (const file of readdirSync(folder)) rmSync(join(folder, file));
  for (const code of codes) {
    const { wrong } = catalog[code].example;
    const page = renderPage(code, printDiagnostic(code, checkExample(wrong), wrong), recorded[code]);
    writeFileSync(join(folder, `${code}.md`), page);
  }
  writeFileSync(join(folder, "README.md"), renderIndex());
}

/** What the wrong example does when it is built all the same; the right one must not do anything of the kind. */
async function scenarioOf(code: Code, run: ExampleRun | undefined): Promise<Scenario | undefined> {
  if (run === undefined) return undefined;
  const { wrong, right } = catalog[code].example;
  const mended = await buildExample(`${code}-right`, right, { ...run, client: run.rightClient ?? run.client });
  if (mended === undefined || verifySystem({ ...mended, seeds: RUNS }).verdict === "counterexample") {
    throw new Error(`The right example of ${code} cannot be built, or is not right.`);
  }
  const forced = await buildExample(`${code}-wrong`, wrong, run);
  const [violation] = forced === undefined ? [] : verifySystem({ ...forced, seeds: RUNS }).violations;
  if (forced === undefined || violation === undefined) throw new Error(`Nothing shows that ${code} is wrong.`);
  const { counterexample } = shrinkViolation({ ...forced, budget: RUNS }, violation);
  const shown = explainCounterexample(forced, counterexample);
  if (shown?.diagram === undefined) throw new Error(`The run that shows ${code} cannot be shown again.`);
  return tellRun(shown.diagram, shown.problem);
}

/** The runs of one file of codes, in a file of the same name. */
async function record(
  name: string,
  codes: readonly string[],
  found: Readonly<Record<string, Scenario>>,
): Promise<void> {
  const text = `/** What came of running the wrong examples all the same. Made by \`npm run docs:diagnostics\`. */
import type { Scenario } from "../../scenario.ts";

export const scenarios: { readonly [code: string]: Scenario } = ${JSON.stringify(
    Object.fromEntries(codes.flatMap((code) => (found[code] === undefined ? [] : [[code, found[code]]]))),
  )};
`;
  const file = join(process.cwd(), "plugin/diagnostics/scenarios", `${name}.ts`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, await format(text, { ...(await resolveConfig(file)), parser: "typescript" }));
}

await main();
