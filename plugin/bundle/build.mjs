/**
 * Bundles the compiler in a built package: `node build.mjs DIST`. Loading its 500 modules one by one, and compiling
 * TypeScript anew, would take longer than checking a small protocol.
 *
 * Each entry file in DIST becomes a view of the bundle, so the tools that import one need not know of it.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, posix, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("../..", import.meta.url));
const [dist] = process.argv.slice(2);

const ENTRY_FILES = ["plugin/index", "plugin/internal", "plugin/editor/index"];

/** The editors' analysis thread has no exports. `builtThread.ts` starts it. */
const THREAD = "plugin/editor/engine/thread";

/** An entry file is evaluated when it is first requested. */
const loaders = [...ENTRY_FILES, THREAD].map((entry) => `"${entry}": () => require("./${entry}.ts")`);

/** These are no dependencies of the package, which holds them in a file of their own, minified to a third. */
const TS_MORPH = ["ts-morph", "@ts-morph/common"];
const require = createRequire(import.meta.url);

/** Half of TypeScript's library files are documentation, which the compiler does not read. */
const withoutLibraryComments = {
  name: "without-library-comments",
  setup({ onLoad }) {
    onLoad({ filter: /ts-morph-common\.js$/ }, ({ path }) => {
      const files = require(path)
        .getLibFiles()
        .map(({ fileName, text }) => ({ fileName, text: text.replaceAll(/^ *\/\*\*[^]*?\*\/\n?/gm, "") }));
      const around = readFileSync(path, "utf8").split(/^const libFiles = \[[^]*?^ {4}\}\];/m);
      if (around.length !== 2) throw new Error(`${path} no longer declares libFiles as expected.`);
      return { contents: around.join(`const libFiles = ${JSON.stringify(files)};`) };
    });
  },
};

/** Binds the exports of ts-morph once. esbuild would copy them for each importer, and call a getter at each use. */
const withBoundTsMorph = {
  name: "with-bound-ts-morph",
  setup({ onResolve, onLoad }) {
    const namespace = "bound";
    onResolve({ filter: /ts-morph/ }, ({ path }) => (TS_MORPH.includes(path) ? { path, namespace } : undefined));
    onResolve({ filter: /./, namespace }, ({ path }) => ({ path, external: true }));
    onLoad({ filter: /./, namespace }, ({ path }) => {
      const names = Object.keys(require(path));
      return { contents: `export const { ${names.join(", ")} } = require("./tsMorph.cjs")["${path}"];` };
    });
  },
};

/** Lets a module locate the package's other files as it would outside the bundle. */
const withOwnLocation = {
  name: "with-own-location",
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const built = relative(join(root, "plugin/bundle"), path).replaceAll(sep, "/").replace(/ts$/, "js");
      const url = `new URL("./${built}", require("node:url").pathToFileURL(__filename)).href`;
      return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", url), loader: "ts" };
    });
  },
};

const common = { absWorkingDir: root, bundle: true, platform: "node", target: "node22", logLevel: "warning" };

await build({
  ...common,
  stdin: { contents: TS_MORPH.map((name) => `exports["${name}"] = require("${name}");`).join(""), resolveDir: root },
  outfile: join(dist, "plugin/bundle/tsMorph.cjs"),
  format: "cjs",
  minify: true,
  lineLimit: 500, // Node prints the line of an uncaught error
  external: ["source-map-support"],
  plugins: [withoutLibraryComments],
});

await build({
  ...common,
  stdin: { contents: `module.exports = { ${loaders.join(", ")} };`, resolveDir: root },
  outfile: join(dist, "plugin/bundle/compiler.cjs"),
  format: "cjs",
  banner: { js: '"use strict";' },
  minifyWhitespace: true, // the names stay, for the stack traces of bug reports
  lineLimit: 200,
  plugins: [withBoundTsMorph, withOwnLocation],
});

for (const entry of ENTRY_FILES) {
  const loader = posix.relative(posix.dirname(entry), "plugin/bundle/loadBundle.js");
  const names = await exportsOf(entry);
  writeFileSync(
    join(dist, `${entry}.js`),
    `import { loadBundle } from "./${loader}";\nexport const { ${names.join(", ")} } = loadBundle("${entry}");\n`,
  );
}

async function exportsOf(entry) {
  const options = { entryPoints: [`${entry}.ts`], format: "esm", bundle: false, write: false, metafile: true };
  const { metafile } = await build({ ...common, ...options });
  return Object.values(metafile.outputs).flatMap(({ exports }) => exports);
}
