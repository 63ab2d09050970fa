/** A range in a source file, as offsets for edits and as 1-based lines and columns for display. */
export interface Span {
  /** Path relative to the project folder, with forward slashes. */
  readonly file: string;
  /** The range is half-open: `end` is the offset after the last character. */
  readonly start: number;
  readonly end: number;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export function contains(outer: Span, inner: Span): boolean {
  return outer.file === inner.file && outer.start <= inner.start && inner.end <= outer.end;
}

/** Prints the start of a span: `voting/protocol.ts:12:5`. */
export function printPlace(span: Span): string {
  return `${span.file}:${String(span.line)}:${String(span.column)}`;
}

const DISTINCTIVE_PROPERTIES: readonly (keyof Span)[] = ["file", "line", "column", "endColumn"];

export function isSpan(value: object): value is Span {
  return DISTINCTIVE_PROPERTIES.every((property) => property in value);
}

export function isSameSpan(a: Span, b: Span): boolean {
  return contains(a, b) && contains(b, a);
}

/** Tests whether either span contains the other. */
export function overlap(a: Span, b: Span): boolean {
  return contains(a, b) || contains(b, a);
}

/** Identifies the range of a span. */
export function keyOf({ file, start, end }: Span): string {
  return `${String(start)}:${String(end)}:${file}`;
}

/** Returns the smallest span that contains two spans of one file. */
export function spanning(a: Span, b: Span): Span {
  const { end, endLine, endColumn } = a.end >= b.end ? a : b;
  return { ...(a.start <= b.start ? a : b), end, endLine, endColumn };
}
