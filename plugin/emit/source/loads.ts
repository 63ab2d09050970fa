/** Finds the imports that may lead to compiled files at run time, so that a path to the source would load a second copy. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../frontend/config/nearestConfig.ts";
import { evaluationOrder, loadedBy } from "../../frontend/desugar/modules.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { isRelative } from "../text/specifiers.ts";

/** An import of a project file that is not erased. */
export interface Load {
  readonly importer: ts.SourceFile;
  readonly specifier: string;
  readonly file: ts.SourceFile;
}

export function listLoads({ project, sources }: OpenProject): readonly Load[] {
  const program = project.getProgram().compilerObject;
  const { files } = evaluationOrder(
    program,
    sources.map(({ compilerNode }) => compilerNode),
  );
  return files.flatMap((importer) => loadedBy(program, importer).map((one) => ({ ...one, importer })));
}

/** Lists the modules that some imports load, directly or not. */
export function modulesBehind(
  { project }: OpenProject,
  loads: readonly Pick<Load, "file">[],
): ReadonlySet<ts.SourceFile> {
  return new Set(
    evaluationOrder(
      project.getProgram().compilerObject,
      loads.map(({ file }) => file),
    ).files,
  );
}

/** Tests whether a specifier spells out its file, so that no manifest and no option takes part in resolving it. */
export function isByPath({ importer, specifier, file }: Load): boolean {
  const stemOf = (path: string): string => path.replace(/\.[cm]?[jt]sx?$/, "");
  const [path, stem] = [posix.join(posix.dirname(importer.fileName), specifier), stemOf(file.fileName)];
  if (!isRelative(specifier)) return false;
  return stem === stemOf(path) || (stem === posix.join(path, "index") && !existsSync(posix.join(path, "package.json")));
}

/** Also accepts a name that Node resolves to the source, and an alias of `tsconfig.json` within one package. */
export function loadsSource(load: Load, options: ts.CompilerOptions): boolean {
  const { importer, specifier, file } = load;
  if (isByPath(load)) return true;
  const [own, other] = [importer, file].map(({ fileName }) => folderWith("package.json", posix.dirname(fileName)));
  const spellings = [specifier, specifier.replace(/\.([cm]?)js$/, ".$1ts")];
  if (spellings.some((one) => resolveInNode(one, importer.fileName) === file.fileName))
    return !hasImportCondition(other);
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
  return own === other && resolvedModule === undefined;
}

/** Node resolves from a given file only as `require` does, and such a package may send `import` elsewhere. */
function hasImportCondition(folder: string | undefined): boolean {
  const hasCondition = (target: unknown): boolean =>
    typeof target === "object" && target !== null && ("import" in target || Object.values(target).some(hasCondition));
  if (folder === undefined) return false;
  const manifest = ts.readConfigFile(posix.join(folder, "package.json"), (path) => ts.sys.readFile(path));
  const { exports, imports } = (manifest.config ?? {}) as { readonly exports?: unknown; readonly imports?: unknown };
  return hasCondition([exports, imports]);
}

function resolveInNode(specifier: string, importer: string): string | undefined {
  try {
    return createRequire(importer).resolve(specifier).replaceAll("\\", "/");
  } catch {
    return undefined;
  }
}
