import type { Diagnostic, Fix } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { edited, textsOf } from "./frontend/project/withEdits.ts";
import { validateParameterLists } from "./frontend/validate/validateLanguage.ts";
import { compileProject, type CompileResult } from "./pipeline.ts";
import { fixChecker, type Compile } from "./fixes/checkFix.ts";

/** Bounds a run, in case two fixes undo each other. */
const MAX_APPLIED = 50;

export interface FixResult {
  /** The compilation of the fixed protocol. */
  readonly result: CompileResult;
  /** The fixes in order of application. Each span refers to the source as it was at that point. */
  readonly applied: readonly { readonly diagnostic: Diagnostic; readonly fix: Fix }[];
  /** The changed files, with paths relative to the project's root. */
  readonly changed: readonly { readonly path: string; readonly before: string; readonly text: string }[];
}

/**
 * Applies fixes one at a time until none is left, validating each first and recompiling after it. This edits the open project
 * in memory and writes no file.
 */
export function applyFixes(project: OpenProject): FixResult {
  let open = project;
  const before = textsOf(open);
  const applied: { readonly diagnostic: Diagnostic; readonly fix: Fix }[] = [];
  const applyOne = (diagnostics: readonly Diagnostic[], compile: Compile): boolean => {
    const next = applied.length < MAX_APPLIED ? findValidFix(open, diagnostics, compile) : undefined;
    if (next === undefined) return false;
    open = edited(open, next.fix.edits);
    applied.push(next);
    return true;
  };
  // The analysis is the same with and without these lists, so their fixes need none.
  while (applyOne(validateParameterLists(open), validateParameterLists));
  let result = compileProject(open, { fixes: true });
  while (applyOne(result.diagnostics, (changed) => compileProject(changed).diagnostics))
    result = compileProject(open, { fixes: true });
  const changed = [...textsOf(open)].flatMap(([path, text]) => {
    const old = before.get(path);
    return old === undefined || old === text ? [] : [{ path, before: old, text }];
  });
  return { result, applied, changed };
}

/**
 * Finds the first valid fix of the first diagnostic that has one. It skips fixes that add an assumption or suppress a
 * diagnostic, because only the author can make those decisions.
 */
function findValidFix(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
  compile: Compile,
): { readonly diagnostic: Diagnostic; readonly fix: Fix } | undefined {
  if (diagnostics.every(({ fixes }) => fixes.length === 0)) return undefined;
  const works = fixChecker(open, diagnostics, compile);
  for (const diagnostic of diagnostics) {
    const fixes = diagnostic.fixes.filter(
      ({ addsAssumption, suppresses }) => addsAssumption !== true && suppresses !== true,
    );
    const fix = fixes.find((one) => works(diagnostic, one));
    if (fix !== undefined) return { diagnostic, fix };
  }
  return undefined;
}
