/** The workers' code holds what a function reaches and no more, and the rewritten modules keep their types and lines. */
import { ts } from "ts-morph";
import { COMPONENT_FUNCTION } from "../../../../plugin/emit/inPlace/editModule.ts";
import type { InPlaceModule } from "../../../../plugin/emit/inPlace/emitModule.ts";
import { Pool } from "../../../../runtime/ahead/pool.ts";
import { encodeOperands, type EncodedOperands, type PoolAnswer } from "../../../../runtime/ahead/workerProtocol.ts";
import { linkComponent } from "../../../../plugin/link/linkComponent.ts";
import { printComponent } from "../../../../tools/build/buildInPlace.ts";
import { checkCases, type ApplicationCase, type CheckedCases } from "../../../support/applicationCases.ts";

/** Each case computes "kept" from the operand "kept", and marks the code that no worker needs. */
const reaching = (body: string, before: string): string => `${before}
  const check = pure((text: string): string => ${body});
  export const handle = Ahead((text) => check(text), (text: string): void => void check(text));
  console.log("UNNEEDED");`;

const SLICES: { readonly [name: string]: ApplicationCase } = {
  "one of several declarators": reaching("A + text", 'const A = "", B = "UNNEEDED";'),
  "a static method": reaching(
    "Texts.same(text)",
    `class Texts { static all = ["UNNEEDED"]; id = "UNNEEDED"; constructor() { this.id += "UNNEEDED"; }
       static same(t: string) { return this.#inner(t); } static #inner(t: string) { return t; } static other() { return "UNNEEDED"; } }`,
  ),
  "an override, and a method that the language calls": reaching(
    "String(new Heir(text).copy())",
    `abstract class Base { constructor(readonly text: string) {} abstract make(): Base; copy() { return this.make(); } toString() { return this.text; } }
     class Heir extends Base { make(): Base { return new Heir(this.text); } other = () => "UNNEEDED"; get unused() { return "UNNEEDED"; } }`,
  ),
  "a class expression": reaching(
    "new Box(text).open()",
    'const Box = class Inner { constructor(private t: string) {} open() { return new Inner(this.t).t; } other() { return "UNNEEDED"; } };',
  ),
  "a property of a record": reaching(
    "tools.same(text)",
    'const same = (t: string) => t; const other = () => "UNNEEDED"; const tools = { same, other, third() { return "UNNEEDED"; } };',
  ),
  "a record with a computed key": reaching(
    'BY_KIND[text as "kept"](text)',
    "const BY_KIND = { kept: (t: string) => t };",
  ),
  "a namespace and an enumeration": reaching(
    "Texts.Inner.same(text)",
    'enum Kind { A } namespace Texts.Inner { export const same = (t: string) => t.slice(Kind.A); export const other = "UNNEEDED"; }',
  ),
  "a table that a loop fills": reaching(
    'TABLE.get(text) ?? ""',
    'const TABLE = new Map<string, string>(); for (const t of ["kept"]) TABLE.set(t, t)\n;[1].map(() => "UNNEEDED");',
  ),
  "overloads and a default export": {
    "main.ts": reaching("same(text)", 'import same from "./same.ts";'),
    "same.ts":
      'function same(t: string): string; function same(t: number): number; function same(t: unknown) { return t; } export default same; export const other = "UNNEEDED";',
  },
  "barrels and a namespace": {
    "main.ts": reaching("all.texts.same(all.renamed(text))", 'import * as all from "./index.ts";'),
    "index.ts": 'export * from "./inner.ts"; export * from "./server.ts"; export { same as renamed } from "./same.ts";',
    "inner.ts": 'export * as texts from "./same.ts";',
    "same.ts": 'export const same = (t: string) => t; export const other = "UNNEEDED";',
    "server.ts": 'export const port = "UNNEEDED";',
  },
  "a namespace as a value": {
    "main.ts": reaching(
      "Object.values(steps).reduce((t, step) => step(t), text)",
      'import * as steps from "./steps.ts";',
    ),
    "steps.ts": "export const trim = (t: string) => t.trim(); export default (t: string) => t;",
  },
  "a module that is imported for its effect": {
    "main.ts": reaching('PLUGINS.get("same")!(text)', 'import { PLUGINS } from "./plugins.ts"; import "./same.ts";'),
    "plugins.ts": "export const PLUGINS = new Map<string, (t: string) => string>();",
    "same.ts": 'import { PLUGINS } from "./plugins.ts"; PLUGINS.set("same", (t) => t); console.log("UNNEEDED");',
  },
};

const PREDICTORS = `
  const check = pure((text: string): boolean => text !== "");
  const hash = pure(async (text: string): Promise<string> => text);
  function assertText(value: unknown): asserts value is string { if (typeof value !== "string") throw new Error(); }
  export class Engine {
    key: string | undefined;
    load(text: string): Promise<string> { return Promise.resolve(text); }
    @Ahead(function (all, unknown) {
      if (this.key === undefined) return;
      assertText(unknown);
      let first: boolean;
      first = check(this.key + unknown);
      for (const text of all) if (first) check(text); else check(this.key);
      all.forEach((text) => check(text));
      all.every(check);
    })
    first(all: string[], unknown: unknown): void { check(all.join() + String(unknown)); }
    @Ahead(async function (text) { check(await hash(await this
      .load(text))); })
    async second(text: string): Promise<boolean> { return check(text); }
    @Ahead((text) => hash(text).then((digest) => check(digest)))
    third(text: string): void { check(text); }
  }`;

const pool = new Pool(1);
let checked: CheckedCases;
let modules: readonly InPlaceModule[];

beforeAll(() => {
  checked = checkCases({ ...SLICES, predictors: PREDICTORS });
  expect(checked.result.diagnostics.map(({ message }) => message)).toEqual([]);
  modules = checked.result.emit();
});

afterAll(() => checked.remove());

const moduleOf = (name: string): InPlaceModule =>
  modules.find(({ file }) => file === checked.pathOf(name, "main.ts")) as InPlaceModule;

it.each(Object.keys(SLICES))("extracts %s, and nothing else", async (name) => {
  const { file, component } = moduleOf(name);
  if (component === undefined) throw new Error("The module has no component.");
  expect([...component.modules.values()].join("\n")).not.toContain("UNNEEDED");
  const linked = await linkComponent(printComponent(file, component, []));
  const placed = { ...linked.component, file, onFailure: () => undefined };
  const answer = await new Promise<PoolAnswer>((finish) =>
    pool.call(placed, "check", encodeOperands(["kept"]) as EncodedOperands, { patience: 300_000, finish }),
  );
  expect(answer).toEqual(["kept", false]);
});

it("keeps the types and the lines of a module with predictors", () => {
  const { file, code } = moduleOf("predictors");
  const original = checked.open.program.getSourceFile(file)?.text ?? "";
  expect(code.split("\n")).toHaveLength(original.split("\n").length);
  const complete = `${code}\nfunction ${COMPONENT_FUNCTION}() { return { program: "", imports: [], worker: "" }; }`;
  const { program } = checked.open.withTexts(new Map([[file, complete]]));
  const source = program.getSourceFile(file);
  const errors = [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
  expect(errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, " "))).toEqual([]);
});
