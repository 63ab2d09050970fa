/** Shrinks, replays and renders counterexamples of rewrites that were forced past the static checker. */
import { coloursFor } from "../../../../plugin/diagnostics/renderText.ts";
import {
  parseCounterexampleFile,
  printCounterexampleFile,
} from "../../../../tools/verify/counterexample/counterexampleFile.ts";
import { renderDiagramAsSvg } from "../../../../tools/verify/counterexample/render/renderSvg.ts";
import { renderDiagramAsText } from "../../../../tools/verify/counterexample/render/renderText.ts";
import { replay, explainCounterexample, shrinkViolation, verifySystem } from "../../../../tools/verify/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../../runtime/system/system.ts";
import { removeScratchFolder, checkFixture, loadBoth, readFixture } from "../../../support/fixtures.ts";
import { golden } from "./golden.ts";

afterAll(removeScratchFolder);

interface Systems {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem;
}

function load(name: string): Promise<Systems> {
  const fixture = readFixture(name);
  return loadBoth(fixture, checkFixture(fixture, true));
}

function shrink(systems: Systems, budget = 1000): ReturnType<typeof shrinkViolation> & { readonly seed: number } {
  const [violation] = verifySystem({ ...systems, seeds: 300 }).violations;
  if (violation === undefined) throw new Error("The forced rewrite has no violation.");
  return { ...shrinkViolation({ ...systems, budget }, violation), seed: violation.seed };
}

/** The maximum number of steps after shrinking. Each diagram fits on one screen. */
const SHRUNK = [
  ["acks-without-key", 4],
  ["likes-taken-back", 12],
  ["bid-over-the-limit-answers-each-time", 12],
  ["arrivals-stored-in-three-cellars", 14],
] as const;

test.each(SHRUNK)(
  "shrinks %s deterministically to at most %i steps that reproduce the violation",
  async (name, most) => {
    const systems = await load(name);
    const { counterexample, effort, seed } = shrink(systems);
    expect({ seed, ...effort, few: effort.stepsAfter <= most }).toMatchObject({ few: true });
    expect(effort.stepsAfter).toBeLessThan(effort.stepsBefore);
    const { setup, choices, problem } = counterexample;
    const again = replay({ ...systems, ...setup, choices });
    expect(again).toMatchObject({ verdict: "counterexample", kind: problem.kind, summary: problem.summary });
    expect(shrink(systems).counterexample).toEqual(counterexample);
  },
);

test("leaves a run unchanged when the budget or the time limit is 0", async () => {
  const systems = await load("acks-without-key");
  const { effort, seed } = shrink(systems, 0);
  expect(effort).toMatchObject({ tried: 0, stepsAfter: effort.stepsBefore });
  expect(shrinkViolation({ ...systems, budget: 1000, timeLimit: 0 }, { seed }).effort).toEqual(effort);
});

test("finds no violation in the original", async () => {
  const { system } = await load("acks-without-key");
  const choices = { schedule: [], network: [], workload: [], faults: [], batches: [], drivers: [] };
  const setup = { seed: 1, clients: 1, operations: 1, partitions: undefined, faults: false };
  expect(replay({ system, rewritten: undefined, ...setup, choices })).toEqual({ verdict: "refines" });
  expect(explainCounterexample({ system }, { setup, choices })).toBeUndefined();
  expect(() => shrinkViolation({ system, budget: 10 }, { seed: 1 })).toThrow("has no violation");
});

test.each(SHRUNK.map(([name]) => name))("renders %s as in the golden files", async (name) => {
  const systems = await load(name);
  const file = golden(`${name}.json`, () =>
    printCounterexampleFile({ protocol: ".", workload: "declared", ...shrink(systems).counterexample }),
  );
  const shown = explainCounterexample(systems, parseCounterexampleFile(file));
  if (shown?.diagram === undefined)
    throw new Error("The counterexample no longer reproduces. UPDATE_GOLDEN=1 finds another.");
  const { diagram } = shown;
  const text = [150, 100]
    .map((width) => renderDiagramAsText(diagram, { width, colours: coloursFor(false) }))
    .join(`\n\n${"=".repeat(100)}\n\n`);
  expect(`${text}\n`).toBe(golden(`${name}.txt`, () => `${text}\n`));
  // On a terminal that is too narrow, lines overflow instead of becoming empty.
  for (const width of [0, 20, 40])
    expect(renderDiagramAsText(diagram, { width, colours: coloursFor(false) })).toContain("the rewritten system");
  const svg = renderDiagramAsSvg(diagram);
  expect(svg).toBe(golden(`${name}.svg`, () => svg));
  for (const line of text.split("\n")) expect(line.length).toBeLessThanOrEqual(150);
});
