import { sequencesOf } from "../../../../plugin/analysis/slicing/sequences.ts";
import type { Region } from "../../../../plugin/model/effect.ts";

/** Creates a region that spans a substring of `code`. */
function regionOf(kind: Region["kind"], code: string, text: string): Region {
  const start = code.indexOf(text);
  const span = { file: "a.ts", start, end: start + text.length, line: 1, column: 1, endLine: 1, endColumn: 1 };
  const nothing = { children: [], declares: [], uses: [], operands: [], assigns: [], changes: [], comparisons: [] };
  return { kind, span, helper: undefined, effects: [], exits: false, ...nothing };
}

/** Prints each block, followed by `$` if the function ends with it. */
function blocksOf(kind: Region["kind"], code: string, isTail: boolean): readonly string[] {
  const statements = ["c();", "b();", "a();"].filter((text) => code.includes(text));
  const blocks = sequencesOf(
    regionOf(kind, code, code),
    statements.map((text) => regionOf("statement", code, text)),
    isTail,
    ({ start, end }) => code.slice(start, end),
  );
  return blocks.map((block) => {
    const texts = block.regions.map(({ span }) => code.slice(span.start, span.end));
    return [...texts, ...(block.isTail ? ["$"] : [])].join(" ");
  });
}

it.each<[Region["kind"], string, readonly string[]]>([
  ["block", "{ a(); b(); }", ["a(); b(); $"]],
  ["block", "{ a(); // one\n /* and\n two */ b();; c(); /* end */ }", ["a(); b(); c(); $"]],
  ["block", "{ a(); if (x) return; b(); }", ["a();", "b(); $"]],
  ["block", "{ a(); return 1; }", ["a();"]],
  ["block", "{ a(); // a line ends like this, too\r return 1; }", ["a();"]],
  ["branch", "if (x) { a(); b(); } else { c(); }", ["a(); b(); $", "c(); $"]],
  ["branch", "if (x) a();else b();", ["a(); $", "b(); $"]],
  ["branch", "switch (x) { case 1: a(); }", ["a();"]],
  ["loop", "for (const x of all) { a(); }", ["a();"]],
  ["loop", "all.forEach((x) => { a(); })", ["a(); $"]],
  ["call", "{ a(); }", ["a(); $"]],
  ["statement", "x = () => { a(); };", ["a();"]],
])("finds the blocks of a %s in tail position: `%s`", (kind, code, expected) => {
  expect(blocksOf(kind, code, true)).toEqual(expected);
});

it.each<[Region["kind"], string, readonly string[]]>([
  ["block", "{ a(); b(); }", ["a(); b();"]],
  ["branch", "if (x) { a(); }", ["a();"]],
  ["loop", "all.forEach((x) => { a(); })", ["a(); $"]],
  ["call", "{ a(); return 1; }", ["a();"]],
])("finds the blocks of a %s that is not in tail position: `%s`", (kind, code, expected) => {
  expect(blocksOf(kind, code, false)).toEqual(expected);
});
