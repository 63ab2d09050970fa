import { execFileSync } from "node:child_process";
import { runInNewContext } from "node:vm";
import { bindModule } from "../../../plugin/loader/bindModule.ts";
import { repository } from "./project.ts";

const SCRIPT = `import { rollup } from "rollup";
import ts from "typescript";
import riven from "./tools/build/unplugin.ts";
const source = "const mark = (..._: unknown[]) => {}; @mark class Store {} export default Store.name;";
const code = ts.transpileModule(source, { compilerOptions: { target: "es2022", module: "esnext" } }).outputText;
const plugins = [riven.rollup(), { name: "tsc", resolveId: (id) => id, load: () => code }];
const { output } = await (await rollup({ input: "/project/store.ts", plugins, logLevel: "silent" })).generate({});
console.log((await import("data:text/javascript," + encodeURIComponent(output[0].code))).default);`;

it("keeps the name of a class that `tsc` has decorated in a bundle of Rollup", () => {
  const argv = ["--import", "tsx", "--input-type=module", "--eval", SCRIPT];
  expect(execFileSync(process.execPath, argv, { cwd: repository, encoding: "utf8" }).trim()).toBe("Store");
});

const WITH_ESBUILD = `import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { build } from "esbuild";
import riven from "./tools/build/unplugin.ts";
const folder = mkdtempSync(tmpdir() + "/riven-names-");
writeFileSync(folder + "/a.js", "export class Item { view = () => <a />; }");
writeFileSync(folder + "/b.ts", "export class Item {}");
const contents = 'import * as a from "./a.js"; import * as b from "./b.ts"; console.log(a.Item.name, b.Item.name, b.Item.by);';
const load = () => ({ contents: 'export class Item { static by = "plugin"; }' });
const plugins = [{ name: "other", setup: (one) => one.onLoad({ filter: /b[.]ts$/ }, load) }, riven.esbuild()];
const options = { stdin: { contents, resolveDir: folder }, bundle: true, write: false, loader: { ".js": "jsx" }, plugins };
const { outputFiles } = await build(options).finally(() => rmSync(folder, { recursive: true }));
await import("data:text/javascript," + encodeURIComponent(outputFiles[0].text));`;

it("leaves a module with a class to the loaders and the other plugins of esbuild", () => {
  const argv = ["--import", "tsx", "--input-type=module", "--eval", WITH_ESBUILD];
  expect(execFileSync(process.execPath, argv, { cwd: repository, encoding: "utf8" }).trim()).toBe("Item Item plugin");
});

it.each([
  ["class Item {}", "Item"],
  ["const Item = class {};", "Item"],
  ['class Item { static name = "Item of a menu" }', "Item of a menu"],
  ['class Item {} Object.defineProperty(Item, "name", { value: "Other" });', "Other"],
  ['class Item {} Object.defineProperty(Item, "name", { value: "ItemModel" });', "ItemModel"],
  ['class Item {} Object.defineProperty(Item, "name", { value: 1 });', 1],
  ["let Item = class {}; Item = {};", undefined],
  ["class Item {} const Reflect = 1;", "Item"],
])("keeps the name that `%s` gives although a bundler renames the variable", (source, name) => {
  const { code } = bindModule(source, "item.js") ?? { code: source };
  expect(runInNewContext(`${code.replaceAll(/(?<!")\bItem\b/g, "item_Item")}; item_Item.name`)).toBe(name);
});
