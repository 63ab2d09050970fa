/** Does the work of `riven build` for a service that starts from its sources, and reports to standard error. */
import { dirname, join, relative } from "node:path";
import { coloursFor, isError, renderDiagnostics, sourceFiles } from "../../plugin/diagnostics/index.ts";
import { OUTPUT_FOLDER, relativePath, writeEmitted } from "../../plugin/internal.ts";
import { compileCached } from "../build/compilation.ts";
import { verifyOutput } from "../build/verifyOutput.ts";
import { explainWriteErrors } from "./folder.ts";
import { describeVerdict } from "./verify/describeVerification.ts";

/** @throws Error with the diagnostics, if one of them is an error. */
export function buildService(module: string): void {
  const cwd = process.cwd();
  const log = (text: string): void => void process.stderr.write(`${text}\n`);
  const result = compileCached(dirname(module), { whenSlow: log }).built();
  const { root, folder, files } = result;
  const verified = verifyOutput(result);
  const diagnostics = [...result.diagnostics, ...verified.diagnostics];
  const rendered = renderDiagnostics(diagnostics, sourceFiles(root, cwd));
  if (diagnostics.some(isError)) throw new Error(`riven build has refused ${relative(cwd, module)}.\n\n${rendered}`);
  explainWriteErrors(cwd, () => writeEmitted(root, relativePath(root, join(folder, OUTPUT_FOLDER)), files));
  if (diagnostics.length > 0) log(`${rendered}\n`);
  log(describeVerdict(verified, coloursFor(false)));
}
