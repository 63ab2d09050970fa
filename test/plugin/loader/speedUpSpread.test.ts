import { runInNewContext } from "node:vm";
import { buildSync, transformSync } from "esbuild";
import { bindModule } from "../../../plugin/loader/bindModule.ts";

const bind = (code: string): string => bindModule(code, "/module.js")?.code ?? code;
const run = (code: string): unknown => runInNewContext(`${code}\n;JSON.stringify(f({ a: 1, b: { c: 2 } }))`);

it.each([
  ["{ ...m, d: 3 }", 1],
  ["{ ...m, a: 3 }", 1],
  ["{ ...m.b, ...m }", 1],
  ["{ ...{ ...m, d: 3 }, b: { ...m.b, e: 4 } }", 3],
  ["{ ...m }", 0],
  ["{ d: 3, ...m }", 0],
  ["{ ...null, ...m }", 1],
  ["(({ a, ...rest }) => [...[a], rest])(m)", 0],
])("keeps the value of %s, with %i spreads of null", (expression, count) => {
  const code = `function f(m) { return ${expression}; }`;
  expect(bind(code).split("...null").length - 1).toBe(count);
  expect(run(bind(code))).toBe(run(code));
});

it("edits a TypeScript module after its types are removed, and esbuild keeps the edit", () => {
  const text = "export function f(m: object): object { return { ...m, at: 1 }; }";
  const { code = "" } = bindModule(text, "/module.ts", { buildSync }) ?? {};
  expect(code).not.toContain(": object");
  expect(transformSync(code, { loader: "ts", target: "node20" }).code).toContain("{ ...null, ...m, at: 1 }");
});
