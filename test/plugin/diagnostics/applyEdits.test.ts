import * as fc from "fast-check";
import { applyEdits, overlap, placeAfter } from "../../../plugin/diagnostics/applyEdits.ts";
import type { Edit } from "../../../plugin/diagnostics/diagnostic.ts";

function edit(start: number, end: number, newText: string): Edit {
  return { span: { file: "a.ts", start, end, line: 1, column: start + 1, endLine: 1, endColumn: end + 1 }, newText };
}

/** Generates non-overlapping edits for a text of the given length. */
const edits = (length: number): fc.Arbitrary<readonly Edit[]> =>
  fc
    .array(fc.tuple(fc.nat(length), fc.string({ maxLength: 4 })), { maxLength: 4 })
    .map((places) => places.toSorted(([a], [b]) => a - b))
    .map((places) =>
      places.flatMap(([place, text], i) =>
        i % 2 === 1 ? [] : [edit(place, places[i + 1]?.[0] ?? place, text.replaceAll("@", "!"))],
      ),
    );

test("placeAfter locates unedited text after the edits", async () => {
  const cases = fc
    .string({ maxLength: 20 })
    .chain((text) => fc.tuple(fc.constant(text), fc.nat(text.length), edits(text.length)));
  await fc.assert(
    fc.property(cases, ([original, at, changes]) => {
      // Track a unique marker at a position that no edit touches.
      if (changes.some(({ span }) => span.start <= at && at <= span.end)) return;
      const plain = original.replaceAll("@", "!");
      const marked = `${plain.slice(0, at)}@${plain.slice(at)}`;
      const moved = changes.map((one) =>
        one.span.start > at ? edit(one.span.start + 1, one.span.end + 1, one.newText) : one,
      );
      const { from, to } = placeAfter(edit(at, at, "").span, changes);
      expect(from).toBe(to);
      expect(applyEdits(marked, moved).indexOf("@")).toBe(from);
    }),
  );
});

test("placeAfter returns a range for a position that an edit touches", () => {
  expect(placeAfter(edit(3, 5, "").span, [edit(3, 3, "ab")])).toEqual({ from: 3, to: 5 });
  expect(placeAfter(edit(3, 5, "").span, [edit(1, 4, "abcdef")])).toEqual({ from: 1, to: 7 });
  expect(placeAfter(edit(3, 5, "").span, [edit(0, 3, "")])).toEqual({ from: 0, to: 0 });
});

test("applies insertions at one position in order, and detects overlapping replacements", () => {
  expect(applyEdits("xyz", [edit(1, 1, "a"), edit(1, 1, "b"), edit(2, 3, "")])).toBe("xaby");
  expect(overlap([edit(1, 1, "a"), edit(1, 1, "b")])).toBe(false);
  expect(overlap([edit(1, 3, "a"), edit(2, 4, "b")])).toBe(true);
});
