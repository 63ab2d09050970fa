import { pathToFileURL } from "node:url";

/** The folders that every protocol needs. */
export const ALWAYS_LOADED = ["batches", "client", "embedded", "entry", "host", "state", "system", "wire"].map(
  (name) => `runtime/${name}`,
);

/** Lists the folders of the runtime, the compiler and the tools in the output of listLoaded.ts. */
export function loadedFolders(output: string, root: string): readonly string[] {
  const prefix = `${pathToFileURL(root).href}/`;
  const paths = output.split("\n").flatMap((url) => (url.startsWith(prefix) ? [url.slice(prefix.length)] : []));
  return [...new Set(paths.flatMap((path) => /^(?:runtime|plugin|tools)\/[^/]+/.exec(path) ?? []))].sort();
}
