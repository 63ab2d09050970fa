/**
 * Bundles the editor integrations into CommonJS files: `node bundle.mjs DIST`. tsserver loads only CommonJS plugins,
 * and the analysis starts faster from one file than from hundreds.
 *
 * A bundle locates other files relative to itself, so each has the same place in the package as its entry point.
 */
import { build } from "esbuild";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const common = {
  absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
  outbase: ".",
  outdir: join(process.argv[2], "plugin/editor"),
  outExtension: { ".js": ".cjs" },
  bundle: true,
  platform: "node",
  format: "cjs",
  target: "node22",
  // `import.meta.resolve` is used only when the thread runs from source.
  define: { "import.meta.url": "__filenameUrl", "import.meta.resolve": "undefined" },
  banner: { js: '"use strict";\nconst __filenameUrl = require("node:url").pathToFileURL(__filename).href;' },
  logLevel: "warning",
};

await Promise.all([
  // tsserver expects the module to be the factory itself.
  build({ ...common, entryPoints: ["tsserver/plugin.ts"], footer: { js: "module.exports = createPlugin;" } }),
  build({ ...common, entryPoints: ["tsserver/analysisProcess.ts"] }),
]);
