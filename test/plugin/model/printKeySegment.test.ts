import { findRow } from "../../../plugin/core/library/table.ts";
import type { KeySegment } from "../../../plugin/model/component.ts";
import {
  functionOperator,
  MATH_FUNCTIONS,
  methodOperator,
  operatorLabel,
  propertyOperator,
  sameOperator,
  type Operator,
} from "../../../plugin/model/operator.ts";
import { printKeySegment } from "../../../plugin/model/printKeySegment.ts";
import { pureForm } from "../../../plugin/model/pureForm.ts";
import { operatorNamed } from "../../support/operators.ts";

const a: KeySegment = { kind: "column", path: ["a"] };
const b: KeySegment = { kind: "column", path: ["b", "c"] };
const two: KeySegment = { kind: "literal", value: 2 };
const applied = (name: string, ...args: readonly KeySegment[]): KeySegment => ({
  kind: "applied",
  op: operatorNamed(name, args.length),
  args,
});

describe("printKeySegment", () => {
  it.each([
    ["a * (b.c + 2)", applied("*", a, applied("+", b, two))],
    ["a + b.c * 2", applied("+", a, applied("*", b, two))],
    ["a - (b.c - 2)", applied("-", a, applied("-", b, two))],
    ["a - b.c - 2", applied("-", applied("-", a, b), two)],
    ["(a ?? b.c) || 2", applied("||", applied("??", a, b), two)],
    ["-(-a)", applied("-", applied("-", a))],
    ["(-a) ** 2", applied("**", applied("-", a), two)],
    ["(a ? b.c : 2) % 2", applied("%", applied("?:", a, b, two), two)],
    ["(a + 2).toString()", applied(".toString", applied("+", a, two))],
    ['a.split("/")[0]', applied(".0", applied(".split", a, { kind: "literal", value: "/" }))],
    ["`x${a}/${b.c}`", applied("`x${}/${}`", a, b)],
    ["JSON.stringify([a, from.id])", applied("JSON.stringify", applied("array", a, { kind: "sender" }))],
    ["hash(a)", applied("lib/hash.ts#hash", a)],
  ])("%s", (text, part) => {
    expect(printKeySegment(part)).toBe(text);
  });
});

describe("operators", () => {
  it("distinguish the declarations of modules", () => {
    const declaration = { kind: "module", file: "a/b.ts", name: "f", exported: true } as const;
    expect(sameOperator(declaration, { ...declaration })).toBe(true);
    expect(sameOperator(declaration, { ...declaration, exported: false })).toBe(false);
    expect(sameOperator(declaration, { ...declaration, file: "a/c.ts" })).toBe(false);
    expect(operatorLabel({ op: declaration, args: [a] })).toBe("f");
  });

  it("distinguish a method from a property", () => {
    expect(sameOperator(methodOperator("flat"), propertyOperator("flat"))).toBe(false);
  });

  it("escape literal text that looks like a template hole", () => {
    const op = { kind: "template", texts: ["${}", ""] } as const;
    expect(printKeySegment({ kind: "applied", op, args: [a] })).toBe("`\\$\\{}${a}`");
  });

  it.each<Operator>(["when", methodOperator("toLocaleString"), functionOperator("atob")])("give %j no form", (op) => {
    expect(pureForm({ op, args: [a] })).toBeUndefined();
  });

  it("list every pure function of Math", () => {
    const names = Object.getOwnPropertyNames(Math).map((name) => `Math.${name}`);
    expect(MATH_FUNCTIONS.toSorted()).toEqual(names.filter((name) => findRow(name)?.class === "pure").sort());
  });
});
