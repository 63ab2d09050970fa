import { join } from "node:path";
import { sourceFiles } from "../../../plugin/diagnostics/sourceFiles.ts";
import { describePicture } from "../../../tools/viz/picture/describePicture.ts";
import type { Picture } from "../../../tools/viz/picture/picture.ts";
import { compile } from "../../../plugin/compile.ts";
import { folderOfSample } from "../../samples/sampleNames.ts";
import { repository } from "../cli/riven.ts";

/** Builds the picture of a sample. */
export function pictureOf(sample: string): Picture {
  const folder = join(repository, folderOfSample(sample));
  const compiled = compile(folder, { explore: true });
  const file = sourceFiles(compiled.root, folder).name;
  return describePicture(compiled, { name: sample, folder: folderOfSample(sample), file });
}
