/** Compiles fixtures in the cheapest way that gives their verdicts. */
import { rmSync } from "node:fs";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import type { CompileOptions } from "../../plugin/compileOptions.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compile } from "../../plugin/compile.ts";
import { sourcesOf, type Fixture } from "../support/fixtures.ts";
import { MAX_OPEN, openInMemory } from "../support/openInMemory.ts";
import { writeTemporaryProject } from "../support/temporaryProject.ts";

/** Checking the output takes a type checker of its own, whereas a batch shares one for its verdicts. */
export const VERDICT_ONLY: CompileOptions = { typeCheckOutput: false };

/** Divides fixtures into batches that can be open at once. */
export function inBatches(fixtures: readonly Fixture[]): readonly (readonly Fixture[])[] {
  const length = Math.ceil(fixtures.length / MAX_OPEN);
  return Array.from({ length }, (_, i) => fixtures.slice(i * MAX_OPEN, (i + 1) * MAX_OPEN));
}

/** Opens a batch as one TypeScript program. The result omits the fixtures that need {@link compileOnDisk}. */
export function openBatch(batch: readonly Fixture[]): Map<Fixture, OpenProject> {
  const inMemory = batch.filter(({ needsDisk }) => needsDisk !== true);
  return new Map(inMemory.map((fixture) => [fixture, openInMemory(sourcesOf(fixture))]));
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
