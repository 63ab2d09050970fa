/** Corrects the source maps of `magic-string`, which ends lines only at LF. */
import { decodedMappings, encodedMappings, TraceMap, type SourceMapSegment } from "@jridgewell/trace-mapping";
import type MagicString from "magic-string";
import { lineOf, lineStarts } from "../../loader/lines.ts";

const OTHER_LINE_BREAK = /\r(?!\n)|[\u2028\u2029]/;

/** Returns the source map of one edited module, as JSON. */
export function sourceMapOf(code: MagicString, source: string): string {
  const map = code.generateMap({ source, includeContent: true, hires: "boundary" });
  map.mappings = recountLines(map.mappings, code.toString(), [code.original]);
  return map.toString();
}

/** @param sources The texts of the map's sources, in its order. */
export function recountLines(mappings: string, generated: string, sources: readonly string[]): string {
  if (![generated, ...sources].some((text) => OTHER_LINE_BREAK.test(text))) return mappings;
  const inGenerated = positionsIn(generated);
  const inSources = sources.map(positionsIn);
  const empty = { version: 3 as const, names: [], sources: [] };
  const lines = lineStarts(generated).map((): SourceMapSegment[] => []);
  for (const [row, segments] of decodedMappings(new TraceMap({ ...empty, mappings })).entries()) {
    for (const segment of segments) {
      const [line, column] = inGenerated(row, segment[0]);
      const moved: SourceMapSegment = [...segment];
      moved[0] = column;
      if (moved.length !== 1) [moved[2], moved[3]] = inSources[moved[1]]?.(moved[2], moved[3]) ?? [0, 0];
      lines[line]?.push(moved);
    }
  }
  return encodedMappings(new TraceMap({ ...empty, mappings: lines }));
}

/** Returns a function that converts a position of `magic-string` to the true line and column. */
function positionsIn(text: string): (row: number, column: number) => readonly [number, number] {
  const starts = lineStarts(text);
  const rows = starts.filter((start) => start === 0 || text[start - 1] === "\n");
  return (row, column) => {
    const offset = (rows[row] ?? 0) + column;
    const line = lineOf(starts, offset);
    return [line, offset - (starts[line] ?? 0)];
  };
}
