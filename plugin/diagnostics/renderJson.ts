/** Diagnostics for programs. The keys are public and documented in docs/reference/cli.md: add to them, never rename. */
import type { Span } from "../model/span.ts";
import { catalog } from "./catalog.ts";
import type { Diagnostic } from "./diagnostic.ts";

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** A diagnostic as plain JSON; what is undefined becomes null. `name` says how a file is called, as in the text form. */
export function diagnosticToJson(diagnostic: Diagnostic, name: (file: string) => string): Json {
  const place = (span: Span): Json => ({
    file: name(span.file),
    start: span.start,
    end: span.end,
    line: span.line,
    column: span.column,
    endLine: span.endLine,
    endColumn: span.endColumn,
  });
  return {
    code: diagnostic.code,
    name: catalog[diagnostic.code].name,
    severity: diagnostic.severity,
    message: diagnostic.message,
    span: place(diagnostic.span),
    related: diagnostic.related.map(({ message, span }) => ({ message, span: place(span) })),
    scenario: diagnostic.scenario,
    help: diagnostic.help ?? null,
    fixes: diagnostic.fixes.map(({ title, edits, promises, disables }) => ({
      title,
      promises: promises === true,
      disables: disables === true,
      edits: edits.map(({ span, newText }) => ({ span: place(span), newText })),
    })),
  };
}
