/**
 * `npm run docs [-- dev | preview]`: generates the API reference, the playground and the samples' viewers, then
 * builds or serves the site. DOCS_BASE names the path at which it will be served.
 */
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { findDeadLinks } from "./links.ts";
import { buildPlayground } from "./playground.ts";
import { listSamples, updateViewers } from "./viewers.ts";

const root = join(import.meta.dirname, "../..");
const tools = join(root, "docs/.vitepress/node_modules");
const [mode = "build", ...options] = process.argv.slice(2);

function run(program: string, ...args: readonly string[]): void {
  execFileSync(process.execPath, [join(tools, program), ...args], { cwd: root, stdio: "inherit" });
}

if (!["build", "dev", "preview"].includes(mode)) {
  console.error("Usage: npm run docs [-- dev | preview]\nBuilds the site into docs/.vitepress/dist, or serves it.");
  process.exit(mode === "--help" ? 0 : 2);
}
if (mode !== "preview") {
  const dead = findDeadLinks(root);
  if (dead.length > 0) {
    console.error(`Dead links:\n${dead.join("\n")}`);
    process.exit(1);
  }
  console.log("Generating the API reference");
  run("typedoc/bin/typedoc", "--options", "docs/.vitepress/typedoc.json");
  console.log("Building the playground");
  const playground = join(root, "docs/.vitepress/public/playground");
  await buildPlayground(playground);
  cpSync(
    join(tools, "vitepress/dist/client/theme-default/fonts/inter-roman-latin.woff2"),
    join(playground, "inter.woff2"),
  );
  cpSync(join(root, "docs/.vitepress/favicon.ico"), join(root, "docs/.vitepress/public/favicon.ico"));
}
// The development server draws a viewer when a browser asks for it.
if (mode === "build") await updateViewers(root, listSamples(root));
if (mode === "preview") run("vite/bin/vite.js", mode, "--config", "docs/.vitepress/preview.ts", ...options);
else run("vitepress/bin/vitepress.js", mode, "docs", ...options);
