/** Compiles a protocol's hot path, and stores it where runs and bundles find it. */
import { resolve } from "node:path";
import {
  type CompiledClass,
  compileProject,
  type CompileResult,
  hotPathOf,
  openProject,
  type OpenProject,
} from "../../plugin/internal.ts";
import { storeCompiled } from "../loader/compiledModules.ts";

/**
 * @param folder The protocol's folder.
 * @returns the roles and components, each with the reason if it keeps the membrane.
 */
export function compileForRuns(folder: string): readonly CompiledClass[] {
  const opened = openProject(resolve(folder));
  if (opened.diagnostics !== undefined) return [];
  return storeHotPath(opened.project, compileProject(opened.project, { typeCheckOutput: false }));
}

/** Does the same for a project that has been analysed already. */
export function storeHotPath(open: OpenProject, result: CompileResult): readonly CompiledClass[] {
  const { modules, classes } = hotPathOf(open, result);
  storeCompiled(open.folder, modules);
  return classes;
}
