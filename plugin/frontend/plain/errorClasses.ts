/** Lists the classes of errors that keep their prototypes on the way to the application. */
import { isBuiltin } from "node:module";
import { ts } from "ts-morph";
import { distinctBy } from "../../model/lists.ts";
import type { ModuleExport } from "../../model/plainVerdict.ts";
import { baseOf } from "../desugar/nodes.ts";
import { projectFile } from "../desugar/modules.ts";
import { packageNamedBy } from "../inPlace/foreignNames.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import type { ServiceClass } from "./serviceClass.ts";
import { exportOf } from "./topLevel.ts";

/** The types of all exports of a package would take longer than the whole proof. A class that is missed arrives as an `Error`. */
const LIKELY = /(?:Error|Exception)$/;

export function errorClassesOf({ open: { program, checker }, modules, node }: ServiceClass): readonly ModuleExport[] {
  const statements = modules.flatMap((file) => [...file.statements]);
  const own = statements
    .filter(ts.isClassDeclaration)
    .filter(
      (owner) =>
        owner !== node && baseOf(owner) !== undefined && isErrorType(checker, checker.getTypeAtLocation(owner)),
    )
    .flatMap((owner) => exportOf(owner, checker) ?? []);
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
    const file = checker.getSymbolAtLocation(specifier)?.declarations?.find(ts.isSourceFile);
    // The names that separate types or an `export =` promise may not exist as exports.
    const isExact =
      file !== undefined &&
      !file.fileName.includes("/@types/") &&
      !file.statements.some((statement) => ts.isExportAssignment(statement) && statement.isExportEquals);
    if (!isExact) return [];
    const createsErrors = (symbol: ts.Symbol): boolean =>
      (symbol.flags & ts.SymbolFlags.Value) !== 0 &&
      checker
        .getTypeOfSymbol(symbol)
        .getConstructSignatures()
        .some((signature) => isErrorType(checker, signature.getReturnType()));
    const found = [...valueExports(file, checker)].filter(
      ([symbol, name]) => LIKELY.test(name) && createsErrors(symbol),
    );
    const from = node.getSourceFile().fileName;
    if (
      found.length === 0 ||
      !ts.resolveModuleName(specifier.text, from, program.getCompilerOptions(), ts.sys).resolvedModule
    )
      return [];
    return found.map(([, name]) => ({ name, package: specifier.text }));
  };
  return [...own, ...distinctBy(specifiers, ({ text }) => text).flatMap(ofPackage)];
}
