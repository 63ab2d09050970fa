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

/** The bundle leaves out the nine megabytes of TypeScript that ts-morph ships. `loadBundle` supplies them. */
const withoutTypeScript = {
  name: "without-typescript",
  setup({ onResolve }) {
    onResolve({ filter: /^\.\/typescript$/ }, ({ importer }) =>
      /@ts-morph[\\/]common/.test(importer)
        ? { path: "@ts-morph/common/dist/typescript.js", external: true }
        : undefined,
    );
  },
};

/** Binds the exports of ts-morph once. esbuild would copy them for each importer, and call a getter at each use. */
const withBoundTsMorph = {
  name: "with-bound-ts-morph",
  setup({ onResolve, onLoad }) {
    const namespace = "bound";
    onResolve({ filter: /^ts-morph$/, namespace: "file" }, ({ path }) => ({ path, namespace }));
    onLoad({ filter: /^ts-morph$/, namespace }, ({ path }) => {
      const names = Object.keys(createRequire(import.meta.url)(path));
      return { contents: `export const { ${names.join(", ")} } = require("${path}");`, resolveDir: root };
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
  stdin: { contents: `module.exports = { ${loaders.join(", ")} };`, resolveDir: root },
  outfile: join(dist, "plugin/bundle/compiler.cjs"),
  format: "cjs",
  banner: { js: '"use strict";' },
  plugins: [withoutTypeScript, withBoundTsMorph, withOwnLocation],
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
