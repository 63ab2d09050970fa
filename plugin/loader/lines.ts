/**
 * Divides a source text into lines as TypeScript, V8 and esbuild do: at LF, CR LF, CR, U+2028 and U+2029. Spans and source
 * maps count these lines.
 */

const LINE_BREAK = /\r\n|[\r\n\u2028\u2029]/g;

export function linesOf(text: string): readonly string[] {
  return text.split(LINE_BREAK);
}

export function hasLineBreak(text: string): boolean {
  return text.search(LINE_BREAK) >= 0;
}

/** Lists the offsets at which lines start, beginning with 0. */
export function lineStarts(text: string): readonly number[] {
  return [0, ...Array.from(text.matchAll(LINE_BREAK), (found) => found.index + found[0].length)];
}

/** Returns the zero-based line of an offset, given the result of {@link lineStarts}. */
export function lineOf(starts: readonly number[], offset: number): number {
  let [low, high] = [1, starts.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((starts[middle] ?? Infinity) <= offset) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** Returns the offset at which the line of an offset starts. */
export function lineStart(text: string, offset: number): number {
  let start = offset;
  while (start > 0 && !hasLineBreak(text.charAt(start - 1))) start -= 1;
  return start;
}

/** Returns the indentation of the line of an offset. */
export function indentationAt(text: string, offset: number): string {
  return /^[ \t]*/.exec(text.slice(lineStart(text, offset)))?.[0] ?? "";
}

/**
 * Ends the lines of some code as those of `model` end, or else with LF. U+2028 and U+2029 stay, because they may be part of a
 * string.
 */
export function withLineEndingsOf(code: string, model: string): string {
  return code.replace(/\r\n?|\n/g, /\r\n?|\n/.exec(model)?.[0] ?? "\n");
}

export function withLineFeeds(code: string): string {
  return withLineEndingsOf(code, "\n");
}
