import { withLineEndingsOf } from "../loader/lines.ts";
import type { Span } from "../model/span.ts";
import type { Edit, Fix } from "./diagnostic.ts";

/** Applies non-overlapping edits to the text of one file. Insertions at the same offset apply in the order given. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let [result, end] = ["", 0];
  for (const { span, newText } of inOrder(edits)) {
    result += text.slice(end, span.start) + newText;
    end = span.end;
  }
  return result + text.slice(end);
}

/** Tests whether any two edits overlap. */
export function overlap(edits: readonly Edit[]): boolean {
  const ordered = inOrder(edits);
  return ordered.some(({ span }, i) => {
    const previous = ordered[i - 1]?.span;
    return previous?.file === span.file && span.start < previous.end;
  });
}

/**
 * Returns the range of offsets at which a span may start after the edits. The result is a range because text inserted
 * exactly at the start may or may not belong to the span, and an offset inside replaced text has no counterpart.
 */
export function placeAfter(
  { file, start }: Span,
  edits: readonly Edit[],
): { readonly from: number; readonly to: number } {
  const range = { from: start, to: start };
  for (const { span, newText } of edits.filter((edit) => edit.span.file === file)) {
    const growth = newText.length - (span.end - span.start);
    if (span.end < start || (span.end === start && span.start < start)) {
      range.from += growth;
      range.to += growth;
    } else if (span.start <= start) {
      range.from -= start - span.start;
      range.to += newText.length - (start - span.start);
    }
  }
  return range;
}

function inOrder(edits: readonly Edit[]): readonly Edit[] {
  return edits.toSorted((a, b) => {
    if (a.span.file === b.span.file) return a.span.start - b.span.start;
    return a.span.file < b.span.file ? -1 : 1;
  });
}

/**
 * Converts the text that a fix inserts to the line endings of the files that it changes.
 *
 * @param texts The file contents, keyed by the paths in spans.
 */
export function withLineEndings(fix: Fix, texts: ReadonlyMap<string, string>): Fix {
  const edits = fix.edits.map(({ span, newText }) => ({
    span,
    newText: withLineEndingsOf(newText, texts.get(span.file) ?? ""),
  }));
  return { ...fix, edits };
}

/** Finds the single replacement that turns `before` into `after` and leaves their common prefix and suffix intact. */
export function changeBetween(
  before: string,
  after: string,
): { readonly start: number; readonly end: number; readonly newText: string } {
  const limit = Math.min(before.length, after.length);
  let start = 0;
  while (start < limit && before[start] === after[start]) start += 1;
  let suffix = 0;
  while (suffix < limit - start && before[before.length - 1 - suffix] === after[after.length - 1 - suffix]) suffix += 1;
  return { start, end: before.length - suffix, newText: after.slice(start, after.length - suffix) };
}
