import { parseExample } from "../../../plugin/diagnostics/readPage.ts";

const base = { files: { "a.ts": "first\nsame\nsame\nlast\nsame\n", "b.ts": "other\n" }, command: undefined };

function diff(...lines: readonly string[]): string {
  return ["`a.ts`", "", "```diff", ...lines, "```"].join("\n");
}

test("applies each hunk of a diff, and keeps the other files", () => {
  const { files } = parseExample(diff("-first", "+new", "@@", " last", "+added"), base);
  expect(files).toEqual({ "a.ts": "new\nsame\nsame\nlast\nadded\nsame\n", "b.ts": "other\n" });
});

test.each(["-absent", "-same", "-irst"])("refuses the hunk %s, which does not identify one line", (hunk) => {
  expect(() => parseExample(diff(hunk), base)).toThrow("exactly once");
});

test("omits a deleted file", () => {
  expect(parseExample("Delete `a.ts`.", base).files).toEqual({ "b.ts": "other\n" });
});
