/** Bundles the compiler and the verifier for the playground's workers. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { getLibFiles } from "@ts-morph/common";
import { build, type BuildOptions, type Plugin } from "esbuild";
import { typesOfNode, typesOfRiven, withoutComments } from "./playgroundTypes.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const ENGINE = join(root, "docs/playground/engine");
const GRAPHVIZ = "@hpcc-js/wasm-graphviz";

/** Writes the files that `createEngine` loads. The first diagnostic needs only the compiler and Riven's types. */
export async function buildEngine(outdir: string): Promise<void> {
  const common = { absWorkingDir: root, outdir, bundle: true, minify: true, target: "es2022" };
  const worker = (name: string): BuildOptions => ({
    ...common,
    entryPoints: { [name]: join(ENGINE, name, "main.ts") },
    banner: { js: '"use strict";' },
    define: {
      BUILTIN_MODULES: JSON.stringify(builtinModules),
      "import.meta.url": JSON.stringify(`file:///riven/dist/playground/${name}.js`),
      // esbuild would otherwise substitute a value.
      "process.env.NODE_ENV": "process.env.NODE_ENV",
    },
    plugins: [nodeModules, leanLibrary, separateGraphviz],
  });
  mkdirSync(outdir, { recursive: true });
  const [types] = await Promise.all([
    typesOfRiven(root),
    build(worker("compiler")),
    // The runtime identifies classes by name.
    build({ ...worker("verifier"), keepNames: true }),
    build({ ...common, entryPoints: { graphviz: GRAPHVIZ }, format: "esm", charset: "utf8" }),
  ]);
  writeFileSync(join(outdir, "riven-types.json"), JSON.stringify(types));
  writeFileSync(join(outdir, "node-types.json"), JSON.stringify(typesOfNode(root)));
}

/** Gives each of Node's modules its usual exports, from node/builtins.ts. Packages have their own browser versions. */
const nodeModules: Plugin = {
  name: "node-modules",
  setup(builder) {
    builder.onResolve({ filter: /^node:/ }, ({ path, importer }) =>
      importer.includes("node_modules") ? undefined : { path, namespace: "builtin" },
    );
    // Only servers use this.
    builder.onResolve({ filter: /^@prometheus-io\/client$/ }, ({ path }) => ({ path, namespace: "omitted" }));
    builder.onLoad({ filter: /./, namespace: "omitted" }, () => ({ contents: "module.exports = {};" }));
    builder.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      resolveDir: ENGINE,
      contents: [
        `import { getBuiltinModule as $module } from "./node/builtins.ts";`,
        `const $member = (name) => $module("${path}")[name];`,
        `export default /* @__PURE__ */ $module("${path}");`,
        ...Object.keys(process.getBuiltinModule(path) ?? {}).map(
          (name) => `export const ${name} = /* @__PURE__ */ $member("${name}");`,
        ),
      ].join("\n"),
    }));
  },
};

/** ts-morph embeds three megabytes of TypeScript's library, of which the playground needs only the language's part. */
const leanLibrary: Plugin = {
  name: "lean-library",
  setup(builder) {
    builder.onLoad({ filter: /ts-morph-common\.js$/ }, ({ path }) => {
      const files = getLibFiles()
        .filter(({ fileName }) => /^lib\.(?:es|decorators)/.test(fileName))
        .map(({ fileName, text }) => ({ fileName, text: withoutComments(text) }));
      const around = readFileSync(path, "utf8").split(/^const libFiles = \[[^]*?^ {4}\}\];/m);
      if (around.length !== 2) throw new Error(`${path} no longer declares libFiles as expected.`);
      return { contents: around.join(`const libFiles = ${JSON.stringify(files)};`) };
    });
  },
};

const separateGraphviz: Plugin = {
  name: "separate-graphviz",
  setup(builder) {
    builder.onResolve({ filter: new RegExp(`^${GRAPHVIZ}$`) }, () => ({ path: "./graphviz.js", external: true }));
  },
};
