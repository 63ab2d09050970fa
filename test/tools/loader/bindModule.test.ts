import { resolve } from "node:path";
import { runInNewContext } from "node:vm";
import { buildSync } from "esbuild";
import { transpile } from "../../../tools/bundler/transpile.ts";
import { bindModule } from "../../../tools/loader/bindModule.ts";

const [TEXT, FILE] = ["Date.now(); report(process.env.NODE_ENV);", resolve("application.ts")];

it.each([
  ["binding", () => bindModule(TEXT, FILE, { buildSync })],
  ["transpiling", () => transpile(TEXT, FILE)],
])("leaves NODE_ENV to the running process when %s a module", (_, compile) => {
  const seen: unknown[] = [];
  const context = { process: { env: { NODE_ENV: "staging" } }, report: (value: unknown) => seen.push(value) };
  runInNewContext(compile()?.code ?? "", context);
  expect(seen).toEqual(["staging"]);
});
