/** The module graph. */
import { ts } from "ts-morph";
import { memoise } from "../../model/term.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";
import { forEachOperand } from "./nodes.ts";

/** Returns the project file that a specifier names, or undefined for a package, a declaration file or JSON. */
export function projectFile(program: ts.Program, specifier: ts.Expression): ts.SourceFile | undefined {
  if (!ts.isStringLiteralLike(specifier)) return undefined;
  const file = program.getTypeChecker().getSymbolAtLocation(specifier)?.declarations?.find(ts.isSourceFile);
  if (file === undefined || file.isDeclarationFile || file.fileName.endsWith(".json")) return undefined;
  return isProjectImport(specifier.text, file.fileName) ? file : undefined;
}

/** Lists the entries and the project files that they load, in the order of evaluation. */
export function evaluationOrder(
  program: ts.Program,
  entries: readonly ts.SourceFile[],
): { readonly files: readonly ts.SourceFile[]; readonly cyclic: boolean } {
  const [started, finished] = [new Set<ts.SourceFile>(), new Set<ts.SourceFile>()];
  let cyclic = false;
  const visit = (file: ts.SourceFile): void => {
    if (started.has(file)) {
      cyclic ||= !finished.has(file);
      return;
    }
    started.add(file);
    for (const loaded of loadedBy(program, file)) visit(loaded.file);
    finished.add(file);
  };
  entries.forEach(visit);
  return { files: [...finished], cyclic };
}

/** Lists the project files that a module imports at run time. */
export function loadedBy(
  program: ts.Program,
  { statements }: ts.SourceFile,
): readonly { readonly specifier: string; readonly literal: ts.Node; readonly file: ts.SourceFile }[] {
  return statements.flatMap((statement) => {
    if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) return [];
    const literal = statement.moduleSpecifier;
    if (literal === undefined || !ts.isStringLiteralLike(literal)) return [];
    const file = projectFile(program, literal);
    return file === undefined || isElided(program, statement) ? [] : [{ specifier: literal.text, literal, file }];
  });
}

/** Without `verbatimModuleSyntax`, the compiler also drops an import whose names are never used as values. */
function isElided(program: ts.Program, node: ts.ImportDeclaration | ts.ExportDeclaration): boolean {
  const verbatim = program.getCompilerOptions().verbatimModuleSyntax === true;
  if (ts.isExportDeclaration(node)) {
    const names = node.exportClause;
    if (node.isTypeOnly) return true;
    if (verbatim || names === undefined || !ts.isNamedExports(names)) return false;
    return names.elements.every((element) => element.isTypeOnly);
  }
  const clause = node.importClause;
  if (clause?.phaseModifier === ts.SyntaxKind.TypeKeyword) return true;
  return (
    clause !== undefined && !verbatim && !usedImportsOf(program.getTypeChecker())(node.getSourceFile()).has(clause)
  );
}

const usedImportsOf = memoise((checker: ts.TypeChecker) =>
  memoise((file: ts.SourceFile) => usedImports(checker, file)),
);

function usedImports(checker: ts.TypeChecker, file: ts.SourceFile): ReadonlySet<ts.Node> {
  const clauses = new Set<ts.Node>();
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node)) {
      const clause = ts.findAncestor(variableSymbol(checker, node)?.declarations?.[0], ts.isImportClause);
      if (clause !== undefined) clauses.add(clause);
    } else if (ts.isExportDeclaration(node) && node.moduleSpecifier === undefined && !node.isTypeOnly) {
      const elements = node.exportClause && ts.isNamedExports(node.exportClause) ? node.exportClause.elements : [];
      for (const element of elements) if (!element.isTypeOnly) visit(element.propertyName ?? element.name);
    } else forEachOperand(node, visit);
  };
  visit(file);
  return clauses;
}

/** Looks a name up in the scopes around it. Unlike `getSymbolAtLocation`, it finds the variable in `{ id }`. */
export function variableSymbol(checker: ts.TypeChecker, name: ts.ModuleExportName): ts.Symbol | undefined {
  const symbol = checker.resolveName(name.text, name, ts.SymbolFlags.Value | ts.SymbolFlags.ExportValue, false);
  const exported = symbol && checker.getExportSymbolOfSymbol(symbol);
  // A module may export only the type that shares its name with a variable.
  return ((exported?.flags ?? 0) & (ts.SymbolFlags.Value | ts.SymbolFlags.Alias)) === 0 ? symbol : exported;
}
