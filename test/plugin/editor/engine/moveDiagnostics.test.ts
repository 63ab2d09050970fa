import { moverFrom } from "../../../../plugin/editor/engine/moveDiagnostics.ts";
import { spanOfOffsets } from "../../../../plugin/frontend/syntax/source/spanOf.ts";

/** Parses a text whose span is in brackets, and shows where that span lies in the edited text. */
function moved(marked: string, now: string): string | undefined {
  const text = marked.replace(/[[\]]/g, "");
  const before = spanOfOffsets({ text }, marked.indexOf("["), marked.indexOf("]") - 1, "a.ts");
  const span = moverFrom(new Map([["a.ts", text]]), () => now)(before);
  return span && `${now.slice(0, span.start)}[${now.slice(span.start, span.end)}]${now.slice(span.end)}`;
}

test.each([
  ["an edit after it", "[total] = 0;", "total = 10;", "[total] = 10;"],
  ["an edit before it", "a; [total];", "abc; total;", "abc; [total];"],
  ["an insertion that begins like it", "a; [total];", "a; tally; total;", "a; tally; [total];"],
  ["a deletion that begins like it", "tally; [total];", "total;", "[total];"],
  ["an edit inside it", "[f(1)];", "f(1 + 2);", "[f(1 + 2)];"],
  ["an edit of its start", "[total];", "metal;", undefined],
  ["an edit of its end", "[total];", "totem;", undefined],
  ["its deletion", "a; [total]; b;", "a; b;", undefined],
  ["edits on both sides", "a; [total]; b;", "x; total; y;", undefined],
])("a span after %s", (_edit, before, now, expected) => {
  expect(moved(before, now)).toBe(expected);
});
