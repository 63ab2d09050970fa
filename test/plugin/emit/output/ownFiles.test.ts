import { isUnedited, type Syntax, withChecksum, withoutChecksum } from "../../../../plugin/emit/output/ownFiles.ts";

it.each<readonly [Syntax, string]>([
  ["script", "#!/usr/bin/env node\nrun(1);\n//# sourceMappingURL=a.map\n"],
  ["shell", "cpu: 1\n"],
  ["markup", "<svg>1</svg>\n"],
  ["mermaid", "flowchart LR\n  c1\n"],
  ["json", '{\n  "a": 1\n}\n'],
  ["json", '{"a":1}'],
])("notices any edit of %s, but not other line endings", (syntax, text) => {
  const written = withChecksum(text, syntax);
  expect(withoutChecksum(written)).toBe(text);
  expect([written, written.replaceAll("\n", "\r\n")].map(isUnedited)).toEqual([true, true]);
  const edits = [text, `${written}more`, `first\n${written}`, written.replace(/\b1\b|c1/, "2")];
  expect(edits.filter(isUnedited)).toEqual([]);
});

it("keeps JSON valid, and the comment of a source map last", () => {
  expect(JSON.parse(withChecksum('{"a":1}', "json"))).toMatchObject({ a: 1 });
  expect(withChecksum("a;\n//# sourceMappingURL=a.map\n", "script")).toMatch(
    /^a;\n.*\n\/\/# sourceMappingURL=a\.map\n$/,
  );
});

it("tells an edit that joins two words from the work of a formatter", () => {
  const written = withChecksum('run("a b", [1, 2]);\n', "script");
  expect(isUnedited(written.replace('run("a b", [1, 2]);', "run(\n  'a b',\n  [1,2,],\n)"))).toBe(true);
  expect([written.replace("a b", "ab"), written.replace("1, 2", "12")].filter(isUnedited)).toEqual([]);
});
