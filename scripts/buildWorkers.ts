/**
 * Links the entries of worker threads in the given build folder, in place. Each worker would otherwise load some hundred
 * modules one by one. Node runs this itself, because the demo installs no tsx.
 */
import { globSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { build, transform, type Plugin } from "esbuild";
import { withCheapNames } from "../plugin/loader/binding/keepNames.ts";

const folder = resolve(process.argv[2] ?? "dist", "tools/threads");

/** The eager entry supplies each module that the runtime imports on demand, so those need no chunks of their own. */
const withoutDeferredImports: Plugin = {
  name: "without-deferred-imports",
  setup(builder) {
    builder.onResolve({ filter: /./ }, ({ kind, importer }) =>
      kind === "dynamic-import" && !importer.startsWith(folder) ? { external: true } : undefined,
    );
  },
};

const { outputFiles } = await build({
  entryPoints: [join(folder, "*Worker.js"), join(folder, "entries/*.js")],
  outdir: folder,
  write: false,
  allowOverwrite: true,
  bundle: true,
  splitting: true,
  // Riven's modules find its folders by their own location, and expect to be two levels deep.
  chunkNames: "shared-[hash]",
  format: "esm",
  platform: "node",
  target: "node26",
  keepNames: true, // a log names the classes of its instances
  nodePaths: [join(import.meta.dirname, "../node_modules")],
  plugins: [withoutDeferredImports],
  logLevel: "warning",
});

for (const stale of globSync(join(folder, "shared-*.js"))) rmSync(stale);
for (const { path, text } of outputFiles) {
  const { code } = await transform(withCheapNames(text, "__name"), { minifyWhitespace: true, lineLimit: 200 });
  writeFileSync(path, code);
}
