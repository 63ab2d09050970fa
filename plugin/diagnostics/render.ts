/** Diagnostics as people read them, in a terminal. */
import { codeFrameColumns } from "@babel/code-frame";
import { printPlace, type Span } from "../model/span.ts";
import { catalog } from "./catalog.ts";
import type { Diagnostic, Severity } from "./diagnostic.ts";
import { coloursFor, count, indented, wrap, type Colours } from "./renderText.ts";
import type { Sources } from "./sources.ts";

/** A frame around more lines than this shows where the span begins, not all of it. */
const LONGEST_FRAME = 8;

/** One diagnostic: what, where, what else matters, what would go wrong, and what to do. */
export function renderDiagnostic(diagnostic: Diagnostic, sources: Sources, colour: boolean): string {
  const c = coloursFor(colour);
  const { name, help } = catalog[diagnostic.code];
  const heading = `${severityColour(diagnostic.severity, c)(diagnostic.severity)} ${c.bold(`${diagnostic.code} ${name}`)}`;
  const related = diagnostic.related.map(({ message, span }) =>
    [wrap(message, "  "), indented(renderPlace(span, 0, sources, colour), "  ")].join("\n"),
  );
  const story = diagnostic.scenario.map((line, i) => wrap(`${String(i + 1)}. ${line}`, "  ", "     "));
  // That a warning can be disabled is nothing to repeat below each.
  const fixes = diagnostic.fixes.filter(({ disables }) => disables !== true);
  return [
    [heading, wrap(diagnostic.message)].join("\n"),
    indented(renderPlace(diagnostic.span, 2, sources, colour), "  "),
    ...related,
    ...(story.length === 0 ? [] : [["What would go wrong:", ...story].join("\n")]),
    wrap(`What to do: ${diagnostic.help ?? help}`),
    ...(fixes.length === 0 ? [] : [fixes.map(({ title }) => wrap(`fix: ${title}`, "", "     ")).join("\n")]),
    c.dim(`riven explain ${diagnostic.code} tells more.`),
  ].join("\n\n");
}

/** All diagnostics, the most serious first, and a line that counts them. Empty when there are none. */
export function renderDiagnostics(diagnostics: readonly Diagnostic[], sources: Sources, colour: boolean): string {
  if (diagnostics.length === 0) return "";
  const ordered = severities.flatMap((severity) =>
    diagnostics.filter((diagnostic) => diagnostic.severity === severity),
  );
  return [
    ...ordered.map((diagnostic) => renderDiagnostic(diagnostic, sources, colour)),
    countDiagnostics(diagnostics),
  ].join("\n\n\n");
}

/** `2 errors, 1 hint` */
export function countDiagnostics(diagnostics: readonly Diagnostic[]): string {
  return severities
    .map((severity) => ({ severity, n: diagnostics.filter((diagnostic) => diagnostic.severity === severity).length }))
    .filter(({ n }) => n > 0)
    .map(({ severity, n }) => count(n, severity))
    .join(", ");
}

const severities: readonly Severity[] = ["error", "warning", "hint"];

function renderPlace(span: Span, context: number, sources: Sources, colour: boolean): string {
  const { cyan } = coloursFor(colour);
  const file = sources.name(span.file);
  const text = sources.text(span.file);
  if (text === undefined) return cyan(file);
  return `${cyan(printPlace({ ...span, file }))}\n${frame(span, context, text, colour)}`;
}

function frame(span: Span, context: number, text: string, colour: boolean): string {
  const whole = span.endLine - span.line < LONGEST_FRAME;
  const end = whole ? { line: span.endLine, column: span.endColumn } : undefined;
  return codeFrameColumns(
    text,
    { start: { line: span.line, column: span.column }, ...(end === undefined ? {} : { end }) },
    { linesAbove: context, linesBelow: context, highlightCode: colour, forceColor: colour },
  );
}

function severityColour(severity: Severity, c: Colours): (text: string) => string {
  switch (severity) {
    case "error":
      return c.red;
    case "warning":
      return c.yellow;
    case "hint":
      return c.blue;
  }
}
