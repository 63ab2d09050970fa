import { lineOf, lineStarts } from "../../../loader/lines.ts";
import { memoise } from "../../../model/term.ts";

/** The subset of a source file that is needed to compute positions. */
export interface SourceText {
  readonly text: string;
}

/** A compilation creates thousands of spans. */
const startsOf = memoise(({ text }: SourceText) => lineStarts(text));

/** Returns the one-based line of an offset. */
export function lineAt(file: SourceText, offset: number): number {
  return lineOf(startsOf(file), offset) + 1;
}

/** Returns the one-based column of an offset. */
export function columnAt(file: SourceText, offset: number): number {
  const starts = startsOf(file);
  return offset - (starts[lineOf(starts, offset)] ?? 0) + 1;
}
