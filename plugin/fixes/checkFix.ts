/** Validates a candidate fix by compiling the edited protocol. */
import { applyEdits, overlap, placeAfter } from "../diagnostics/applyEdits.ts";
import { catalog } from "../diagnostics/catalog.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { textsOf, typeErrorsOf, withEdits } from "../frontend/project/withEdits.ts";

/** Compiles a project and returns its diagnostics, without searching for fixes. */
export type Compile = (open: OpenProject) => readonly Diagnostic[];

/** The diagnostics and type errors of the unedited protocol. */
export interface Baseline {
  readonly diagnostics: readonly Diagnostic[];
  /** The result of {@link typeErrorsOf}, computed once because it costs as much as a compilation. */
  readonly typeErrors: ReadonlySet<string>;
}

/** Tests whether a fix removes the diagnostic without adding a Riven error or a type error. */
export function checkFix(
  open: OpenProject,
  diagnostic: Diagnostic,
  { edits }: Fix,
  before: Baseline,
  compile: Compile,
): boolean {
  if (overlap(edits) || !changesSomething(open, edits)) return false;
  return withEdits(open, edits, (edited) => {
    if (typeErrorsOf(edited).some((error) => !before.typeErrors.has(error))) return false;
    const after = compile(edited);
    if (after.some((one) => isSame(diagnostic, one, edits))) return false;
    // A violation of the language hides the verdict on a plan, so its fix may reveal a refusal.
    const relevant = isOfLanguage(diagnostic) && isError(diagnostic) ? after.filter(isOfLanguage) : after;
    return addsNoError(before.diagnostics, relevant, edits);
  });
}

/** Tests whether every error after the edits existed before them, with the same code and position. */
export function addsNoError(
  before: readonly Diagnostic[],
  after: readonly Diagnostic[],
  edits: readonly Edit[],
): boolean {
  const errors = before.filter(isError);
  return after.filter(isError).every((one) => errors.some((error) => isSame(error, one, edits)));
}

function isOfLanguage({ code }: Diagnostic): boolean {
  return catalog[code].group === "language";
}

function isError({ severity }: Diagnostic): boolean {
  return severity === "error";
}

/** Tests whether two diagnostics have the same code and, allowing for the edits, the same position. */
function isSame(before: Diagnostic, after: Diagnostic, edits: readonly Edit[]): boolean {
  if (before.code !== after.code || before.span.file !== after.span.file) return false;
  const { from, to } = placeAfter(before.span, edits);
  return from <= after.span.start && after.span.start <= to;
}

function changesSomething(open: OpenProject, edits: readonly Edit[]): boolean {
  const texts = textsOf(open);
  return edits.some(({ span }) => {
    const text = texts.get(span.file);
    const inFile = edits.filter((edit) => edit.span.file === span.file);
    return text !== undefined && applyEdits(text, inFile) !== text;
  });
}
