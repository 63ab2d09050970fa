/** Predicts what `tsc` makes of a service's modules, so that a deployment without the sources still finds a stale build. */
import type { ts } from "ts-morph";
import { digestOfCompiled, type Fingerprints } from "../../decorators/manifest.ts";
import { optionsForEmit } from "../frontend/config/compilerOptions.ts";
import { programLike } from "../frontend/config/programLike.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { relativePath } from "../frontend/syntax/source/relativePath.ts";

/** Returns the digests by the paths of the compiled modules, relative to the protocol's folder. */
export function digestCompiled({ program, folder }: OpenProject, modules: readonly ts.SourceFile[]): Fingerprints {
  // The modules are parsed again, because the analysis has not told TypeScript their formats.
  const texts = new Map(modules.map(({ fileName, text }) => [fileName, text]));
  const emitting = programLike(program, [...texts.keys()], optionsForEmit(program.getCompilerOptions()), texts);
  const digests: { [path: string]: string } = {};
  for (const file of texts.keys()) {
    const path = relativePath(folder, file).replace(/tsx?$/, "js");
    emitting.emit(emitting.getSourceFile(file), (_, text) => void (digests[path] = digestOfCompiled(text)));
  }
  return digests;
}
