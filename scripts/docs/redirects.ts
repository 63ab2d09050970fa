import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** The pages whose address ends with a slash. Their relative links break without it, and not every server adds it. */
const FOLDERS = ["playground", "docs/tutorial"];

/** Writes a page beside each such folder that adds the slash, and keeps the fragment, which may hold a visitor's code. */
export function writeRedirects(outdir: string): void {
  for (const folder of FOLDERS) {
    const file = join(outdir, `${folder}.html`);
    const script = `location.replace("${basename(folder)}/" + location.search + location.hash)`;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `<!doctype html><title>Riven</title><script>${script}</script>\n`);
  }
}
