/** Validates a candidate fix by compiling the edited protocol. */
import { overlap, placeAfter } from "../diagnostics/applyEdits.ts";
import { catalog } from "../diagnostics/catalog.ts";
import { type Edit, type Diagnostic, type Fix, isError } from "../diagnostics/diagnostic.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { textOutside, textsOf, typeErrorsOf, withEdits } from "../frontend/project/withEdits.ts";
import { contains } from "../model/span.ts";

/** Compiles a project and returns its diagnostics, without searching for fixes. */
export type Compile = (open: OpenProject) => readonly Diagnostic[];

/**
 * Returns a function that confirms a fix: it returns the fix if that removes a diagnostic without adding a Riven error or
 * a type error. It compiles each set of edits once, because several diagnostics often have the same fix.
 *
 * @param before The diagnostics of the unedited protocol.
 */
export function fixChecker(
  open: OpenProject,
  before: readonly Diagnostic[],
  compile: Compile,
): (diagnostic: Diagnostic, fix: Fix) => Fix | undefined {
  const tryEdits = editChecker(open);
  const outcomes = new Map<string, readonly Diagnostic[] | undefined>();
  const outcomeOf = (edits: readonly Edit[]): readonly Diagnostic[] | undefined => {
    const edited = changesSomething(open, edits) ? tryEdits(edits) : undefined;
    return edited && compile(edited);
  };
  return (diagnostic, fix) => {
    const { edits } = fix;
    const key = JSON.stringify(edits);
    if (!outcomes.has(key)) outcomes.set(key, outcomeOf(edits));
    const after = outcomes.get(key);
    if (after === undefined || after.some((remaining) => isSame(diagnostic, remaining, edits))) return undefined;
    const { clears } = fix;
    if (clears !== undefined) {
      const elsewhere = before.filter(({ span }) => !contains(clears, span));
      return addsNoError(elsewhere, after, edits) ? fix : undefined;
    }
    // A violation of the language hides the verdict on a plan, so its fix may reveal a refusal.
    const relevant = (isOfLanguage(diagnostic) && isError(diagnostic) ? after.filter(isOfLanguage) : after).filter(
      (remaining) => !isOfLaterStep(remaining, fix),
    );
    // Any other refusal hides the verdict on the order of messages, which has fixes of its own.
    const hidesOrder = isError(diagnostic) && diagnostic.code !== "RVN380";
    if (addsNoError(before, relevant, edits)) return fix;
    const others = relevant.filter(({ code }) => code !== "RVN380");
    return hidesOrder && addsNoError(before, others, edits) ? { ...fix, revealsOrder: true } : undefined;
  };
}

/** Tests for the refusal of a partitioning, or of a component that the plan lists after the one that a fix decouples. */
function isOfLaterStep({ code, span, related }: Diagnostic, { decouples, edits }: Fix): boolean {
  if (decouples === undefined) return false;
  const end = placeAfter({ ...decouples, start: decouples.end }, edits).from;
  const inPlan = [span, ...related.map((other) => other.span)].filter(({ file }) => file === decouples.file);
  const isLater = inPlan.length > 0 && inPlan.every(({ start }) => start >= end);
  const { group } = catalog[code];
  return group === "partitioning" ? code !== "RVN380" : group === "decoupling" && isLater;
}

/** Tests whether every error after the edits existed before them, with the same code and position. */
export function addsNoError(
  before: readonly Diagnostic[],
  after: readonly Diagnostic[],
  edits: readonly Edit[],
): boolean {
  const errors = before.filter(isError);
  return after.filter(isError).every((remaining) => errors.some((error) => isSame(error, remaining, edits)));
}

export function isOfLanguage({ code }: Diagnostic): boolean {
  return catalog[code].group === "language";
}

/** Returns a function that applies edits, unless they overlap or add a type error. */
export function editChecker(open: OpenProject): (edits: readonly Edit[]) => OpenProject | undefined {
  const known = new Set(typeErrorsOf(open));
  return (edits) => {
    if (overlap(edits)) return undefined;
    const edited = withEdits(open, edits);
    return typeErrorsOf(edited).every((error) => known.has(error)) ? edited : undefined;
  };
}

/** Tests whether two diagnostics have the same code and, allowing for the edits, the same position. */
function isSame(before: Diagnostic, after: Diagnostic, edits: readonly Edit[]): boolean {
  if (before.code !== after.code || before.span.file !== after.span.file) return false;
  const { from, to } = placeAfter(before.span, edits);
  return from <= after.span.start && after.span.start <= to;
}

function changesSomething(open: OpenProject, edits: readonly Edit[]): boolean {
  const texts = textsOf(open);
  const textOf = (file: string): string | undefined => texts.get(file) ?? textOutside(open, file);
  return edits.some(({ span, newText }) => (textOf(span.file)?.slice(span.start, span.end) ?? newText) !== newText);
}
