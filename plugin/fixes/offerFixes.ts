/** Attaches to diagnostics the changes that mend them. Costs a compilation for each change that is tried. */
import { withLineEndings } from "../diagnostics/applyEdits.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { textsOf, typeErrorsOf } from "../frontend/project/withEdits.ts";
import type { FixContext } from "./candidate.ts";
import { checkFix, type Before, type Compile } from "./checkFix.ts";
import { proposeFixes } from "./proposeFixes.ts";

/** So many changes are tried in one run; the diagnostics that none are left for have their help in words. */
export const MOST_CHECKED = 24;

/** So many are tried for one diagnostic, so that the first one does not use up what is there for all. */
const MOST_FOR_ONE = 8;

/** So many are worth choosing from. */
const MOST_OFFERED = 3;

/**
 * The diagnostics, with the fixes that were tried and found to mend them.
 *
 * @param open Its syntax trees are rebuilt: those taken from it before cannot be used after.
 * @param compile Compiles what is open, and offers nothing.
 * @param isWanted Left out: every diagnostic gets its fixes. Editors ask for those of the diagnostic at the cursor.
 */
export function offerFixes(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
  { protocol, plans }: Pick<FixContext, "protocol" | "plans">,
  compile: Compile,
  isWanted: (diagnostic: Diagnostic) => boolean = () => true,
): readonly Diagnostic[] {
  const context: FixContext = { protocol, plans, texts: textsOf(open) };
  const proposed = diagnostics.map((diagnostic) =>
    isWanted(diagnostic) ? proposeFixes(diagnostic, context).map((fix) => withLineEndings(fix, context.texts)) : [],
  );
  if (proposed.every((fixes) => fixes.length === 0)) return diagnostics;
  const before: Before = { diagnostics, typeErrors: new Set(typeErrorsOf(open)) };
  let left = MOST_CHECKED;
  return diagnostics.map((diagnostic, i) => {
    const fixes: Fix[] = [];
    for (const fix of proposed[i]?.slice(0, MOST_FOR_ONE) ?? []) {
      if (left === 0 || fixes.length === MOST_OFFERED) break;
      left -= 1;
      if (checkFix(open, diagnostic, fix, before, compile)) fixes.push(fix);
    }
    return fixes.length === 0 ? diagnostic : { ...diagnostic, fixes: [...diagnostic.fixes, ...fixes] };
  });
}
