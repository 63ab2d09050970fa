/** The subset of a source file that is needed to compute positions. */
export interface SourceText {
  readonly text: string;
}

const newlines = new WeakMap<SourceText, readonly number[]>();

/**
 * Returns the one-based line of an offset. Line starts are cached, because a compilation creates thousands of spans.
 */
export function lineAt(file: SourceText, offset: number): number {
  const ends = newlines.get(file) ?? findNewlines(file.text);
  newlines.set(file, ends);
  let [low, high] = [0, ends.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ends[middle] ?? Infinity) < offset) low = middle + 1;
    else high = middle;
  }
  return low + 1;
}

function findNewlines(text: string): readonly number[] {
  const found: number[] = [];
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) found.push(at);
  return found;
}

/** Returns the one-based column of an offset. */
export function columnAt({ text }: SourceText, offset: number): number {
  let start = offset;
  while (start > 0 && text[start - 1] !== "\n" && text[start - 1] !== "\r") start -= 1;
  return offset - start + 1;
}
