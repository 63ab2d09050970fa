/** What the commands for clusters and the simulator do about plain services, which a build prepares only for threads. */
import { join } from "node:path";
import { isError, renderDiagnostics, sourceFiles } from "../../plugin/diagnostics/index.ts";
import {
  compareEmitted,
  type CompileResult,
  describeThreadsOnly,
  OUTPUT_FOLDER,
  provedAmong,
  relativePath,
  writeEmitted,
} from "../../plugin/internal.ts";
import { verifyOutput } from "../build/verifyOutput.ts";
import { UsageError } from "../usageError.ts";
import { displayPath, explainWriteErrors } from "./folder.ts";
import type { Io } from "./io.ts";

/**
 * Warns of each service that runs on threads only.
 *
 * @throws UsageError if the folder has no other.
 */
export function requireComponents({ protocol, services, diagnostics, folder }: CompileResult, io: Io): void {
  const lines = describeThreadsOnly(services);
  if (protocol.roles.length > 0) {
    for (const line of lines) io.err(`warning: ${line} This command leaves it out.\n`);
    return;
  }
  const path = displayPath(folder, io.cwd);
  if (lines.length > 0)
    throw new UsageError(
      lines.join("\n"),
      [
        "This command needs a service that a cluster can run. For one on threads:",
        `  riven check ${path} shows its keys, and how each method is routed.`,
        `  riven build ${path} tests it.`,
        "  To measure the gain, put the application under load: once with the service, and once with the plain class.",
      ].join("\n"),
    );
  const error = diagnostics.find(isError);
  if (error !== undefined)
    throw new UsageError(
      `The service in ${path} has an error: ${error.message} (${error.code}).`,
      `Run riven check ${path} for details.`,
    );
}

/**
 * Builds a folder with plain services, unless that has been done. An application that runs from its sources never has.
 *
 * @throws UsageError if the tests of the build fail.
 */
export function buildOnDemand(compiled: CompileResult | undefined, io: Io): void {
  if (compiled === undefined || provedAmong(compiled.services).length === 0 || compiled.files.length === 0) return;
  const { root, folder, files } = compiled;
  const output = relativePath(root, join(folder, OUTPUT_FOLDER));
  if (compareEmitted(root, output, files).length === 0) return;
  const path = displayPath(folder, io.cwd);
  io.err(`Building ${displayPath(join(folder, OUTPUT_FOLDER), io.cwd)}.\n`);
  if (verifyOutput(compiled).diagnostics.some(isError))
    throw new UsageError(`A service in ${path} has failed its tests.`, `Run riven build ${path} for details.`);
  explainWriteErrors(io.cwd, () => writeEmitted(root, output, files));
}

/** @throws UsageError if the verifier refutes the components of a plain service. */
export function requireVerifiedComponents(compiled: CompileResult, io: Io): void {
  if (provedAmong(compiled.services).every(({ threadsOnly }) => threadsOnly !== undefined)) return;
  const onStart = (): void => io.err("Verifying the partitions of a cluster. That is needed once after each edit.\n");
  const { diagnostics } = verifyOutput(compiled, onStart, "cluster");
  if (diagnostics.length > 0) io.err(`${renderDiagnostics(diagnostics, sourceFiles(compiled.root, io.cwd))}\n`);
  if (diagnostics.some(isError))
    throw new UsageError("The verifier has refused the partitions of a cluster.", "The service still runs on threads.");
}
