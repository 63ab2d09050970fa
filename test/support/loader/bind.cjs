"use strict";
/** Applies Riven's loader in the test loaders, which must compile it first because it is TypeScript. */
const { readdirSync, readFileSync } = require("node:fs");
const { join, relative } = require("node:path");
const { pathToFileURL } = require("node:url");

const root = join(__dirname, "../../..");
const file = join(root, "plugin/loader/bindModule.ts");
const parts = readdirSync(join(root, "plugin/loader/binding")).map((name) => join(root, "plugin/loader/binding", name));
const others = ["decorators/ambient.ts", "plugin/loader/sourceMaps.ts", "plugin/loader/packageOf.ts"].map((name) =>
  join(root, name),
);
const source = [file, ...parts, ...others].map((one) => readFileSync(one, "utf8")).join("");

/** Other tests run as written, and some of them check what happens without the loader. */
const BOUND =
  /^samples[\\/]|^test[\\/]faults[\\/]leases[\\/]|^test[\\/]runtime[\\/]threads[\\/](chat|tenants)[\\/]|^bench[\\/]rset[\\/]|^test[\\/]\.tmp[\\/](invariants|debugging)-|\.bound(\.\w+)*\.ts$/;

let loader;

/** Returns the bound text of a sample or of a file with `.bound` in its name, and any other text unchanged. */
function bind(text, path) {
  if (!BOUND.test(relative(root, path))) return text;
  const { buildSync } = require("esbuild");
  if (loader === undefined) {
    const define = { "import.meta.url": JSON.stringify(pathToFileURL(file).href) };
    const compiled = { exports: {} };
    const options = { entryPoints: [file], bundle: true, platform: "node", write: false, define };
    const [{ text: code }] = buildSync(options).outputFiles;
    // oxlint-disable-next-line typescript/no-implied-eval
    new Function("module", "require", code)(compiled, require);
    loader = compiled.exports;
  }
  const bound = loader.bindModule(text, path, { buildSync, tsconfig: join(root, "tsconfig.json") });
  return bound === undefined ? text : loader.withInlineMap(bound);
}

/** Returns what a cache key needs besides the text. */
function bindingKey(path) {
  return BOUND.test(relative(root, path)) ? source : "";
}

module.exports = { bind, bindingKey };
