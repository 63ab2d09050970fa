/**
 * `npm run docs [-- dev | preview]`: generates the API reference, the playground and the samples' viewers, then
 * builds or serves the site. DOCS_BASE names the path at which it will be served.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { main } from "../../tools/cli/main.ts";
import { findDeadLinks } from "./links.ts";
import { buildPlayground } from "./playground.ts";

const root = join(import.meta.dirname, "../..");
const tools = join(root, "docs/.vitepress/node_modules");
const [mode = "build", ...options] = process.argv.slice(2);

function run(program: string, ...args: readonly string[]): void {
  execFileSync(process.execPath, [join(tools, program), ...args], { cwd: root, stdio: "inherit" });
}

async function drawSample(name: string): Promise<void> {
  const folder = join(root, "docs/.vitepress/public/viz");
  mkdirSync(folder, { recursive: true });
  rmSync(join(folder, `${name}.html`), { force: true });
  const exitCode = await main(["viz", `samples/${name}`, "--out", join(folder, `${name}.html`)], {
    out: () => undefined,
    err: (text) => process.stderr.write(text),
    cwd: root,
    colour: false,
    interactive: false,
    columns: undefined,
    version: "",
    importModule: (file) => import(pathToFileURL(file).href),
    interrupted: () => new Promise(() => undefined),
  });
  // Exit code 1 means that the plan is refused, which the viewer shows.
  if (exitCode > 1) throw new Error(`riven viz failed on samples/${name}.`);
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
  const samples = readdirSync(join(root, "samples"), { withFileTypes: true }).filter((entry) => entry.isDirectory());
  for (const { name } of samples) {
    console.log(`Drawing samples/${name}`);
    await drawSample(name);
  }
}
run("vitepress/bin/vitepress.js", mode, "docs", ...options);
