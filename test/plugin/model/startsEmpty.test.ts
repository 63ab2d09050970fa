import { startsEmpty } from "../../../plugin/model/protocol.ts";
import { readSource, roleOf } from "../../support/protocolInMemory.ts";

const EMPTY: readonly string[] = [
  "= new Map<string, number>();",
  "= new Set();",
  ": Record<string, number> = {};",
  ": Record<string, number> = { }",
  ": string[] = [];",
  "= [] as string[];",
  "= {} as Record<string, number>",
  "=  new  Map <string, Set<string>> ( );",
  "= new Map<string, number>([]);",
  "= Object.create(null) as Record<string, number>;",
  "= none();",
];

const FILLED: readonly string[] = [
  '= new Map([["a", 1]]);',
  '= new Map<string, number>().set("a", 1);',
  "= new Set(FIRST);",
  '= ["a"];',
  "= { a: 1 };",
  '= ["a"] as string[];',
  "= FIRST;",
  "= NONE;",
  "= new Map([...SOME]);",
  "= some();",
  "= { ...FIRST };",
  ": number[] | undefined;",
];

const all = [...EMPTY, ...FILLED];
const { protocol } = readSource(`const FIRST = ["a"];
const NONE: string[] = [];
const SOME = new Map([["a", 1]]);
const none = () => new Set<string>();
function some(): Set<string> { const made = new Set<string>(); made.add("a"); return made; }
@Role() export class Node {
${all.map((text, i) => `  private f${String(i)}${text}`).join("\n")}
  constructor(private readonly given = new Map<string, number>()) {}
  @On() put(m: { id: string }): void {}
}`);
const role = roleOf(protocol, "Node");
const { fields } = role;

function isEmpty(text: string): boolean {
  const field = fields.find(({ name }) => name === `f${String(all.indexOf(text))}`);
  if (field === undefined) throw new Error(`There is no field with ${text}`);
  return startsEmpty(role, field.name);
}

describe("startsEmpty", () => {
  it.each(EMPTY)("takes a field for empty that is declared %s", (text) => {
    expect(isEmpty(text)).toBe(true);
  });

  it.each(FILLED)("does not take a field for empty that is declared %s", (text) => {
    expect(isEmpty(text)).toBe(false);
  });

  it("does not trust the default of a constructor parameter", () => {
    expect(startsEmpty(role, "given")).toBe(false);
  });

  it("does not take an undeclared field for empty", () => {
    expect(startsEmpty(role, "other")).toBe(false);
  });
});
