import type { KeySegment } from "../../../plugin/model/component.ts";
import { printKeySegment } from "../../../plugin/model/printKeySegment.ts";
import { escapeTemplate, moduleName, pureForm, shortName } from "../../../plugin/model/pureForm.ts";

const a: KeySegment = { kind: "column", path: ["a"] };
const b: KeySegment = { kind: "column", path: ["b", "c"] };
const two: KeySegment = { kind: "literal", value: 2 };
const applied = (name: string, ...args: readonly KeySegment[]): KeySegment => ({ kind: "applied", name, args });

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
    ["hash(a)", applied(moduleName("lib/hash.ts", "hash", true), a)],
  ])("%s", (text, part) => {
    expect(printKeySegment(part)).toBe(text);
  });
});

describe("the names of pure terms", () => {
  it("distinguish exported from unexported declarations", () => {
    expect(pureForm(moduleName("a/b.ts", "f", true), 1)).toMatchObject({ file: "a/b.ts", name: "f", exported: true });
    expect(pureForm(moduleName("a/b.ts", "f", false), 1)).toMatchObject({ file: "a/b.ts", name: "f", exported: false });
    expect(shortName(moduleName("a/b.ts", "f", false))).toBe("f");
  });

  it("escape literal text that looks like a template hole", () => {
    const name = `\`${escapeTemplate("${}")}\${}\``;
    expect(pureForm(name, 1)).toEqual({ kind: "template", texts: ["\\$\\{}", ""] });
  });

  it("have no form if they are synthetic", () => {
    expect(["mystery", "element", "when", ".toLocaleString()"].map((name) => pureForm(name, 1))).toEqual(
      Array.from({ length: 4 }, () => undefined),
    );
  });
});
