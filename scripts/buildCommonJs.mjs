/**
 * Writes the CommonJS form of each entry point, in the given build folder.
 *
 * Jest cannot `require` an ES module, so the entry points that tests import get a CommonJS copy of all their modules.
 * Node and bundlers never load that copy, because the conditions `module-sync` and `module` give them the original. A
 * process therefore has one Riven. The other entry points run only in Node, and re-export the original.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { root } from "./lib/commands.mjs";

const [dist] = process.argv.slice(2);
const inBuild = (path) => join(dist, relative("dist", path));
const originalOf = (path) => path.replace(/\.cjs$/, ".js");
const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const entries = Object.values(exports).filter(({ types }) => types !== undefined);
const isCopied = (entry) => "module-sync" in entry;

for (const entry of entries) {
  // Both formats share the same types. `"module": "node16"` describes a Node that cannot require an ES module.
  const hasDefault = /^export default /m.test(readFileSync(inBuild(entry.types.import), "utf8"));
  const original = `"./${basename(originalOf(entry.default))}"`;
  const statements = ["*", ...(hasDefault ? ["{ default }"] : [])].map(
    (names) => `// @ts-ignore -- Node can require this ES module.\nexport ${names} from ${original};\n`,
  );
  writeFileSync(inBuild(entry.types.default), statements.join(""));
  if (isCopied(entry)) continue;
  // A tool that reads the file without running it must see the default export too.
  const named = hasDefault ? `exports.__esModule = true;\nexports.default = require(${original}).default;\n` : "";
  writeFileSync(inBuild(entry.default), `Object.assign(exports, require(${original}));\n${named}`);
}

/** Makes each copy import the other copies, and locate the package's files as its original does. */
const asCopy = {
  name: "as-copy",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\./ }, ({ path }) => ({ path: path.replace(/\.js$/, ".cjs"), external: true }));
    // This package is an ES module too, and is small enough to copy.
    onResolve({ filter: /^to-fast-properties$/ }, ({ path }) => ({ path: fileURLToPath(import.meta.resolve(path)) }));
    onLoad({ filter: /\.js$/ }, ({ path }) => {
      const url = `require("node:url").pathToFileURL(__dirname + "/${basename(path)}").href`;
      return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", url) };
    });
  },
};

const common = {
  absWorkingDir: dist,
  outbase: dist,
  outdir: dist,
  bundle: true,
  packages: "external",
  platform: "node",
};
const entryPoints = entries.filter(isCopied).map((entry) => inBuild(originalOf(entry.default)));
const { metafile } = await build({ ...common, entryPoints, format: "esm", write: false, metafile: true });
await build({
  ...common,
  entryPoints: Object.keys(metafile.inputs).map((path) => join(dist, path)),
  outExtension: { ".js": ".cjs" },
  format: "cjs",
  banner: { js: '"use strict";' },
  supported: { "dynamic-import": false },
  keepNames: true, // a log names the classes of its instances
  plugins: [asCopy],
});
