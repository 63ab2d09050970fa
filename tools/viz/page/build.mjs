/**
 * Builds the page, in a tenth of a second: `node build.mjs FOLDER` writes there
 * - page.html, one file with everything but the data, which stands at `<!--data-->`;
 * - still.cjs, which draws pictures for documents without a browser.
 * `npm run build` puts both into the package; in the repository `riven viz` has them made whenever it needs them, so that
 * nothing built is committed, and nothing can be out of date.
 */
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { build, transform } from "esbuild";

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("Name the folder to write to.");
mkdirSync(folder, { recursive: true });

const common = {
  ...{ absWorkingDir: import.meta.dirname, bundle: true, minify: true, legalComments: "none", target: "es2022" },
  ...{ jsx: "automatic", jsxImportSource: "preact", loader: { ".css": "text" } },
};
const still = join(resolve(folder), "still.cjs");
const [page] = await Promise.all([
  build({ ...common, entryPoints: ["page.tsx"], format: "iife", write: false }),
  build({ ...common, entryPoints: ["still.tsx"], format: "cjs", platform: "node", outfile: still }),
]);
const script = page.outputFiles[0].text.trim();
if (script.includes("</script")) throw new Error("The script would end early.");
const { code: style } = await transform(createRequire(import.meta.url)(still).pageStyle, {
  loader: "css",
  minify: true,
});

/** Only these two run or apply, and nothing is fetched from anywhere. */
const hash = (text) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
const policy = `default-src 'none'; style-src ${hash(style)}; script-src ${hash(script)}`;
writeFileSync(
  join(folder, "page.html"),
  `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width">
<title><!--title--></title>
<style>${style}</style>
</head>
<body>
<div id="page"><noscript>This page needs JavaScript. It loads nothing from anywhere.</noscript></div>
<script type="application/json" id="data"><!--data--></script>
<script>${script}</script>
</body>
</html>
`,
);
