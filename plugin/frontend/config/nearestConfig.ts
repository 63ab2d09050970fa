import { dirname, join } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { isProtocolFile } from "./protocolFolder.ts";
import { relativePath } from "../syntax/source/relativePath.ts";

/**
 * Finds the configuration whose options apply to the sources in a folder, as editors do: the nearest `tsconfig.json`,
 * or, if that one leaves the folder to a project that it references, the configuration of that project.
 *
 * @param folder Absolute.
 * @returns An absolute path; undefined when there is no `tsconfig.json` in the folder or above it.
 */
export function nearestConfig(folder: string): string | undefined {
  const root = folderWith("tsconfig.json", folder);
  if (root === undefined) return undefined;
  const nearest = join(root, "tsconfig.json");
  // Listing a project's files walks its folders, which most configurations do not need.
  if (ts.sys.readFile(nearest)?.includes('"references"') !== true) return nearest;
  const projects = [...referencedProjects(nearest, new Map())];
  for (let inner = folder; ; inner = dirname(inner)) {
    const owner = projects.find(([, files]) => files.some((file) => isSourceIn(inner, file)));
    if (owner !== undefined || inner === root) return owner?.[0] ?? nearest;
  }
}

/** Lists the files of a project and of the projects that it references, depth first, by configuration file. */
function referencedProjects(
  configFile: string,
  found: Map<string, readonly string[]>,
): ReadonlyMap<string, readonly string[]> {
  if (found.has(configFile)) return found;
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: () => undefined };
  const parsed = ts.getParsedCommandLineOfConfigFile(configFile, undefined, host);
  found.set(configFile, parsed?.fileNames ?? []);
  for (const reference of parsed?.projectReferences ?? []) {
    referencedProjects(ts.resolveProjectReferencePath(reference), found);
  }
  return found;
}

/** Test files do not count as sources, because they often have a separate project that covers the same folder. */
function isSourceIn(folder: string, file: string): boolean {
  const path = relativePath(folder, file);
  return !path.startsWith("../") && isProtocolFile(path);
}
