import type { Span } from "../model/span.ts";

/** Thrown when a plan is sound, but the source cannot be written out as components. */
export class EmissionError extends Error {
  readonly span: Span;
  readonly details: { readonly label?: string; readonly help?: string };

  constructor(message: string, span: Span, details: EmissionError["details"] = {}) {
    super(message);
    this.name = "EmissionError";
    this.span = span;
    this.details = details;
  }
}

export function roleNotExported(name: string, span: Span): EmissionError {
  return new EmissionError(`role \`${name}\` is not exported`, span, {
    label: "generated code must import this class",
    help: `export \`${name}\`.`,
  });
}
