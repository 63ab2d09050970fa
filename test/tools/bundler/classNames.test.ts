import { execFileSync } from "node:child_process";
import { runInNewContext } from "node:vm";
import { keepClassNames } from "../../../tools/bundler/keepClassNames.ts";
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

it.each([
  ["class Item {}", "Item"],
  ["const Item = class {};", "Item"],
  ['class Item { static name = "Item of a menu" }', "Item of a menu"],
  ['class Item {} Object.defineProperty(Item, "name", { value: "Other" });', "Other"],
])("keeps the name that `%s` gives although a bundler renames the variable", (source, name) => {
  const { code } = keepClassNames(source, "item.js") ?? { code: source };
  expect(runInNewContext(`${code.replaceAll(/(?<!")\bItem\b/g, "item_Item")}; item_Item.name`)).toBe(name);
});
