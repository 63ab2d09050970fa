import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Code } from "../../plugin/diagnostics/catalog.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { Example } from "../../plugin/diagnostics/readPage.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { openProject } from "../../plugin/frontend/project/openProject.ts";
import { compile } from "../../plugin/compile.ts";
import { compileForThreads } from "../../plugin/compileForThreads.ts";
import { findAheadModules, seemsToImportAhead } from "../../plugin/loader/findAheadModules.ts";
import { rewriteInPlace } from "../../plugin/loader/rewriteInPlace.ts";
import { checkInPlace } from "../../tools/build/buildInPlace.ts";
import { verifyOutput } from "../../tools/build/verifyOutput.ts";
import { writeTemporaryProject } from "../support/temporaryProject.ts";

/** The additional codes that the error in a wrong example inevitably produces. */
const SECONDARY_CODES: Partial<Record<Code, readonly Code[]>> = {
  RVN150: ["RVN106"],
  RVN431: ["RVN130"],
};

/** Returns the sorted codes that the wrong example of `code` must produce. */
export function expectedCodes(code: Code): readonly Code[] {
  return [code, ...(SECONDARY_CODES[code] ?? [])].sort();
}

/** Returns the distinct codes of `diagnostics`, sorted. */
export function codesOf(diagnostics: readonly Diagnostic[]): readonly Code[] {
  return [...new Set(diagnostics.map(({ code }) => code))].sort();
}

/** Several pages share one right example. */
const cache = new Map<string, readonly Diagnostic[]>();

/** Returns the diagnostics of an example. Only examples with a command are written to disk. */
export function checkExample(example: Example): readonly Diagnostic[] {
  const key = JSON.stringify([example.command, Object.entries(example.files).sort()]);
  const diagnostics = cache.get(key) ?? diagnose(example);
  cache.set(key, diagnostics);
  return diagnostics;
}

function diagnose({ files, command }: Example): readonly Diagnostic[] {
  if (command === undefined) return compileForThreads(openInMemory(files)).diagnostics;
  if (Object.values(files).some(seemsToImportAhead)) return checkApplication(files, command === "riven build");
  return command === "riven build" ? buildOnDisk(files) : openOnDisk(files, command.split(" ").at(-1) ?? ".");
}

function checkApplication(files: Example["files"], isLinked: boolean): readonly Diagnostic[] {
  const root = writeTemporaryProject(files);
  try {
    const modules = findAheadModules(root);
    if (!isLinked) return checkInPlace(modules).flatMap(({ diagnostics }) => diagnostics);
    const [file = ""] = modules;
    return rewriteInPlace(readFileSync(file, "utf8"), file)?.application.diagnostics as readonly Diagnostic[];
  } finally {
    rmSync(root, { recursive: true });
  }
}

function buildOnDisk(files: Example["files"]): readonly Diagnostic[] {
  const root = writeTemporaryProject(files);
  try {
    const compiled = compile(root);
    return [...compiled.diagnostics, ...verifyOutput(compiled).diagnostics];
  } finally {
    rmSync(root, { recursive: true });
  }
}

function openOnDisk(files: Example["files"], folder: string): readonly Diagnostic[] {
  const root = mkdtempSync(join(tmpdir(), "riven-example-"));
  const cwd = process.cwd();
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    process.chdir(root);
    return openProject(folder).diagnostics ?? [];
  } finally {
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  }
}
