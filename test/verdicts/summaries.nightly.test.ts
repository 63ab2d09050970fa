/**
 * Few fixtures are large enough to be summarised, so these tests force that. Whatever a summary proves, the precise analysis
 * must prove too, with the same warnings and the same output.
 */
import { UnfinishedInitialisation } from "../../plugin/core/interpreter/unfinishedInitialisation.ts";
import { analyseProject } from "../../plugin/frontend/read/analyseRoles.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { fixturePath } from "../support/fixtureFolders.ts";
import { sourcesOf, type Fixture } from "../support/fixtures.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { inBatches, VERDICT_ONLY } from "./compileFixtures.ts";
import { ALL } from "./selections.ts";

class NeedsPrecision extends Error {}

/**
 * Returns the result that rests on summaries. There is none if the compiler goes on to the precise analysis, or if it
 * refuses the modules before it reaches a handler.
 */
function compileSummarised(open: OpenProject): CompileResult | undefined {
  let readings = 0;
  const beforePass = (pass: string): void => {
    if (pass === "readProtocol" && ++readings > 1) throw new NeedsPrecision();
  };
  try {
    analyseProject(open, { precision: "summary" });
    return compileProject(open, { ...VERDICT_ONLY, beforePass });
  } catch (error) {
    if (error instanceof NeedsPrecision || error instanceof UnfinishedInitialisation) return undefined;
    throw error;
  }
}

function visibleIn({ diagnostics, files }: CompileResult): object {
  return { diagnostics: diagnostics.map(({ code, span }) => `${code} at ${span.file}:${String(span.line)}`), files };
}

let proved = 0;

for (const batch of inBatches(ALL.filter(({ needsDisk }) => needsDisk !== true))) {
  let projects: ReadonlyMap<Fixture, OpenProject> | undefined;
  it.each(batch.map((fixture) => [fixturePath(fixture.name), fixture] as const))("%s", (_, fixture) => {
    projects ??= new Map(batch.map((one) => [one, openInMemory(sourcesOf(one))]));
    const open = projects.get(fixture) as OpenProject;
    const summarised = compileSummarised(open);
    if (summarised === undefined) return;
    proved += 1;
    expect(visibleIn(summarised)).toEqual(visibleIn(compileProject(open, { ...VERDICT_ONLY, precise: true })));
  });
}

it("proves many plans by summaries alone", () => {
  expect(proved).toBeGreaterThan(100);
});
