/** Applies fixes, one after the other, for as long as there is one that mends something. */
import type { Diagnostic, Fix } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { edited, textsOf, typeErrorsOf } from "./frontend/project/withEdits.ts";
import { compileProject, type CompileResult } from "./pipeline.ts";
import { checkFix, type Before } from "./fixes/checkFix.ts";

/** So many fixes are applied in one run: a pair of them that undo each other comes to an end. */
const MOST_APPLIED = 50;

export interface Fixed {
  /** What there is to say about the protocol as it is now. */
  readonly result: CompileResult;
  /** What was applied, in this order, and to which diagnostics of the protocol as it was by then. */
  readonly applied: readonly { readonly diagnostic: Diagnostic; readonly fix: Fix }[];
  /** The files that came to differ, by paths relative to the root. */
  readonly changed: readonly { readonly path: string; readonly before: string; readonly text: string }[];
}

/**
 * Each fix is tried before it is applied, and the protocol compiled again after it. Nothing is written: the open project has
 * the new texts.
 */
export function applyFixes(given: OpenProject): Fixed {
  let open = given;
  const before = textsOf(open);
  const applied: { readonly diagnostic: Diagnostic; readonly fix: Fix }[] = [];
  let result = compileProject(open, { fixes: true });
  while (applied.length < MOST_APPLIED) {
    const next = firstThatMends(open, result.diagnostics);
    if (next === undefined) break;
    open = edited(open, next.fix.edits);
    applied.push(next);
    result = compileProject(open, { fixes: true });
  }
  const changed = [...textsOf(open)].flatMap(([path, text]) => {
    const old = before.get(path);
    return old === undefined || old === text ? [] : [{ path, before: old, text }];
  });
  return { result, applied, changed };
}

/**
 * The first fix that is right, of the first diagnostic that has one; those that came with a diagnostic are tried here. Nobody
 * but the author promises anything, or says that a diagnostic does not matter.
 */
function firstThatMends(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
): { readonly diagnostic: Diagnostic; readonly fix: Fix } | undefined {
  const compile = (changed: OpenProject): readonly Diagnostic[] => compileProject(changed).diagnostics;
  if (diagnostics.every(({ fixes }) => fixes.length === 0)) return undefined;
  const before: Before = { diagnostics, typeErrors: new Set(typeErrorsOf(open)) };
  for (const diagnostic of diagnostics) {
    const fixes = diagnostic.fixes.filter(
      ({ addsAssumption, suppresses }) => addsAssumption !== true && suppresses !== true,
    );
    const fix = fixes.find((one) => checkFix(open, diagnostic, one, before, compile));
    if (fix !== undefined) return { diagnostic, fix };
  }
  return undefined;
}
