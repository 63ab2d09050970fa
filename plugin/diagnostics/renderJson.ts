/** The JSON form of diagnostics. Its keys are public, and documented in docs/reference/cli.md. */
import type { Span } from "../model/span.ts";
import { catalog } from "./catalog.ts";
import { helpOf, labelOf, type Diagnostic, type Related } from "./diagnostic.ts";

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** Converts a diagnostic to JSON, with every key present. `name` maps the file of a span to the path to print. */
export function diagnosticToJson(diagnostic: Diagnostic, name: (file: string) => string): Json {
  const spanToJson = (span: Span): Json => ({
    file: name(span.file),
    start: span.start,
    end: span.end,
    line: span.line,
    column: span.column,
    endLine: span.endLine,
    endColumn: span.endColumn,
  });
  const located = ({ message, span, step }: Related): Json => ({ message, span: spanToJson(span), step: step ?? null });
  return {
    code: diagnostic.code,
    name: catalog[diagnostic.code].name,
    severity: diagnostic.severity,
    message: diagnostic.message,
    span: spanToJson(diagnostic.span),
    label: labelOf(diagnostic),
    step: diagnostic.step ?? null,
    related: diagnostic.related.map(located),
    otherRefusals: (diagnostic.otherRefusals ?? []).map(located),
    scenario: diagnostic.scenario,
    help: helpOf(diagnostic),
    fixes: diagnostic.fixes.map(({ title, edits, addsAssumption, suppresses }) => ({
      title,
      addsAssumption: addsAssumption === true,
      suppresses: suppresses === true,
      edits: edits.map(({ span, newText }) => ({ span: spanToJson(span), newText })),
    })),
  };
}
