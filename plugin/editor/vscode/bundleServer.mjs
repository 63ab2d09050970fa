/**
 * Builds the extension's bundled server: a dependency-free `riven` package that contains only `riven lsp`. It keeps the
 * real package's folder layout, because its modules locate each other by relative path.
 */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const ENGINE = "plugin/editor/engine";

export async function bundleServer(folder) {
  const { name, version, license, repository } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const start = `require("./plugin/editor/lsp/serveStandardStreams.ts").serveStandardStreams(${JSON.stringify(version)});`;
  const common = {
    bundle: true,
    minify: true,
    keepNames: true, // for readable stack traces in the log
    platform: "node",
    format: "cjs",
    target: "node22",
    // `import.meta.resolve` is used only when the thread runs from source.
    define: { "import.meta.url": "__filenameUrl", "import.meta.resolve": "undefined" },
    banner: { js: 'const __filenameUrl = require("node:url").pathToFileURL(__filename).href;' },
    logLevel: "warning",
  };
  await Promise.all([
    build({
      ...common,
      stdin: { contents: start, resolveDir: root, sourcefile: "server.cjs" },
      outfile: join(folder, ENGINE, "server.cjs"),
    }),
    // analysisThread.ts starts the thread by this file name.
    build({
      ...common,
      entryPoints: [join(root, ENGINE, "thread.ts")],
      outfile: join(folder, ENGINE, "builtThread.js"),
    }),
  ]);
  const manifest = { name, version, license, repository, bin: { riven: `${ENGINE}/server.cjs` } };
  const exported = { exports: { "./package.json": "./package.json" } };
  writeFileSync(join(folder, "package.json"), JSON.stringify({ ...manifest, ...exported }, undefined, 2));
  cpSync(join(root, "docs/diagnostics"), join(folder, "docs/diagnostics"), { recursive: true });
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const types = ["-p", fileURLToPath(new URL("tsconfig.types.json", import.meta.url)), "--outDir", folder];
  execFileSync(process.execPath, [tsc, ...types], { stdio: "inherit" });
}
