/**
 * `npm run generate -- vscode`: builds the extension's .vsix, including its bundled server, in
 * plugin/editor/vscode/dist.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { bundleServer } from "./bundleServer.mjs";

const here = fileURLToPath(new URL(".", import.meta.url));
const root = join(here, "../../..");
const staged = join(here, "dist/extension");
const manifest = JSON.parse(readFileSync(join(here, "package.json"), "utf8"));

// On Windows, npm is a script that needs a shell. The command line is a constant, so the shell is safe.
execFileSync("npm ci --ignore-scripts --no-audit --no-fund --loglevel=error", {
  cwd: here,
  shell: true,
  stdio: "inherit",
});
rmSync(staged, { recursive: true, force: true });
mkdirSync(staged, { recursive: true });
for (const file of ["README.md", "icon.png"]) cpSync(join(here, file), join(staged, file));
cpSync(join(root, "LICENSE"), join(staged, "LICENSE"));
const { devDependencies: _built, ...published } = manifest;
writeFileSync(join(staged, "package.json"), JSON.stringify(published, undefined, 2));
await build({
  entryPoints: [join(here, "extension.cjs")],
  outfile: join(staged, "extension.js"),
  bundle: true,
  minify: true,
  platform: "node",
  format: "cjs",
  target: "node22",
  external: ["vscode"],
  logLevel: "warning",
});
await bundleServer(join(staged, "server"));
const target = join(here, `dist/${manifest.name}-${manifest.version}.vsix`);
const vsce = join(here, "node_modules/@vscode/vsce/vsce");
const options = ["--no-dependencies", "--allow-missing-repository", "--skip-license", "--out", target];
execFileSync(process.execPath, [vsce, "package", ...options], { cwd: staged, stdio: "inherit" });
