import { readFileSync } from "node:fs";
import { join } from "node:path";
import transformer from "../../tools/build/transformer.ts";
import { renderDiagnostics } from "../../plugin/diagnostics/render.ts";
import { sourceFiles } from "../../plugin/diagnostics/sourceFiles.ts";
import type { Integration } from "./integration.ts";

/** Opens the Jest transformer, which throws all errors as one text in the terminal format. */
export function openJest(project: string): Integration {
  const report = (folder: string): readonly string[] => {
    const file = join(project, folder, "run.ts");
    try {
      transformer.process(readFileSync(file, "utf8"), file, {
        configString: "",
        instrument: false,
        supportsStaticESM: true,
      });
      return [];
    } catch (error) {
      return [withoutFixes(error instanceof Error ? error.message : String(error))];
    }
  };
  return {
    name: "Jest transformer",
    expected: (diagnostics) => {
      const errors = diagnostics.filter(({ severity }) => severity === "error");
      return errors.length === 0 ? [] : [withoutFixes(renderDiagnostics(errors, sourceFiles(project, process.cwd())))];
    },
    report: (folders) => Promise.resolve(folders.map(report)),
    stop: () => Promise.resolve(),
  };
}

/** Removes the fixes, which the transformer omits because each needs a trial compilation. */
function withoutFixes(text: string): string {
  return text.replace(/^fix: .*\n(?: {5}.*\n)*/gm, "");
}
