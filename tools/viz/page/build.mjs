/**
 * Builds the page. `node build.mjs FOLDER` writes two files:
 *
 * - page.html, the complete page with a `<!--data-->` placeholder;
 * - still.cjs, which renders SVG without a browser.
 *
 * `npm run build` puts both in the package. In a source checkout, `riven viz` builds them on demand (in about 0.1 s),
 * so no build output is committed or stale.
 */
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { build, transform } from "esbuild";

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("Usage: node build.mjs FOLDER");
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
if (script.includes("</script")) throw new Error("The bundle contains a closing script tag.");
const { code: style } = await transform(createRequire(import.meta.url)(still).pageStyle, {
  loader: "css",
  minify: true,
});

/** The content security policy allows only this script and this style sheet, and no network requests. */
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
<div id="page"><noscript>This page needs JavaScript. It makes no network requests.</noscript></div>
<script type="application/json" id="data"><!--data--></script>
<script>${script}</script>
</body>
</html>
`,
);
