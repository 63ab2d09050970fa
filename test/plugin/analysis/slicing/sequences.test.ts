import { sequencesOf } from "../../../../plugin/analysis/slicing/sequences.ts";
import type { Region } from "../../../../plugin/model/effect.ts";

/** A region that is this part of a text. */
function regionOf(kind: Region["kind"], code: string, part: string): Region {
  const start = code.indexOf(part);
  const span = { file: "a.ts", start, end: start + part.length, line: 1, column: 1, endLine: 1, endColumn: 1 };
  const nothing = { children: [], declares: [], uses: [], operands: [], assigns: [], changes: [], comparisons: [] };
  return { kind, span, helper: undefined, effects: [], exits: false, ...nothing };
}

/** Each block in one text, with a `$` behind it if the function ends with it. */
function blocksOf(kind: Region["kind"], code: string, isTail: boolean): readonly string[] {
  const statements = ["c();", "b();", "a();"].filter((part) => code.includes(part));
  const blocks = sequencesOf(
    regionOf(kind, code, code),
    statements.map((part) => regionOf("statement", code, part)),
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
])("at the end of a function, the blocks of the %s `%s`", (kind, code, expected) => {
  expect(blocksOf(kind, code, true)).toEqual(expected);
});

it.each<[Region["kind"], string, readonly string[]]>([
  ["block", "{ a(); b(); }", ["a(); b();"]],
  ["branch", "if (x) { a(); }", ["a();"]],
  ["loop", "all.forEach((x) => { a(); })", ["a(); $"]],
  ["call", "{ a(); return 1; }", ["a();"]],
])("before the end, those of the %s `%s`", (kind, code, expected) => {
  expect(blocksOf(kind, code, false)).toEqual(expected);
});
