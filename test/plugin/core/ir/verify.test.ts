import type { Instruction, Slot } from "../../../../plugin/core/ir/ir.ts";
import { verify } from "../../../support/verifyIr.ts";

const span = { file: "a.ts", start: 0, end: 1, line: 1, column: 1, endLine: 1, endColumn: 2 };
const slot: Slot = { name: "x", mutable: false };
const one: Instruction = { op: "const", to: 0, value: 1, span };
const use: Instruction = { op: "throw", value: 0, span };
const block = (to: number, ...body: Instruction[]): Instruction => ({
  op: "block",
  to,
  label: 1,
  region: { body },
  span,
});

function problemsOf(body: readonly Instruction[]): readonly string[] {
  return verify({
    name: "f",
    span,
    kind: "arrow",
    parameters: [],
    label: 0,
    region: { body },
    mentions: [],
  });
}

test("a temporary stays visible after its statement", () => {
  expect(problemsOf([{ op: "statement", body: [one], uses: [], span }, use])).toEqual([]);
});

test.each<[string, Instruction[]]>([
  ["the temporary 0 is not defined", [use, one]],
  ["the temporary 0 is not defined", [block(1, one), use]],
  ["the temporary 0 is assigned twice", [one, one]],
  ["the label 1 is not unique", [block(1), block(2)]],
  ["the label 1 does not enclose the branch", [block(1), { op: "br", label: 1, span }]],
  ["`x` is neither declared nor among the function's mentions", [{ op: "get", to: 0, slot, span }]],
  ["the constant `x` is assigned", [one, { op: "declare", slot, span }, { op: "set", slot, value: 0, span }]],
  ["the span is malformed", [{ ...one, span: { ...span, start: 2 } }]],
])("the verifier reports that %s", (problem, body) => {
  expect(problemsOf(body)).toEqual([`a.ts:1:1: ${problem}`]);
});
