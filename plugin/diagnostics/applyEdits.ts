/** Text edits: what they make of a text, and where things come to stand. */
import type { Span } from "../model/span.ts";
import type { Edit, Fix } from "./diagnostic.ts";

/** The text of one file with its edits, which do not overlap. Edits at one place apply in the order given. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let [result, end] = ["", 0];
  for (const { span, newText } of inOrder(edits)) {
    result += text.slice(end, span.start) + newText;
    end = span.end;
  }
  return result + text.slice(end);
}

/** Whether two edits are about the same piece of text, so that they cannot both be meant. */
export function overlap(edits: readonly Edit[]): boolean {
  const ordered = inOrder(edits);
  return ordered.some(({ span }, i) => {
    const previous = ordered[i - 1]?.span;
    return previous?.file === span.file && span.start < previous.end;
  });
}

/**
 * Where the beginning of a span comes to stand: between these offsets. Not one place, since what is inserted exactly there
 * may belong before it or to it, and what is replaced has no inner places.
 */
export function placeAfter(
  { file, start }: Span,
  edits: readonly Edit[],
): { readonly from: number; readonly to: number } {
  const place = { from: start, to: start };
  for (const { span, newText } of edits.filter((edit) => edit.span.file === file)) {
    const growth = newText.length - (span.end - span.start);
    if (span.end < start || (span.end === start && span.start < start)) {
      place.from += growth;
      place.to += growth;
    } else if (span.start <= start) {
      place.from -= start - span.start;
      place.to += newText.length - (start - span.start);
    }
  }
  return place;
}

function inOrder(edits: readonly Edit[]): readonly Edit[] {
  return edits.toSorted((a, b) =>
    a.span.file === b.span.file ? a.span.start - b.span.start : a.span.file < b.span.file ? -1 : 1,
  );
}

/**
 * Gives the text that a fix inserts the line endings of the files that it changes.
 *
 * @param texts By the path that spans name them with.
 */
export function withLineEndings(fix: Fix, texts: ReadonlyMap<string, string>): Fix {
  const edits = fix.edits.map(({ span, newText }) => {
    const ending = /\r?\n/.exec(texts.get(span.file) ?? "")?.[0] ?? "\n";
    return { span, newText: newText.replace(/\r?\n/g, ending) };
  });
  return { ...fix, edits };
}

/** Finds the one change that turns a text into another: their common beginning and end stay. */
export function changeBetween(
  before: string,
  after: string,
): { readonly start: number; readonly end: number; readonly newText: string } {
  const most = Math.min(before.length, after.length);
  let start = 0;
  while (start < most && before[start] === after[start]) start += 1;
  let same = 0;
  while (same < most - start && before[before.length - 1 - same] === after[after.length - 1 - same]) same += 1;
  return { start, end: before.length - same, newText: after.slice(start, after.length - same) };
}
