/** Carries the results of an analysis over to texts that were edited after it. */
import { changeBetween } from "../../diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { spanOfOffsets } from "../../frontend/syntax/source/spanOf.ts";
import type { Span } from "../../model/span.ts";

/** Moves a span to the current text. Returns undefined if an edit has touched one of its ends. */
export type SpanMapping = (span: Span) => Span | undefined;

/** @param analysed The texts to which the spans refer, by the spans' file names. */
export function moverFrom(
  analysed: ReadonlyMap<string, string>,
  textOf: (file: string) => string | undefined,
): SpanMapping {
  const movers = new Map([...analysed].map(([file, text]) => [file, moverBetween(text, textOf(file) ?? "")]));
  return (span) => movers.get(span.file)?.(span);
}

/**
 * Moves the diagnostics that survive the edits. Their fixes are dropped, because those were confirmed against the old
 * text, and so are TypeScript's errors, for which there are always current ones.
 */
export function moveDiagnostics(diagnostics: readonly Diagnostic[], move: SpanMapping): readonly Diagnostic[] {
  return diagnostics.flatMap((diagnostic) => {
    const span = move(diagnostic.span);
    if (span === undefined || diagnostic.code === "RVN100") return [];
    const related = diagnostic.related.flatMap((other) => {
      const moved = move(other.span);
      return moved === undefined ? [] : [{ ...other, span: moved }];
    });
    return [{ ...diagnostic, span, related, fixes: [] }];
  });
}

function moverBetween(before: string, now: string): SpanMapping {
  if (before === now) return (span) => span;
  const change = changeBetween(before, now);
  const growth = now.length - before.length;
  const text = { text: now };
  return (span) => {
    const { file, start, end } = span;
    if (end <= change.start) return span;
    // Inserted text may begin like the span, in which case the change seems to lie inside it.
    if (now.endsWith(before.slice(start))) return spanOfOffsets(text, start + growth, end + growth, file);
    return start < change.start && change.end < end ? spanOfOffsets(text, start, end + growth, file) : undefined;
  };
}
