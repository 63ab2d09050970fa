/** Lists the classes of errors that keep their prototypes on the way to the application. */
import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import { ts } from "ts-morph";
import { findUp } from "../../../decorators/manifest.ts";
import { distinctBy } from "../../model/lists.ts";
import type { ModuleExport } from "../../model/plainVerdict.ts";
import { baseOf } from "../desugar/nodes.ts";
import { projectFile } from "../desugar/modules.ts";
import { packageNamedBy } from "../inPlace/foreignNames.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import type { ServiceClass } from "./serviceClass.ts";
import { exportOf } from "./topLevel.ts";

/** The types of all exports of a package would take longer than the whole proof. A class that is missed arrives as an `Error`. */
const LIKELY = /(?:Error|Exception)$/;

export function errorClassesOf({
  open: { program, checker },
  modules,
  node,
}: Pick<ServiceClass, "open" | "modules" | "node">): readonly ModuleExport[] {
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
    const module = checker.getSymbolAtLocation(specifier);
    const createsErrors = (symbol: ts.Symbol): boolean =>
      checker
        .getTypeOfSymbol(symbol)
        .getConstructSignatures()
        .some((signature) => isErrorType(checker, signature.getReturnType()));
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
  return [...own, ...distinctBy(specifiers, ({ text }) => text).flatMap(ofPackage)];
}
