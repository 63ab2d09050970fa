/** Whether a change mends a diagnostic: the changed protocol is compiled, and what that says is all that counts. */
import { applyEdits, overlap, placeAfter } from "../diagnostics/applyEdits.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { textsOf, typeErrorsOf, withEdits } from "../frontend/project/withEdits.ts";

/** What there is to say about an opened protocol, without fixes. */
export type Compile = (open: OpenProject) => readonly Diagnostic[];

/** A protocol as it is. */
export interface Before {
  readonly diagnostics: readonly Diagnostic[];
  /** See {@link typeErrorsOf}: they take as long as compiling, so they are asked for once. */
  readonly typeErrors: ReadonlySet<string>;
}

/**
 * A fix mends a diagnostic when the diagnostic is gone from its place, no error is there that was not there before, and
 * TypeScript has nothing against the new text that it had not against the old one.
 */
export function checkFix(
  open: OpenProject,
  diagnostic: Diagnostic,
  { edits }: Fix,
  before: Before,
  compile: Compile,
): boolean {
  if (overlap(edits) || !changesSomething(open, edits)) return false;
  return withEdits(open, edits, (edited) => {
    if (typeErrorsOf(edited).some((error) => !before.typeErrors.has(error))) return false;
    const after = compile(edited);
    if (after.some((one) => isSame(diagnostic, one, edits))) return false;
    return addsNoError(before.diagnostics, after, edits);
  });
}

/** Tells whether every error after some edits was there before them, with its code and at its place. */
export function addsNoError(
  before: readonly Diagnostic[],
  after: readonly Diagnostic[],
  edits: readonly Edit[],
): boolean {
  const errors = before.filter(isError);
  return after.filter(isError).every((one) => errors.some((error) => isSame(error, one, edits)));
}

function isError({ severity }: Diagnostic): boolean {
  return severity === "error";
}

/** Whether a diagnostic of the changed protocol is one that was there before, at the place where that now stands. */
function isSame(before: Diagnostic, after: Diagnostic, edits: readonly Edit[]): boolean {
  if (before.code !== after.code || before.span.file !== after.span.file) return false;
  const { from, to } = placeAfter(before.span, edits);
  return from <= after.span.start && after.span.start <= to;
}

function changesSomething(open: OpenProject, edits: readonly Edit[]): boolean {
  const texts = textsOf(open);
  return edits.some(({ span }) => {
    const text = texts.get(span.file);
    const mine = edits.filter((edit) => edit.span.file === span.file);
    return text !== undefined && applyEdits(text, mine) !== text;
  });
}
