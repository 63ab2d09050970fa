/** Attaches validated fixes to diagnostics. Each candidate costs one compilation. */
import { withLineEndings } from "../diagnostics/applyEdits.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { textsOf } from "../frontend/project/withEdits.ts";
import { localsAt } from "../frontend/localsAt.ts";
import { loopBodyAt } from "../frontend/loopBodyAt.ts";
import { deepCopiesAt } from "../frontend/sharedDefaults.ts";
import type { FixContext } from "./candidate.ts";
import { fixChecker, type Compile, editChecker } from "./checkFix.ts";
import { proposeFixes } from "./proposeFixes.ts";

/** The number of candidates compiled per run. Later diagnostics get only their help text. */
export const MAX_CHECKED = 24;

/** The number of candidates compiled per diagnostic, so that the first diagnostic cannot exhaust the budget. */
const MAX_CHECKED_PER_DIAGNOSTIC = 8;

const MAX_OFFERED = 3;

/**
 * Drops the fixes that the validators have attached, if they would add a type error. Usually one test covers all of
 * them.
 */
export function withoutBrokenFixes(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
  hasTime: () => boolean = () => true,
): readonly Diagnostic[] {
  const texts = textsOf(open);
  const isTested = ({ suppresses, edits }: Fix): boolean =>
    suppresses !== true && edits.every(({ span }) => texts.has(span.file));
  // Several diagnostics may share one fix.
  const keyOf = ({ edits }: Fix): string => JSON.stringify(edits);
  const all = [
    ...new Map(diagnostics.flatMap(({ fixes }) => fixes.filter(isTested)).map((fix) => [keyOf(fix), fix])).values(),
  ];
  if (all.length === 0) return diagnostics;
  const tryEdits = editChecker(open);
  const compiles = (edits: Fix["edits"]): boolean => tryEdits(edits) !== undefined;
  if (compiles(all.flatMap(({ edits }) => edits))) return diagnostics;
  const kept = all
    .slice(0, MAX_CHECKED)
    .filter(({ edits }) => hasTime() && compiles(edits))
    .map(keyOf);
  return diagnostics.map((diagnostic) => ({
    ...diagnostic,
    fixes: diagnostic.fixes.filter((fix) => !isTested(fix) || kept.includes(keyOf(fix))),
  }));
}

/**
 * Returns the diagnostics with the candidate fixes that passed `fixChecker`.
 * @param isSelected Limits the search to some diagnostics, such as the one at an editor's cursor.
 * @param hasTime Ends the search when it returns false.
 */
export function offerFixes(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
  {
    protocol,
    plans,
    services = [],
  }: Pick<FixContext, "protocol" | "plans"> & { readonly services?: FixContext["services"] | undefined },
  compile: Compile,
  isSelected: (diagnostic: Diagnostic) => boolean = () => true,
  hasTime: () => boolean = () => true,
): readonly Diagnostic[] {
  const context: FixContext = {
    open,
    protocol,
    plans,
    services,
    texts: textsOf(open),
    localsAt: (span) => localsAt(open, span),
    loopBodyAt: (loop) => loopBodyAt(open, loop),
    deepCopiesAt: (span) => deepCopiesAt(open, span),
  };
  const proposed = diagnostics.map((diagnostic) =>
    isSelected(diagnostic) ? proposeFixes(diagnostic, context).map((fix) => withLineEndings(fix, context.texts)) : [],
  );
  if (proposed.every((fixes) => fixes.length === 0) || !hasTime()) return diagnostics;
  const confirm = fixChecker(open, diagnostics, compile);
  let budget = MAX_CHECKED;
  return diagnostics.map((diagnostic, i) => {
    const fixes: Fix[] = [];
    const candidates = proposed[i] ?? [];
    // Giving up a step always works, so it is tried however many candidates precede it.
    for (const fix of new Set([
      ...candidates.slice(0, MAX_CHECKED_PER_DIAGNOSTIC),
      ...candidates.filter(({ suppresses }) => suppresses === true),
    ])) {
      if (budget === 0 || fixes.length === MAX_OFFERED || !hasTime()) break;
      budget -= 1;
      const confirmed = confirm(diagnostic, fix);
      if (confirmed !== undefined) fixes.push(confirmed);
    }
    if (fixes.length === 0) return diagnostic;
    return { ...diagnostic, help: fixes[0]?.help ?? diagnostic.help, fixes: [...diagnostic.fixes, ...fixes] };
  });
}
