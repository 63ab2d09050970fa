/** What `riven check` says about an example: compiled in memory, or, where it is about the project, in a folder. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { verifyOutput } from "../../tools/build/verifyOutput.ts";
import type { Code } from "../../plugin/diagnostics/codes.ts";
import { BUILD, TERMINAL, type ExampleFiles } from "../../plugin/diagnostics/examples/example.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { renderDiagnostic } from "../../plugin/diagnostics/render.ts";
import { openInMemory } from "../../plugin/frontend/project/openInMemory.ts";
import { openProject } from "../../plugin/frontend/project/openProject.ts";
import { compile, compileProject } from "../../plugin/pipeline.ts";
import { writeTemporaryProject } from "../support/temporaryProject.ts";

export function checkExample(files: ExampleFiles): readonly Diagnostic[] {
  const command = files[TERMINAL];
  if (command === BUILD) return buildInFolder(files);
  return command === undefined ? compileProject(openInMemory(files)).diagnostics : checkInFolder(files, command);
}

function buildInFolder({ [TERMINAL]: _, ...files }: ExampleFiles): readonly Diagnostic[] {
  const root = writeTemporaryProject(files);
  try {
    const compiled = compile(root);
    return [...compiled.diagnostics, ...verifyOutput(compiled).diagnostics];
  } finally {
    rmSync(root, { recursive: true });
  }
}

function checkInFolder({ [TERMINAL]: _, ...files }: ExampleFiles, command: string): readonly Diagnostic[] {
  const root = mkdtempSync(join(tmpdir(), "riven-example-"));
  const before = process.cwd();
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    process.chdir(root);
    return openProject(command.split(" ").at(-1) ?? ".").diagnostics ?? [];
  } finally {
    process.chdir(before);
    rmSync(root, { recursive: true });
  }
}

/** The diagnostic that an example is about, as it is printed, but for the pointer to its page. */
export function printDiagnostic(code: Code, diagnostics: readonly Diagnostic[], files: ExampleFiles): string {
  const diagnostic = diagnostics.find((one) => one.code === code);
  if (diagnostic === undefined) throw new Error(`The wrong example of ${code} does not get ${code}.`);
  const printed = renderDiagnostic(diagnostic, { text: (path) => files[path], name: (path) => path }, false);
  return printed.replace(/\n\nriven explain \w+ tells more\.$/, "");
}
