/** Records the frontend's output for all inputs of the mutation tests. This takes a minute, so it runs once. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openInMemory } from "../support/openInMemory.ts";
import { openProject } from "../../plugin/frontend/project/openProject.ts";
import { readPlans } from "../../plugin/frontend/read/readPlans.ts";
import { readProtocol } from "../../plugin/frontend/read/readProtocol.ts";
import { roleDeclarations } from "../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { validateLanguage } from "../../plugin/frontend/validate/validateLanguage.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { catalog, isCode } from "../../plugin/diagnostics/catalog.ts";
import { readPage } from "../../plugin/diagnostics/readPage.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { readRefusedSamples } from "../samples/refused/refusedSamples.ts";
import { folderOfSample, SAMPLES } from "../samples/sampleNames.ts";
import { readFixtures, sourcesOf, type Fixture as Folder } from "../support/fixtures.ts";
import { readSource, type SourceModel } from "../support/readSource.ts";
import { findMismatches } from "../support/expectedDiagnostics.ts";
import { bundleTests, testFiles } from "./loadTests.ts";
import { sourceKey, type Example, type Fixture, type Recordings, type Sample } from "./recordings.ts";

/**
 * @param known Earlier recordings, which are reused for unchanged inputs.
 * @param log Receives progress messages.
 */
export async function record(known: Recordings | undefined, log: (line: string) => void): Promise<Recordings> {
  const folders = [...readFixtures(), ...readRefusedSamples()];
  const fixtures = new Map(folders.map((folder) => [folder.name, recordFixture(folder, known)]));
  const usable = [...fixtures.values()].filter(({ testsRules }) => testsRules).length;
  log(`${String(usable)} of ${String(fixtures.size)} fixtures test the rules.`);
  const examples = recordExamples(known);
  const usableExamples = [...examples.values()].filter(({ diagnostics }) => diagnostics !== undefined).length;
  log(`${String(usableExamples)} of ${String(examples.size)} diagnostic examples test the rules.`);
  const samples = known?.samples ?? new Map(SAMPLES.map((name) => [name, recordSample(name)]));
  const tests = testFiles()
    .map((file) => readFileSync(file, "utf8"))
    .join("\n");
  const before = { fixtures, examples, samples, sources: known?.sources ?? new Map<string, SourceModel>(), tests };
  const sources = known?.tests === tests ? known.sources : await recordSources(before);
  log(`${String(samples.size)} samples and ${String(sources.size)} unit test protocols are recorded.`);
  return { fixtures, examples, samples, sources, tests };
}

function recordFixture({ name, files, expectation }: Folder, known: Recordings | undefined): Fixture {
  const sources = sourcesOf({ files });
  const text = JSON.stringify(sources);
  const same = known?.fixtures.get(name);
  if (same?.text === text) return same;
  const open = openInMemory(sources);
  const protocol = readProtocol(open);
  const { plans, diagnostics } = readPlans(open, roleDeclarations(open.sources));
  const before = [...validateLanguage(open), ...diagnostics].filter(isError);
  const expected = expectation.kind === "accepted" ? [] : expectation.diagnostics;
  const errors = applyPlans(protocol, plans).diagnostics.filter(isError);
  const testsRules = before.length === 0 && findMismatches({ protocol, errors }, expected).length === 0;
  return { text, protocol, plans, expected, testsRules };
}

/** Several examples share their corrected version, which is recorded only once. */
function recordExamples(known: Recordings | undefined): ReadonlyMap<string, Example> {
  const sides = Object.keys(catalog)
    .filter(isCode)
    .flatMap((code) => {
      const { right, wrong } = readPage(code);
      return [
        { name: `${code}, right`, ...right },
        { name: `${code}, wrong`, ...wrong },
      ];
    });
  const byText = new Map(
    sides.filter(({ command }) => command === undefined).map((side) => [JSON.stringify(side.files), side]),
  );
  return new Map(
    [...byText].map(([text, { name, files }]) => [name, recordExample(text, files, known?.examples.get(name))]),
  );
}

function recordExample(text: string, files: Readonly<Record<string, string>>, same: Example | undefined): Example {
  if (same?.text === text) return same;
  const open = openInMemory(files);
  const protocol = readProtocol(open);
  const { plans, diagnostics } = readPlans(open, roleDeclarations(open.sources));
  const isTheirs = validateLanguage(open).length === 0 && diagnostics.length === 0;
  return { text, protocol, plans, diagnostics: isTheirs ? applyPlans(protocol, plans).diagnostics : undefined };
}

function isError({ severity }: Diagnostic): boolean {
  return severity === "error";
}

function recordSample(name: string): Sample {
  const opened = openProject(join(process.cwd(), folderOfSample(name)));
  if (opened.diagnostics !== undefined) throw new Error(`${folderOfSample(name)} cannot be opened.`);
  const { protocol, plans, rewrite } = compileProject(opened.project, { emit: false });
  return { protocol, plans, rewrite };
}

/** Runs the unit tests to discover the protocols that they read. */
async function recordSources(recordings: Recordings): Promise<ReadonlyMap<string, SourceModel>> {
  const sources = new Map<string, SourceModel>();
  const evaluate = await bundleTests();
  const tests = evaluate({
    recordings,
    readSource: (source, plan) => {
      const key = sourceKey(source, plan);
      const read = sources.get(key) ?? recordings.sources.get(key) ?? readSource(source, plan);
      sources.set(key, read);
      return read;
    },
    onChecked: () => undefined,
    watch: (_mutants, value) => value,
    Memory: WeakMap,
  });
  for (const { name, run } of tests) {
    try {
      await run();
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      const hint = "If the frontend has changed since the last time, leave out --reuse.";
      throw new Error(`Cannot test mutants: "${name}" fails on the unmutated code. ${hint}\n${why}`, { cause: error });
    }
  }
  return sources;
}
