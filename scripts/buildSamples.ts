/** `npm run generate -- samples`: rebuilds the committed output and the picture of each sample, without verification. */
import { copyFileSync, existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { MANIFEST_FILE } from "../decorators/manifest.ts";
import { compareEmitted, compile, relativePath, writeEmitted } from "../plugin/internal.ts";
import { builtPage } from "../tools/viz/builtPage.ts";
import { computeLayout } from "../tools/viz/layout/computeLayout.ts";
import { describePicture } from "../tools/viz/picture/describePicture.ts";

const folders = ["samples", "bench", "test/faults", "test/fixtures/counter", "test/runtime/threads"].flatMap((parent) =>
  readdirSync(parent, { recursive: true, encoding: "utf8" })
    .filter((path) => basename(path) === MANIFEST_FILE && basename(dirname(path)) === "rewritten")
    .map((path) => join(parent, path, "../..").replaceAll("\\", "/")),
);
for (const folder of folders) {
  const name = folder.slice(folder.indexOf("/") + 1);
  const pictureFile = join(folder, "picture.svg");
  const result = compile(folder, { explore: existsSync(pictureFile) });
  if (result.files.length === 0) throw new Error(`${folder} does not build. Run riven check ${folder}.`);
  const output = relativePath(result.root, join(result.folder, "rewritten"));
  // A merge may have left files that no build has written.
  for (const { kind, path } of compareEmitted(result.root, output, result.files))
    if (kind === "foreign") rmSync(join(result.root, path));
  console.log(`${folder}: ${String(writeEmitted(result.root, output, result.files).written.length)} files written`);
  if (!existsSync(pictureFile)) continue;
  const picture = describePicture(result, { name, folder, file: (path) => path });
  writeFileSync(pictureFile, builtPage().renderStill(picture, await computeLayout(picture), "after"));
}
// The README ships in the package, and the samples do not.
copyFileSync("samples/voting/picture.svg", "docs/voting.svg");
