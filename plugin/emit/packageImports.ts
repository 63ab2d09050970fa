/**
 * The analysis identifies a function by the file that declares it. If that file belongs to another package of a
 * workspace, a relative path to it breaks once the package is installed, so generated code imports it by the package
 * name that the author uses.
 */
import { realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../decorators/manifest.ts";
import { resolveAlias } from "../frontend/syntax/declarationOf.ts";
import { listLoads, loadsSource, packagedModules } from "../frontend/project/loads.ts";
import { modulesReached } from "../frontend/project/modulesReached.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { RIVEN } from "../frontend/syntax/riven/rivenName.ts";
import { spanOf } from "../frontend/syntax/source/spanOf.ts";
import { EmissionError } from "./emissionError.ts";
import type { ImportedName } from "./text/imports.ts";
import { isRelative, rebaseSpecifier, specifierOf } from "./text/specifiers.ts";

/**
 * Returns the import of the same declaration through its package, or the given import if there is none.
 *
 * @param original For copied code, the name or the specifier that the import stands for.
 * @throws EmissionError when the import could load another module than the original code does.
 */
export type ViaPackage = (imported: ImportedName, original?: ts.Node) => ImportedName;

/** @param folder The output folder, relative to the project root. */
export function packageImports(open: OpenProject, folder: string): ViaPackage {
  const { program, checker } = open;
  const modules = modulesReached(open, isRelative);
  const output = posix.join(open.root, folder);
  const loads = listLoads(open);
  const byName = loads.filter((load) => !loadsSource(load, program.getCompilerOptions()));
  const hidden = packagedModules(open);
  /** Tests whether an import in `file` could mean another module in the output. */
  const mayDiffer = (specifier: string, file: ts.SourceFile): boolean => {
    if (isRelative(specifier)) return hidden.has(file);
    const provider = providerOf(specifier, posix.dirname(file.fileName));
    const isAlias = provider === undefined && !isBuiltin(specifier) && specifier.split("/")[0] !== RIVEN;
    return provider !== providerOf(specifier, output) || (isAlias && hidden.has(file));
  };
  /** The imports that the output can repeat, to load the same modules as the protocol. */
  const entries = [...byName, ...loads.filter(({ file }) => !hidden.has(file))].flatMap(
    ({ importer, specifier, file }) => {
      const module = mayDiffer(specifier, importer) ? undefined : checker.getSymbolAtLocation(file);
      return module === undefined ? [] : [{ specifier: rebaseSpecifier(specifier, importer.fileName, output), module }];
    },
  );
  const packages = [...modules].flatMap(([file, references]) =>
    references.filter(({ specifier }) => !isRelative(specifier) && !mayDiffer(specifier, file)),
  );
  const target = (symbol: ts.Symbol): ts.Symbol => resolveAlias(symbol, checker);
  const leadsTo = ({ specifier }: ImportedName, { fileName }: ts.SourceFile): boolean =>
    ([".ts", ".js", ""] as const).some((ending) => specifierOf(fileName, output, ending) === specifier);
  const declares = (imported: ImportedName, declaration: ts.Declaration): boolean => {
    const [file, name] = [declaration.getSourceFile(), ts.getNameOfDeclaration(declaration)];
    const hasThatName = name !== undefined && ts.isIdentifier(name) && name.text === imported.name;
    return !modules.has(file) && hasThatName && leadsTo(imported, file);
  };
  const hiddenDeclaration = (imported: ImportedName): ts.Node | undefined => {
    const file = [...hidden].find((candidate) => leadsTo(imported, candidate));
    const module = file && checker.getSymbolAtLocation(file);
    const [declaration] = (module && checker.tryGetMemberInModuleExports(imported.name, module))?.declarations ?? [];
    return ts.getNameOfDeclaration(declaration) ?? declaration;
  };
  return (imported, original = hiddenDeclaration(imported)) => {
    const isForeign = original !== undefined && mayDiffer(imported.specifier, original.getSourceFile());
    const meant = isForeign ? checker.getSymbolAtLocation(original) : undefined;
    const matches = (symbol: ts.Symbol): boolean =>
      symbol === (meant && target(meant)) ||
      symbol.declarations?.some((declaration) => declares(imported, declaration)) === true;
    const replacingPath = isRelative(imported.specifier) ? packages : [];
    for (const { specifier, module } of isForeign ? entries : replacingPath) {
      // The type of a module omits the names that it exports with `export type`.
      const isUsable = ({ name }: ts.Symbol): boolean =>
        imported.typeOnly || checker.getTypeOfSymbol(module).getProperty(name) !== undefined;
      const exported = checker.getExportsOfModule(module).find((symbol) => matches(target(symbol)) && isUsable(symbol));
      if (exported !== undefined) return { ...imported, specifier, name: exported.name };
    }
    if (!isForeign || imported.typeOnly) return imported;
    const span = spanOf(original, open.root);
    throw new EmissionError("generated code cannot import a value from inside another package", span, {
      label: "an inherited member or a routing key needs this",
      help: `${ts.isStringLiteral(original) ? "move this import to" : "export it from"} the module by which the protocol imports that package.`,
    });
  };
}

/**
 * Returns the folder of the package that resolves a specifier that is no path. It is undefined for an alias and for a
 * module of Node.
 */
function providerOf(specifier: string, from: string): string | undefined {
  if (specifier.startsWith("#")) return folderWith("package.json", from);
  const installed = posix.join("node_modules", ...specifier.split("/").slice(0, specifier.startsWith("@") ? 2 : 1));
  const owner = folderWith(installed, from);
  return owner && realpathSync(posix.join(owner, installed));
}
