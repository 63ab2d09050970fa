/**
 * The analysis identifies a function by the file that declares it. If that file belongs to another package of a
 * workspace, a relative path to it breaks once the package is installed, so generated code imports it by the package
 * name that the author uses.
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../frontend/config/nearestConfig.ts";
import { modulesReached } from "../frontend/project/modulesReached.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { relativePath } from "../frontend/syntax/source/relativePath.ts";
import { placeIn } from "../frontend/syntax/source/spanOf.ts";
import { memoise } from "../model/term.ts";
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
  const program = open.project.getProgram().compilerObject;
  const checker = program.getTypeChecker();
  const modules = modulesReached(open, isRelative);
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
  const output = posix.join(open.root, folder, "index.ts");
  const packageOf = memoise(({ fileName }: { readonly fileName: string }) =>
    folderWith("package.json", posix.dirname(fileName)),
  );
  const own = packageOf({ fileName: output });
  const resolve = (specifier: string, from: string): string | undefined =>
    ts.resolveModuleName(
      specifier,
      from,
      program.getCompilerOptions(),
      ts.sys,
      undefined,
      undefined,
      ts.ModuleKind.ESNext,
    ).resolvedModule?.resolvedFileName;
  /** Another package may run its compiled files instead of its sources, and has dependencies and `imports` of its own. */
  const mayDiffer = (specifier: string, file: ts.SourceFile): boolean =>
    packageOf(file) !== own &&
    (isRelative(specifier) ? !modules.has(file) : resolve(specifier, file.fileName) !== resolve(specifier, output));
  const usable = [...modules].flatMap(([file, references]) =>
    references
      .filter(({ specifier }) => !mayDiffer(specifier, file))
      .map(({ specifier, module }) => ({
        specifier: rebaseSpecifier(specifier, file.fileName, posix.dirname(output)),
        module,
      })),
  );
  const packages = usable.filter(({ specifier }) => !isRelative(specifier));
  return (imported, original) => {
    const isForeign = original !== undefined && mayDiffer(imported.specifier, original.getSourceFile());
    const meant = isForeign ? checker.getSymbolAtLocation(original) : undefined;
    const matches = (symbol: ts.Symbol): boolean =>
      symbol === (meant && target(meant)) || symbol.declarations?.some((one) => declares(imported, one)) === true;
    for (const { specifier, module } of isForeign ? usable : isRelative(imported.specifier) ? packages : []) {
      const exported = checker.getExportsOfModule(module).find((symbol) => matches(target(symbol)));
      if (exported !== undefined) return { ...imported, specifier, name: exported.name };
    }
    if (!isForeign || imported.typeOnly) return imported;
    const file = original.getSourceFile();
    const span = placeIn(file, original.getStart(), original.end, relativePath(open.root, file.fileName));
    throw new EmissionError(`a component cannot import \`${original.getText()}\` from inside another package`, span, {
      label: "the role inherits code that needs this",
      help: `${ts.isStringLiteral(original) ? "move this import to" : "export it from"} the module by which the protocol imports that package.`,
    });
  };
}
