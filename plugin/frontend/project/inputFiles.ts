/**
 * Finds the input files of a protocol for watchers, bundlers and caches. Following imports takes milliseconds, whereas
 * reading types takes a second.
 */
import { createHash } from "node:crypto";
import { dirname, join, resolve } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { compilerOptionsIn, locateProtocol } from "./openProject.ts";
import { withBaseConfigs } from "../../link/configurations.ts";
import { findModule, PLAN_FILE } from "../config/protocolFolder.ts";
import { withWorkspaceSources } from "../config/workspaceSources.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";

/**
 * File contents by absolute path, excluding installed packages. An imported file that does not exist maps to undefined.
 */
export type InputFiles = ReadonlyMap<string, string | undefined>;

/** @param folder Absolute path of the protocol's folder. */
export function readInputFiles(folder: string): InputFiles {
  const located = locateProtocol(folder);
  if ("diagnostics" in located) return new Map();
  const { root, configFile, options, files, ambient } = located;
  const plan = findModule(folder, PLAN_FILE) ?? join(folder, PLAN_FILE);
  const configs = [
    join(root, "tsconfig.json"),
    join(folderWith("package.json", folder) ?? root, "package.json"),
    ...withBaseConfigs(configFile),
  ];
  return new Map([
    ...configs.map((file) => [file, ts.sys.readFile(file)] as const),
    ...followImports([plan, ...files, ...ambient], options),
  ]);
}

/** Collects an application module and its transitive imports. */
export function readImportedFiles(file: string): InputFiles {
  return followImports([file], compilerOptionsIn(dirname(file)));
}

function followImports(files: readonly string[], options: ts.CompilerOptions): InputFiles {
  const texts = new Map<string, string | undefined>();
  const host = withWorkspaceSources(ts.sys);
  const pending = [...files];
  for (let file = pending.pop(); file !== undefined; file = pending.pop()) {
    if (texts.has(file)) continue;
    const text = ts.sys.readFile(file);
    texts.set(file, text);
    if (text !== undefined) pending.push(...importsOf(file, text, options, host));
  }
  return texts;
}

/** Returns a digest of the paths and contents of the files. */
export function hashFiles(files: InputFiles): string {
  const sorted = [...files].sort(([a], [b]) => (a < b ? -1 : 1));
  return createHash("sha256").update(JSON.stringify(sorted)).digest("hex");
}

function importsOf(file: string, text: string, options: ts.CompilerOptions, host: ts.System): readonly string[] {
  const { importedFiles, referencedFiles } = ts.preProcessFile(text);
  const references = referencedFiles.map(({ fileName }) => resolve(dirname(file), fileName));
  const imports = importedFiles.flatMap(({ fileName: name }) => {
    const found = ts.resolveModuleName(name, file, options, host).resolvedModule;
    if (found !== undefined) return isProjectImport(name, found.resolvedFileName) ? [found.resolvedFileName] : [];
    if (!name.startsWith(".")) return [];
    // The import of `./dep.js` or `./dep` resolves once `dep.ts` appears.
    const path = resolve(dirname(file), name);
    return /\.(?:[cm]?[jt]s|json)$/.test(path)
      ? [path.replace(/\.([cm]?)js$/, ".$1ts")]
      : [`${path}.ts`, join(path, "index.ts")];
  });
  return [...references, ...imports];
}
