import { cpSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { readExamples } from "./examples.ts";

const source = fileURLToPath(new URL("../../docs/playground/page", import.meta.url));

/** Writes the playground's page, with its style sheets and examples in its script. */
export async function buildPage(outdir: string): Promise<void> {
  await build({
    entryPoints: [join(source, "main.tsx")],
    outdir,
    bundle: true,
    minify: true,
    format: "esm",
    target: "es2022",
    loader: { ".css": "text" },
    define: { EXAMPLES: JSON.stringify(readExamples()) },
  });
  cpSync(join(source, "index.html"), join(outdir, "index.html"));
  cpSync(join(source, "../../.vitepress/favicon.ico"), join(outdir, "favicon.ico"));
}
