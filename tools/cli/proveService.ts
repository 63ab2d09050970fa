/** Checks a service that starts from its sources, and reports to standard error. It loads no verifier. */
import { dirname, relative } from "node:path";
import { type Diagnostic, isError, renderDiagnostics, sourceFiles } from "../../plugin/diagnostics/index.ts";
import {
  checkApplication,
  checkPlain,
  openForNode,
  openProject,
  type OpenProject,
  rootOfDiagnostics,
  printPlainModule,
  provedAmong,
  withOnly,
} from "../../plugin/internal.ts";
import type { ProofOfService } from "../../plugin/link/cacheWorker.ts";
import { applicationAround } from "../../plugin/link/checkedApplication.ts";

/** The two forms of the module that stands for the build of a plain service. */
export interface ProvedModules extends Pick<ProofOfService, "inputs"> {
  readonly module: string;
  readonly commonjs: string;
}

/**
 * Checks one service as `riven check` does, and leaves its tests to `riven build`. Returns undefined unless it runs plain.
 *
 * @throws Error with the diagnostics, if one of them is an error.
 */
export function proveService(module: string, name: string): ProvedModules | undefined {
  const result = checkProject(
    dirname(module),
    (project) => checkPlain(project, name),
    (checked) => checked?.diagnostics.some(isError) === false,
  );
  const proved = provedAmong(result?.services).find((service) => service.name === name);
  if (result === undefined || proved === undefined) return undefined;
  const rendered = renderDiagnostics(result.diagnostics, sourceFiles(result.root, process.cwd()));
  if (result.diagnostics.some(isError))
    throw new Error(`riven check has refused ${relative("", module)}.\n\n${rendered}`);
  if (result.diagnostics.length > 0) process.stderr.write(`${rendered}\n\n`);
  const { plain, inputs, searched } = proved;
  return {
    // Any module could become one of those that the proof has searched.
    inputs: [...inputs, ...searched, ...(searched.length > 0 ? applicationAround(dirname(module)) : [])],
    module: printPlainModule(plain, "module", name),
    commonjs: printPlainModule(plain, "commonjs", name),
  };
}

/** Checks a folder first without the browser's types. Only a pass counts there, so an error is that of `riven check`. */
function checkProject<T>(
  folder: string,
  check: (project: OpenProject) => T,
  passes: (result: T) => boolean,
): T | undefined {
  const forNode = openForNode(folder);
  if (forNode !== undefined) {
    const result = check(forNode);
    if (passes(result)) return result;
  }
  const opened = openProject(folder);
  return opened.diagnostics === undefined ? check(opened.project) : undefined;
}

/**
 * Repeats the checks of a build that depend on the application's modules.
 *
 * @param service Leaves out the other services, as its proof has done.
 * @throws Error with the diagnostics.
 */
export function requireFittingApplication(folder: string, service?: string): void {
  const check = (project: OpenProject): readonly Diagnostic[] =>
    checkApplication(service === undefined ? project : withOnly(project, service));
  const diagnostics = checkProject(folder, check, (found) => found.length === 0) ?? [];
  if (diagnostics.length > 0)
    throw new Error(renderDiagnostics(diagnostics, sourceFiles(rootOfDiagnostics(folder), process.cwd())));
}
