/** Checks and rewrites code that uses `Ahead`, as `riven explain` does. */
import { relative } from "pathe";
import { compileInPlace } from "../../../../plugin/compileInPlace.ts";
import { isError } from "../../../../plugin/diagnostics/diagnostic.ts";
import { locateApplication, openApplication } from "../../../../plugin/frontend/inPlace/application.ts";
import { firstTypeErrors } from "../../../../plugin/frontend/unreadableCode.ts";
import { describeAhead } from "../../../../plugin/describe/describeAhead.ts";
import type { Generated } from "../api.ts";

/** @param modules Absolute paths. */
export function generateInPlace(modules: readonly string[]): Generated {
  const located = locateApplication(modules);
  if ("diagnostics" in located) return { ...located, files: [] };
  const open = openApplication(located);
  // In a project, `tsc` or the editor reports these.
  const typeErrors = firstTypeErrors(
    open,
    modules.flatMap((path) => open.program.getSourceFile(path) ?? []),
  );
  if (typeErrors.length > 0) return { diagnostics: typeErrors, files: [] };
  const { root, diagnostics, handlers, emit } = compileInPlace(open);
  if (diagnostics.some(isError)) return { diagnostics, files: [] };
  const files = emit().flatMap(({ file, code, component }) => [
    ...[...(component?.modules ?? [])].map(([sliced, text]) => ({ path: pathIn("workers", sliced), text })),
    { path: pathIn("application", file), text: code },
  ]);
  function pathIn(folder: string, file: string): string {
    return `${folder}/${relative(root, file)}`;
  }
  return { diagnostics, files, summary: handlers.map(describeAhead) };
}
