import { compileForThreads } from "./compileForThreads.ts";
import { timer, type CompileOptions } from "./compileOptions.ts";
import { emptyResult, type CompileResult } from "./compileResult.ts";
import { openProject } from "./frontend/project/openProject.ts";
import { withClusters } from "./withClusters.ts";

/**
 * Compiles the protocol in a folder, without writing any file. Problems in the protocol or its plan are returned as
 * diagnostics.
 *
 * @param folder The folder that contains the protocol and its optional `riven.plan.ts`.
 * @example
 * ```ts
 * import { compile } from "riven/compiler";
 *
 * const { diagnostics, files } = compile("protocols/voting");
 * for (const { code, message } of diagnostics) console.log(code, message);
 * console.log(files.map(({ path }) => path));
 * ```
 */
export function compile(folder: string, options: CompileOptions = {}): CompileResult {
  const pass = timer(options);
  const opened = pass("openProject", () => openProject(folder));
  if (opened.diagnostics !== undefined) return emptyResult(folder, opened.diagnostics);
  return withClusters(opened.project, compileForThreads(opened.project, options), options);
}
