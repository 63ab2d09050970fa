import { helpOf, labelOf, numbered, type Diagnostic } from "../diagnostics/diagnostic.ts";

/**
 * Renders the headline, label, notes and help of a diagnostic, for editors and bundlers, which show the span
 * themselves.
 */
export function messageOf(diagnostic: Diagnostic): string {
  const notes = diagnostic.scenario.map((note) => `note: ${note}`);
  return [
    diagnostic.message,
    numbered(diagnostic.step, labelOf(diagnostic)),
    ...notes,
    `help: ${helpOf(diagnostic)}`,
  ].join("\n");
}
