import type { Instruction } from "../../../../plugin/core/ir/ir.ts";
import { desugarBodies, instructionsOf, openFiles } from "../../../support/core/programs.ts";

/** Returns the instructions of a module, and a function that quotes the source of one. */
function open(source: string): { steps: readonly Instruction[]; text: (step: Instruction) => string | undefined } {
  const program = openFiles({ "main.ts": source }).desugar("main.ts");
  return { steps: program.modules.flatMap(instructionsOf), text: ({ span }) => program.nodeOf(span)?.getText() };
}

test("each statement, and the operand of a return, lists the local variables that it takes from outside", () => {
  const { steps, text } = open("const g = 1; (a, b) => { const c = a + g; if (c) { let d; () => b + d; } return c; };");
  const statements = steps.flatMap((step) =>
    step.op === "statement" ? [[text(step), ...step.uses.map(({ name }) => name)]] : [],
  );
  expect(statements.slice(2)).toEqual([
    ["const c = a + g;", "a"],
    ["if (c) { let d; () => b + d; }", "c", "b"],
    ["let d;"],
    ["() => b + d;", "b", "d"],
    ["return c;", "c"],
    ["c", "c"],
  ]);
});

test("loads, calls and stores have the span of their expression, and a pattern's load that of its name", () => {
  const { steps, text } = open("(o) => { o.a.m(1); o.b = 2; const { c: d = 1 } = o; };");
  const accesses = steps.filter(({ op }) => op === "load" || op === "call" || op === "store");
  expect(accesses.map(text)).toEqual(["o.a", "o.a.m", "o.a.m(1)", "o.b = 2", "d"]);
});

test("a store is hinted as an update only if its result is unused", () => {
  const { steps } = open("(o) => { o.a++; o.a -= 2, --o.a; o.a *= 2; o.a ??= 1; o.a ||= 1; return o.a++; };");
  const hints = steps.flatMap((step) => (step.op === "store" ? (step.hint ?? "none") : []));
  expect(hints).toEqual(["update", "update", "update", "none", "default", "none", "none"]);
});

test("a loop's variable is copied for each iteration only if a closure mentions it", () => {
  const { steps } = open("for (let i = 0, j = 0; ; ) () => j;");
  expect(steps.flatMap((step) => (step.op === "declare" ? step.slot.name : []))).toEqual([
    "i",
    "j",
    "j",
    "started",
    "j",
  ]);
});

test("a loop is marked as terminating only if it counts to a bound", () => {
  const loops: readonly (readonly [string, boolean])[] = [
    ["for (let i = 0; i < 10; i++) log(i);", true],
    ["for (let i = 0; text.length - 1 >= i && log(1); i += 2) log(text[i]);", true],
    ["for (let i = list.length - 1; i >= 0; --i) list.push(i);", true],
    ["for (let i = 0; i < list.length; i++) n += list[i];", true],
    ["for (let i = 0; i < fixed.length; i++) log(i);", true],
    ["for (let i = 0; i < bytes.length; i++) bytes[i] = 0;", true],
    ["for (let i = 0; i < list.length; i++) list.push(i);", false],
    ["for (let i = 0; i < list.length; i++) [list[i + 1]] = [0];", false],
    ["for (let i = 0; i < text.length; i++) text += 'x';", false],
    ["const grow = () => (text += 'x'); for (let i = 0; i < text.length; i++) grow();", false],
    ["const o = { length: Infinity }; for (let i = 0; i < o.length; i++);", false],
    ["for (let i = 0; i < n; i++);", false],
    ["for (let i = 0; i < 1e300; i++);", false],
    ["for (let i = 0; i < 10; i--);", false],
    ["for (let i = 0; i < 10; i += 0);", false],
    ["for (let i = 0; i < 10 || n; i++);", false],
    ["for (let i = 0; i < 10; i++) ({ i } = { i: 0 });", false],
    ["for (let i = 0; i < 10; i++) (() => (i as number)--)();", false],
    ["for (var i = 0; i < 10; i++) log(i);", false],
    ["while (n < 10) n++;", false],
  ];
  const header = "(text: string, list: number[], fixed: readonly number[], bytes: Uint8Array, n: number) =>";
  const marks = desugarBodies(loops.map(([loop]) => `${header} { ${loop} };`)).map(({ modules }, index) => [
    loops[index]?.[0],
    modules.flatMap(instructionsOf).some((step) => step.op === "loop" && step.terminates),
  ]);
  expect(marks).toEqual(loops);
});
