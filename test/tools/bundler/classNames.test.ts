import { execFileSync } from "node:child_process";
import { repository } from "./project.ts";

const SCRIPT = `import { rollup } from "rollup";
import ts from "typescript";
import riven from "./tools/bundler/unplugin.ts";
const source = "const mark = (..._: unknown[]) => {}; @mark class Store {} export default Store.name;";
const code = ts.transpileModule(source, { compilerOptions: { target: "es2022", module: "esnext" } }).outputText;
const plugins = [riven.rollup(), { name: "tsc", resolveId: (id) => id, load: () => code }];
const { output } = await (await rollup({ input: "/project/store.ts", plugins, logLevel: "silent" })).generate({});
console.log((await import("data:text/javascript," + encodeURIComponent(output[0].code))).default);`;

it("keeps the name of a class that `tsc` has decorated in a bundle of Rollup", () => {
  const argv = ["--import", "tsx", "--input-type=module", "--eval", SCRIPT];
  expect(execFileSync(process.execPath, argv, { cwd: repository, encoding: "utf8" }).trim()).toBe("Store");
});
