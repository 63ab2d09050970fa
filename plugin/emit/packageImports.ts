/**
 * The analysis identifies a function by the file that declares it. If that file belongs to another package of a
 * workspace, a relative path to it breaks once the package is installed, so generated code imports it by the package
 * name that the author uses.
 */
import { ts } from "ts-morph";
import { modulesReached } from "../frontend/project/modulesReached.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import type { ImportedName } from "./text/imports.ts";
import { isRelative, specifierOf } from "./text/specifiers.ts";

/** Returns the import of the same declaration through its package, or the given import if there is none. */
export type ViaPackage = (imported: ImportedName) => ImportedName;

/** @param folder The output folder, relative to the project root. */
export function packageImports(open: OpenProject, folder: string): ViaPackage {
  const checker = open.project.getProgram().compilerObject.getTypeChecker();
  const modules = modulesReached(open, isRelative);
  const packages = [...modules.values()].flat().filter(({ specifier }) => !isRelative(specifier));
  const target = (symbol: ts.Symbol): ts.Symbol =>
    (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
  const declares = ({ specifier, name }: ImportedName, declaration: ts.Declaration): boolean => {
    const file = declaration.getSourceFile();
    const declared = ts.getNameOfDeclaration(declaration);
    if (modules.has(file) || declared === undefined || !ts.isIdentifier(declared) || declared.text !== name)
      return false;
    const endings = [".ts", ".js", ""] as const;
    return endings.some((ending) => specifierOf(file.fileName, `${open.root}/${folder}`, ending) === specifier);
  };
  return (imported) => {
    if (!isRelative(imported.specifier)) return imported;
    for (const { specifier, module } of packages) {
      const exported = checker
        .getExportsOfModule(module)
        .find((symbol) => target(symbol).declarations?.some((declaration) => declares(imported, declaration)));
      if (exported !== undefined) return { ...imported, specifier, name: exported.name };
    }
    return imported;
  };
}
