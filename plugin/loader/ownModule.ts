/** Riven's own modules are TypeScript in the repository, and JavaScript in the package. */
import { createRequire } from "node:module";
import { extname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const EXTENSION = extname(import.meta.url);

/** Returns the absolute path of a module such as `runtime/threads/runWorker`. */
export function ownModule(stem: string): string {
  return fileURLToPath(new URL(`../../${stem}${EXTENSION}`, import.meta.url));
}

/** Returns the options with which another Node process can load such a module. */
export function ownLoader(): readonly string[] {
  return EXTENSION === ".ts" ? [`--import=${pathToFileURL(createRequire(import.meta.url).resolve("tsx")).href}`] : [];
}
