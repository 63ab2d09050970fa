/**
 * Bundles the editor analysis into one CommonJS file: `node bundle.mjs FILE`. tsserver loads only CommonJS plugins, and
 * the language server starts faster from one file than from hundreds.
 *
 * In the bundle, ts-morph uses the host's TypeScript instead of its own copy. Type flags differ between TypeScript
 * versions, and the plugin reads the host's program.
 *
 * The bundle locates other files relative to itself, so it must be as deep in the package as its source modules.
 */
import { build } from "esbuild";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The host's TypeScript must be set before any other module is evaluated. */
const ENTRY = `
let plugin;
module.exports = ({ typescript }) => {
  globalThis[Symbol.for("riven.typescript")] = typescript;
  plugin ??= require("./plugin/editor/tsserver/plugin.ts");
  return plugin.createPlugin();
};
module.exports.answerInThread = ({ typescript }) => {
  globalThis[Symbol.for("riven.typescript")] = typescript;
  require("./plugin/editor/engine/thread.ts");
};`;

const typescriptAsGiven = {
  name: "typescript-as-given",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\.\/typescript$/ }, ({ importer }) =>
      /@ts-morph[\\/]common/.test(importer) ? { path: "typescript", namespace: "given" } : undefined,
    );
    onLoad({ filter: /.*/, namespace: "given" }, () => ({
      contents: 'module.exports = globalThis[Symbol.for("riven.typescript")];',
    }));
  },
};

await build({
  stdin: { contents: ENTRY, resolveDir: root, sourcefile: "bundle.cjs" },
  outfile: process.argv[2],
  bundle: true,
  platform: "node",
  format: "cjs",
  target: "node20",
  define: { "import.meta.url": "__filenameUrl" },
  banner: { js: 'const __filenameUrl = require("node:url").pathToFileURL(__filename).href;' },
  plugins: [typescriptAsGiven],
  logLevel: "warning",
});
