/**
 * Finds the imports that may lead to compiled files at run time, so that a path to the source would load a second copy.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { readPackage, stemOf } from "../../loader/packageOf.ts";
import { evaluationOrder, loadedBy } from "../desugar/modules.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import { modulesLoaded } from "./modulesReached.ts";
import type { OpenProject } from "./project.ts";

/** An import of a project file that is not erased. */
export interface Load {
  readonly importer: ts.SourceFile;
  readonly specifier: string;
  readonly literal: ts.Node;
  readonly file: ts.SourceFile;
}

export function listLoads(open: OpenProject): readonly Load[] {
  return modulesLoaded(open).flatMap((importer) =>
    loadedBy(open.program, importer).map((load) => ({ ...load, importer })),
  );
}

/** Lists the modules that generated code must not reach by a path. It always reaches those of the roles that way. */
export function packagedModules(open: OpenProject): ReadonlySet<ts.SourceFile> {
  const options = open.program.getCompilerOptions();
  const byName = listLoads(open).filter((load) => !loadsSource(load, options));
  const entries = byName.map(({ file }) => file);
  const packaged = new Set(evaluationOrder(open.program, entries).files);
  for (const { node, external } of analysedRoles(open))
    if (!external) packaged.delete(node.getSourceFile().compilerNode);
  return packaged;
}

/** Lists the packaged modules that the protocol's own package imports by name, as generated code then can. */
export function packageEntries(open: OpenProject): readonly ts.SourceFile[] {
  const options = open.program.getCompilerOptions();
  const packageOf = ({ fileName }: ts.SourceFile): unknown => folderWith("package.json", posix.dirname(fileName));
  const own = new Set(open.sources.map(({ compilerNode }) => packageOf(compilerNode)));
  return listLoads(open)
    .filter((load) => !loadsSource(load, options) && own.has(packageOf(load.importer)))
    .map(({ file }) => file);
}

/** Tests whether a specifier spells out its file, so that no manifest and no option takes part in resolving it. */
export function isByPath({ importer, specifier, file }: Load): boolean {
  const [path, stem] = [posix.join(posix.dirname(importer.fileName), specifier), stemOf(file.fileName)];
  if (!ts.isExternalModuleNameRelative(specifier)) return false;
  return stem === stemOf(path) || (stem === posix.join(path, "index") && !existsSync(posix.join(path, "package.json")));
}

/**
 * Also accepts an alias within one package: one of `tsconfig.json`, or a name that Node resolves to the source under
 * all conditions. Another package may be installed elsewhere when the program is deployed.
 */
export function loadsSource(load: Load, options: ts.CompilerOptions): boolean {
  const { importer, specifier, file } = load;
  if (isByPath(load)) return true;
  const [own, other] = [importer, file].map(({ fileName }) => folderWith("package.json", posix.dirname(fileName)));
  if (own !== other) return false;
  const spellings = [specifier, specifier.replace(/\.([cm]?)js$/, ".$1ts")];
  if (spellings.some((spelling) => resolveInNode(spelling, importer.fileName) === file.fileName))
    return !hasConditions(own);
  const withoutAliases = { ...options, paths: {}, baseUrl: "" };
  const { resolvedModule } = ts.resolveModuleName(
    specifier,
    importer.fileName,
    withoutAliases,
    ts.sys,
    undefined,
    undefined,
    importer.impliedNodeFormat,
  );
  return resolvedModule === undefined;
}

function hasConditions(folder: string | undefined): boolean {
  const isCondition = ([key, target]: readonly [string, unknown]): boolean =>
    !/^[.#]/.test(key) || typeof target !== "string";
  const { exports, imports } = readPackage(folder);
  return [exports, imports].some((map) => map instanceof Object && Object.entries(map).some(isCondition));
}

function resolveInNode(specifier: string, importer: string): string | undefined {
  try {
    return createRequire(importer).resolve(specifier).replaceAll("\\", "/");
  } catch {
    return undefined;
  }
}
