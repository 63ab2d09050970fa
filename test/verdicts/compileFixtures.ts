/** Compiles fixtures in the cheapest way that gives their verdicts. */
import { rmSync } from "node:fs";
import { compile, compileProject, type CompileOptions, type CompileResult } from "../../plugin/pipeline.ts";
import { sourcesOf, toChecked, type CheckedFixture, type Fixture } from "../support/fixtures.ts";
import { MAX_OPEN, openInMemory } from "../support/openInMemory.ts";
import { writeTemporaryProject } from "../support/temporaryProject.ts";

/** Checking the output would discard the type checker that a batch shares. describeRewrites.ts checks it. */
export const VERDICT_ONLY: CompileOptions = { typeCheckOutput: false };

/** Divides fixtures into batches that can be open at once. */
export function inBatches(fixtures: readonly Fixture[]): readonly (readonly Fixture[])[] {
  const length = Math.ceil(fixtures.length / MAX_OPEN);
  return Array.from({ length }, (_, i) => fixtures.slice(i * MAX_OPEN, (i + 1) * MAX_OPEN));
}

/** Opens a batch as one TypeScript program, and returns a function that compiles one of its fixtures. */
export function openBatch(batch: readonly Fixture[]): (fixture: Fixture) => CheckedFixture {
  const inMemory = batch.filter(({ needsDisk }) => needsDisk !== true);
  const projects = new Map(inMemory.map((fixture) => [fixture, openInMemory(sourcesOf(fixture))]));
  return (fixture) => {
    const project = projects.get(fixture);
    return project === undefined
      ? compileOnDisk(fixture, VERDICT_ONLY, toChecked)
      : toChecked(compileProject(project, VERDICT_ONLY));
  };
}

/** Compiles a fixture in a temporary project, which exists until `use` returns. */
export function compileOnDisk<T>({ files }: Fixture, options: CompileOptions, use: (result: CompileResult) => T): T {
  const lib = ["es2023", "esnext.decorators", "dom"];
  const root = writeTemporaryProject(files, { lib, noUncheckedIndexedAccess: false });
  try {
    return use(compile(root, options));
  } finally {
    rmSync(root, { recursive: true });
  }
}
