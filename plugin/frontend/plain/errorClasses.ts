/** Lists the classes of errors that keep their prototypes on the way to the application. */
import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { distinctBy } from "../../model/lists.ts";
import type { ModuleExport } from "../../model/plainVerdict.ts";
import { projectFile } from "../desugar/modules.ts";
import { packageNamedBy, specifierAround } from "../inPlace/foreignNames.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { ServiceClass } from "./serviceClass.ts";

/** The types of all exports of a package would take longer than the whole proof. Only the application could miss another class. */
const LIKELY = /(?:Error|Exception)$/;

/** Lists the right operands of `instanceof`. */
export function testedClassesIn(code: ts.Node): readonly ts.Expression[] {
  const tests = nodesIn(code).filter(ts.isBinaryExpression);
  return tests.flatMap(({ operatorToken: { kind }, right }) => (kind === ts.SyntaxKind.InstanceOfKeyword ? right : []));
}

export function errorClassesOf({
  open: { program, checker },
  modules,
  node,
}: Pick<ServiceClass, "open" | "modules" | "node">): readonly ModuleExport[] {
  const statements = modules.flatMap((file) => [...file.statements]);
  const isErrorClass = (type: ts.Type): boolean =>
    type.getConstructSignatures().some((signature) => isErrorType(checker, signature.getReturnType()));
  const createsErrors = (symbol: ts.Symbol): boolean => isErrorClass(checker.getTypeOfSymbol(symbol));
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
  const tested = modules.flatMap(testedClassesIn);
  /** Names an operand of `instanceof` as a member of the package, as in `errors.Expired`. */
  const pathsOf = (operand: ts.Node, from: string): readonly string[][] => {
    if (ts.isPropertyAccessExpression(operand))
      return pathsOf(operand.expression, from).map((path) => [...path, operand.name.text]);
    const [imported] = checker.getSymbolAtLocation(operand)?.declarations ?? [];
    if (imported === undefined || specifierAround(imported)?.text !== from) return [];
    if (ts.isImportSpecifier(imported)) return [[(imported.propertyName ?? imported.name).text]];
    return [ts.isImportClause(imported) ? ["default"] : []];
  };
  const ofPackage = (specifier: ts.StringLiteral): readonly ModuleExport[] => {
    const module = checker.getSymbolAtLocation(specifier);
    const exported = module === undefined ? [] : checker.getExportsOfModule(module);
    const found = new Set([
      ...exported.filter((symbol) => LIKELY.test(symbol.name) && createsErrors(symbol)).map(({ name }) => name),
      ...tested
        .filter((operand) => isErrorClass(checker.getTypeAtLocation(operand)))
        .flatMap((operand) => pathsOf(operand, specifier.text).map((path) => path.join("."))),
    ]);
    if (found.size === 0) return [];
    const from = node.getSourceFile().fileName;
    const { resolvedModule } = ts.resolveModuleName(specifier.text, from, program.getCompilerOptions(), ts.sys);
    // Separate types may be installed without their package.
    const hasOnlyTypes =
      resolvedModule?.resolvedFileName.includes("/@types/") === true &&
      folderWith(`node_modules/${packageNamedBy(specifier.text) ?? ""}`, dirname(from)) === undefined;
    if (resolvedModule === undefined || hasOnlyTypes) return [];
    return [...found].map((name) => ({ name, package: specifier.text }));
  };
  return [...modules.flatMap(ofModule), ...distinctBy(specifiers, ({ text }) => text).flatMap(ofPackage)];
}
