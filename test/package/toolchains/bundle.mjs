/** `node bundle.mjs BUNDLER FORMAT FOLDER`: bundles `src/main.ts`, in a project that has the package and the bundler. */
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import riven from "riven/unplugin";

const [bundler, format, folder] = process.argv.slice(2);
const entry = resolve("src/main.ts");
const name = format === "esm" ? "main.mjs" : "main.cjs";

const BUNDLERS = {
  async esbuild() {
    const { build } = await import("esbuild");
    await build({
      ...{ entryPoints: [entry], outfile: join(folder, name), format, bundle: true, sourcemap: true },
      ...{ platform: "node", target: "node26" },
      plugins: [riven.esbuild()],
    });
  },
  async Vite() {
    const { build } = await import("vite");
    const rolldownOptions = { output: { format, entryFileNames: name } };
    await build({
      build: { ssr: entry, outDir: folder, sourcemap: true, rolldownOptions },
      ssr: { noExternal: true },
      plugins: [riven.vite()],
    });
  },
  async Rollup() {
    const { rollup } = await import("rollup");
    const { default: commonjs } = await import("@rollup/plugin-commonjs");
    const { nodeResolve } = await import("@rollup/plugin-node-resolve");
    const { default: typescript } = await import("@rollup/plugin-typescript");
    const compiler = typescript({ outDir: folder, declaration: false, module: "esnext", moduleResolution: "bundler" });
    const plugins = [riven.rollup(), compiler, nodeResolve({ exportConditions: ["node"] }), commonjs()];
    const bundle = await rollup({ input: entry, plugins });
    await bundle.write({ file: join(folder, name), format, sourcemap: true });
  },
  async webpack() {
    const { default: webpack } = await import("webpack");
    const stats = await promisify(webpack)({
      ...{ entry, mode: "production", target: "node26", devtool: "source-map", cache: { type: "filesystem" } },
      output: { path: folder, filename: name, module: format === "esm" },
      experiments: { outputModule: format === "esm" },
      resolve: { extensionAlias: { ".js": [".ts", ".js"] } },
      module: {
        rules: [
          { test: /\.ts$/, loader: "ts-loader", options: { compilerOptions: { declaration: false, rootDir: ".." } } },
        ],
      },
      plugins: [riven.webpack()],
    });
    console.log(stats.toString("errors-warnings"));
    if (stats.hasErrors()) process.exitCode = 1;
  },
};

await BUNDLERS[bundler]();
