/** Lists the classes of errors that keep their prototypes on the way to the application. */
import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import { ts } from "ts-morph";
import { findUp } from "../../../decorators/manifest.ts";
import { distinctBy } from "../../model/lists.ts";
import type { ModuleExport } from "../../model/plainVerdict.ts";
import { projectFile } from "../desugar/modules.ts";
import { packageNamedBy } from "../inPlace/foreignNames.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import type { ServiceClass } from "./serviceClass.ts";

/** The types of all exports of a package would take longer than the whole proof. A class that is missed arrives as an `Error`. */
const LIKELY = /(?:Error|Exception)$/;

export function errorClassesOf({
  open: { program, checker },
  modules,
  node,
}: Pick<ServiceClass, "open" | "modules" | "node">): readonly ModuleExport[] {
  const statements = modules.flatMap((file) => [...file.statements]);
  const createsErrors = (symbol: ts.Symbol): boolean =>
    checker
      .getTypeOfSymbol(symbol)
      .getConstructSignatures()
      .some((signature) => isErrorType(checker, signature.getReturnType()));
  // A class may also be an expression, the result of a function, or a member of a namespace or a record.
  const ofModule = (file: ts.SourceFile): readonly ModuleExport[] =>
    [...valueExports(file, checker)].flatMap(([symbol, name]): readonly ModuleExport[] => {
      const { valueDeclaration: declaration } = symbol;
      if (declaration?.getSourceFile() !== file || ts.isFunctionDeclaration(declaration)) return [];
      const value = { name, path: file.fileName };
      if (createsErrors(symbol)) return [value];
      const members = checker.getTypeOfSymbol(symbol).getProperties();
      const isOwn = ({ valueDeclaration: member }: ts.Symbol): boolean => member?.getSourceFile() === file;
      return members.filter(isOwn).some(createsErrors) ? [{ ...value, isConstant: true }] : [];
    });
  const specifiers = statements
    .filter(ts.isImportDeclaration)
    .filter(({ importClause }) => importClause?.phaseModifier !== ts.SyntaxKind.TypeKeyword)
    .map(({ moduleSpecifier }) => moduleSpecifier)
    .filter(ts.isStringLiteral)
    .filter(
      (statement) =>
        !isBuiltin(statement.text) &&
        (packageNamedBy(statement.text) ?? RIVEN) !== RIVEN &&
        projectFile(program, statement) === undefined,
    );
  const ofPackage = (specifier: ts.StringLiteral): readonly ModuleExport[] => {
    const module = checker.getSymbolAtLocation(specifier);
    const exported = module === undefined ? [] : checker.getExportsOfModule(module);
    const found = exported.filter((symbol) => LIKELY.test(symbol.name) && createsErrors(symbol));
    if (found.length === 0) return [];
    const from = node.getSourceFile().fileName;
    const { resolvedModule } = ts.resolveModuleName(specifier.text, from, program.getCompilerOptions(), ts.sys);
    // Separate types may be installed without their package.
    const hasOnlyTypes =
      resolvedModule?.resolvedFileName.includes("/@types/") === true &&
      findUp(`node_modules/${packageNamedBy(specifier.text) ?? ""}`, dirname(from)) === undefined;
    if (resolvedModule === undefined || hasOnlyTypes) return [];
    return found.map(({ name }) => ({ name, package: specifier.text }));
  };
  return [...modules.flatMap(ofModule), ...distinctBy(specifiers, ({ text }) => text).flatMap(ofPackage)];
}
