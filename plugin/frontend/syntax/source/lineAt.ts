import { lineOf, lineStarts } from "../../../loader/lines.ts";

/** The subset of a source file that is needed to compute positions. */
export interface SourceText {
  readonly text: string;
}

/** A compilation creates thousands of spans. */
const cachedStarts = new WeakMap<SourceText, readonly number[]>();

function startsOf(file: SourceText): readonly number[] {
  const starts = cachedStarts.get(file) ?? lineStarts(file.text);
  cachedStarts.set(file, starts);
  return starts;
}

/** Returns the one-based line of an offset. */
export function lineAt(file: SourceText, offset: number): number {
  return lineOf(startsOf(file), offset) + 1;
}

/** Returns the one-based column of an offset. */
export function columnAt(file: SourceText, offset: number): number {
  const starts = startsOf(file);
  return offset - (starts[lineOf(starts, offset)] ?? 0) + 1;
}
