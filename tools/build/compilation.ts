/**
 * The compilation of a protocol on disk, which `check`, `build`, `verify` and the commands that run it share through a
 * cache.
 */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { Diagnostic } from "../../plugin/diagnostics/index.ts";
import {
  type CompileOptions,
  compileForThreads,
  type CompileResult,
  deriveSchema,
  emptyResult,
  openProject,
  type OpenProject,
  provedAmong,
  withClusters,
  withFixes,
} from "../../plugin/internal.ts";
import { openCompilationCache } from "./compilationCache.ts";

export interface Compilation {
  /** What `riven check` shows. */
  readonly result: CompileResult;
  /** Returns what `riven build` writes. Only for a plain service does that take more work. */
  readonly built: () => CompileResult;
  /** False if the folder holds no protocol that could be opened. The result then has only diagnostics. */
  readonly isOpen: boolean;
  /** Returns the diagnostics with the fixes that have been tested. */
  readonly diagnosticsWithFixes: () => readonly Diagnostic[];
  /** Returns the schema, which the result lacks if it has errors. */
  readonly schema: () => ProtocolSchema;
}

/** The options that leave the result as it is. */
type Progress = Pick<CompileOptions, "beforePass" | "beforeHandler" | "whenSlow" | "beforeFix" | "hasTime">;

/** @param folder Absolute path of the protocol's folder. */
export function compileCached(folder: string, options: Progress = {}): Compilation {
  const remember = openCompilationCache(folder);
  const open = once(() => {
    options.beforePass?.("openProject");
    return openProject(folder);
  });
  const project = (): OpenProject => {
    const opened = open();
    if (opened.diagnostics !== undefined) throw new Error(`There is no protocol in ${folder}.`);
    return opened.project;
  };
  const compile = once(() => {
    const { diagnostics } = open();
    if (diagnostics !== undefined) return { result: emptyResult(folder, diagnostics), isOpen: false };
    return { result: compileForThreads(project(), options), isOpen: true };
  });
  const { result, isOpen } = remember("result", compile);
  // The search for fixes needs the syntax trees and the analysis behind a result, which the cache does not keep.
  const findFixes = (): readonly Diagnostic[] =>
    withFixes(project(), compile().result, options, compileForThreads).diagnostics;
  const built = once(() =>
    provedAmong(result.services).length === 0
      ? result
      : remember("built", () => withClusters(project(), result, options)),
  );
  return {
    result,
    built,
    isOpen,
    diagnosticsWithFixes: () =>
      isOpen && result.diagnostics.length > 0 ? remember("fixes", findFixes, options.hasTime) : result.diagnostics,
    schema: () => built().schema ?? remember("schema", () => deriveSchema(project(), built().protocol)),
  };
}

function once<T extends object>(compute: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= compute());
}
