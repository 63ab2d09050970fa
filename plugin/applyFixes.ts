import { isAutomatic, type Diagnostic, type Edit, type Fix } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { textOutside, textsOf, withEdits } from "./frontend/project/withEdits.ts";
import { validateParameterLists } from "./frontend/validate/validateLanguage.ts";
import { cancellationOf, type CompileOptions } from "./compileOptions.ts";
import type { CompileResult } from "./compileResult.ts";
import { compileForThreads } from "./compileForThreads.ts";
import { fixChecker, isOfLanguage, type Compile } from "./fixes/checkFix.ts";

/** Bounds a run, in case two fixes undo each other. */
const MAX_APPLIED = 50;

export interface AppliedFix {
  readonly diagnostic: Diagnostic;
  readonly fix: Fix;
}

export interface FixResult {
  /** The compilation of the fixed protocol. */
  readonly result: CompileResult;
  /** The fixes in order of application. Each span refers to the source as it was at that point. */
  readonly applied: readonly AppliedFix[];
  /** The changed files, with paths relative to the project's root. */
  readonly changed: readonly { readonly path: string; readonly before: string; readonly text: string }[];
}

/**
 * Applies fixes until none is left, validating each first and recompiling after it. This writes no file.
 */
export function applyFixes(project: OpenProject, options: Omit<CompileOptions, "fixes"> = {}): FixResult {
  let open = project;
  const before = textsOf(open);
  const applied: AppliedFix[] = [];
  const applyNext = (diagnostics: readonly Diagnostic[], compile: Compile): boolean => {
    const next = applied.length < MAX_APPLIED ? findValidFixes(open, diagnostics, compile) : [];
    if (next.length === 0) return false;
    open = withEdits(open, editsOf(next));
    applied.push(...next);
    return true;
  };
  // The analysis is the same with and without these lists, so their fixes need none.
  let hasChanged = true;
  while (hasChanged) hasChanged = applyNext(validateParameterLists(open), validateParameterLists);
  const diagnose: Compile = (edited) => compileForThreads(edited, cancellationOf(options)).diagnostics;
  let result: CompileResult;
  do {
    result = compileForThreads(open, { ...options, fixes: true });
    hasChanged = applyNext(result.diagnostics, diagnose);
  } while (hasChanged);
  const edited = new Set(editsOf(applied).map(({ span }) => span.file));
  const outside = [...edited].flatMap((path) => {
    const text = textOutside(open, path);
    return text === undefined ? [] : [[path, text] as const];
  });
  const changed = [...textsOf(open), ...outside].flatMap(([path, text]) => {
    const old = before.get(path) ?? textOutside(project, path);
    return old === undefined || old === text ? [] : [{ path, before: old, text }];
  });
  return { result, applied, changed };
}

/**
 * Finds the first valid automatic fix of the first diagnostic that has one. The fixes of one rule of the language, and
 * missing `await`s, are tried together first, because a compilation for each would take minutes on a large class.
 */
function findValidFixes(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
  compile: Compile,
): readonly AppliedFix[] {
  const candidates = diagnostics.map((diagnostic) =>
    diagnostic.fixes.filter(isAutomatic).map((fix) => ({ diagnostic, fix })),
  );
  const firsts = candidates.flatMap((fixes) => fixes.slice(0, 1));
  if (firsts.length === 0) return [];
  const confirm = fixChecker(open, diagnostics, compile);
  const works = (diagnostic: Diagnostic, fix: Fix): boolean => confirm(diagnostic, fix) !== undefined;
  const isLocal = (diagnostic: Diagnostic): boolean => isOfLanguage(diagnostic) || diagnostic.code === "RVN461";
  const batch = firsts.filter(
    ({ diagnostic }) => isLocal(diagnostic) && diagnostic.code === firsts[0]?.diagnostic.code,
  );
  const edits = editsOf(batch);
  if (batch.length > 0 && batch.every(({ diagnostic, fix }) => works(diagnostic, { ...fix, edits }))) return batch;
  const single = candidates.flat().find(({ diagnostic, fix }) => works(diagnostic, fix));
  return single === undefined ? [] : [single];
}

function editsOf(fixes: readonly AppliedFix[]): readonly Edit[] {
  return fixes.flatMap(({ fix }) => fix.edits);
}
