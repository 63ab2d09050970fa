/** `node bundleWithSettings.mjs BUNDLER FORMAT`: bundles ../nested/application.ts, with the same settings in each. */
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import riven from "riven/unplugin";

const [bundler, format] = process.argv.slice(2);
const [entry, name] = [resolve("src/main.ts"), format === "esm" ? "main.mjs" : "main.cjs"];
const file = resolve("out", name);
const define = { "process.env.NODE_ENV": '"production"', FLAG: '"defined"' };
const ALIASED = /^\.\/(rates|name)\.js$/;
const VIRTUAL = 'export const word = () => "virtual";';

const aliasOf = (specifier, folder) => join(folder, specifier.replace(ALIASED, "$1.prod.ts"));

const rollupSettings = {
  name: "settings",
  enforce: "pre",
  resolveId(specifier, importer) {
    if (specifier === "generated") return "\0generated";
    return ALIASED.test(specifier) ? aliasOf(specifier, dirname(importer)) : null;
  },
  load: (id) => (id === "\0generated" ? VIRTUAL : null),
};

async function likeWebpack(webpack, plugin, rule) {
  const stats = await promisify(webpack)({
    ...{ entry, mode: "production", target: "node26", externals: ["outside"] },
    externalsType: format === "esm" ? "module" : "commonjs",
    output: { path: dirname(file), filename: name, module: format === "esm" },
    resolve: { extensionAlias: { ".js": [".ts", ".js"] }, conditionNames: ["europe", "..."] },
    module: { rules: [{ test: /\.ts$/, ...rule }] },
    plugins: [
      new webpack.NormalModuleReplacementPlugin(
        ALIASED,
        (data) => (data.request = aliasOf(data.request, data.context)),
      ),
      new webpack.NormalModuleReplacementPlugin(/^generated$/, `data:text/javascript,${encodeURIComponent(VIRTUAL)}`),
      new webpack.DefinePlugin({ FLAG: define.FLAG }),
      plugin,
    ],
  });
  if (stats.hasErrors()) throw new Error(stats.toString("errors-only"));
}

const BUNDLERS = {
  async esbuild() {
    const { build } = await import("esbuild");
    function setup({ onResolve, onLoad, onEnd }) {
      onResolve({ filter: ALIASED }, ({ path, resolveDir }) => ({ path: aliasOf(path, resolveDir) }));
      onResolve({ filter: /^generated$/ }, ({ path }) => ({ path, namespace: "virtual" }));
      onLoad({ filter: /./, namespace: "virtual" }, () => ({ contents: VIRTUAL }));
      onEnd(({ outputFiles }) => outputFiles && Promise.reject(new Error("A nested build has ended this one.")));
    }
    const js =
      format === "esm" ? 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);' : "";
    await build({
      ...{ entryPoints: [entry], outfile: file, format, bundle: true, platform: "node", target: "node26" },
      ...{ define, conditions: ["europe", "module"], external: ["outside"], banner: { js } },
      plugins: [{ name: "settings", setup }, riven.esbuild()],
    });
  },
  async Vite() {
    const { build, defaultServerConditions } = await import("vite");
    await build({
      ...{ define, logLevel: "error" },
      build: { ssr: entry, outDir: "out", rolldownOptions: { output: { format, entryFileNames: name } } },
      ssr: { noExternal: true, external: ["outside"], resolve: { conditions: ["europe", ...defaultServerConditions] } },
      plugins: [riven.vite(), rollupSettings],
    });
  },
  async Rolldown() {
    const { build } = await import("rolldown");
    await build({
      ...{
        input: entry,
        platform: "node",
        external: ["outside"],
        transform: { define },
        output: { file, format, codeSplitting: false },
      },
      resolve: { conditionNames: ["europe", "module", "node", "import"] },
      plugins: [riven.rolldown(), rollupSettings],
    });
  },
  async Rollup() {
    const { rollup } = await import("rollup");
    const { default: commonjs } = await import("@rollup/plugin-commonjs");
    const { nodeResolve } = await import("@rollup/plugin-node-resolve");
    const { default: typescript } = await import("@rollup/plugin-typescript");
    function transform(code, id) {
      if (/\.json\b/.test(id)) return { code: `export default ${code};`, map: null };
      return {
        code: code.replaceAll(/process\.env\.NODE_ENV|(?<!const )\bFLAG\b/g, (name) => define[name]),
        map: null,
      };
    }
    const resolver = nodeResolve({ exportConditions: ["europe", "node"] });
    const plugins = [riven.rollup(), { ...rollupSettings, transform }, typescript(), resolver, commonjs()];
    const bundle = await rollup({ input: entry, external: ["outside"], plugins, onLog() {} });
    await bundle.write({ file, format, inlineDynamicImports: true });
  },
  async webpack() {
    const { default: webpack } = await import("webpack");
    await likeWebpack(webpack, riven.webpack(), { loader: "ts-loader", options: { transpileOnly: true } });
  },
  async Rspack() {
    const { rspack } = await import("@rspack/core");
    const jsc = { parser: { syntax: "typescript", decorators: true }, transform: { decoratorVersion: "2023-11" } };
    await likeWebpack(rspack, riven.rspack(), {
      loader: "builtin:swc-loader",
      options: { jsc: { ...jsc, target: "es2022" } },
    });
  },
};

await BUNDLERS[bundler]();
