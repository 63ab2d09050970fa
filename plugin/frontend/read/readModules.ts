import { Node, VariableDeclarationKind, type SourceFile, type Statement, type ts } from "ts-morph";
import type { ModuleDeclaration, ModuleSource } from "../../model/protocol.ts";
import { moduleNamesUsed, wholeSpan } from "./readMembers.ts";
import { namesOf } from "../lower/bindings.ts";
import type { AskNames } from "../syntax/ask.ts";
import { relativePath } from "../syntax/source/relativePath.ts";

/** Reads the text and the top-level declarations of a source file. */
export function readModule(source: SourceFile, root: string, checker: ts.TypeChecker, ask: AskNames): ModuleSource {
  return {
    file: relativePath(root, source.getFilePath()),
    text: source.getFullText(),
    declarations: source.getStatements().flatMap((statement) => readStatement(statement, root, checker, ask)),
  };
}

function readStatement(
  statement: Statement,
  root: string,
  checker: ts.TypeChecker,
  ask: AskNames,
): readonly ModuleDeclaration[] {
  const span = wholeSpan(statement, root);
  if (Node.isImportDeclaration(statement)) {
    const module = statement.getModuleSpecifierValue();
    const typeOnly = statement.isTypeOnly();
    const one = (name: string, imported: string, only: boolean): ModuleDeclaration => ({
      name,
      kind: "import",
      exported: false,
      span,
      uses: [],
      imported: { module, name: imported, typeOnly: only },
    });
    const main = statement.getDefaultImport();
    const namespace = statement.getNamespaceImport();
    return [
      ...(main === undefined ? [] : [one(main.getText(), "default", typeOnly)]),
      ...(namespace === undefined ? [] : [one(namespace.getText(), "*", typeOnly)]),
      ...statement
        .getNamedImports()
        .map((i) => one(i.getAliasNode()?.getText() ?? i.getName(), i.getName(), typeOnly || i.isTypeOnly())),
    ];
  }
  const uses = moduleNamesUsed(statement, checker, ask);
  const declare = (name: string, kind: ModuleDeclaration["kind"], exported: boolean): ModuleDeclaration => ({
    name,
    kind,
    exported,
    span,
    uses: uses.filter((use) => use !== name),
    imported: undefined,
  });
  if (Node.isVariableStatement(statement)) {
    const kind = statement.getDeclarationKind() === VariableDeclarationKind.Const ? "constant" : "variable";
    return statement
      .getDeclarations()
      .flatMap((d) => namesOf(d.getNameNode()).map((name) => declare(name, kind, statement.isExported())));
  }
  if (Node.isFunctionDeclaration(statement))
    return [declare(statement.getName() ?? "default", "function", statement.isExported())];
  if (Node.isClassDeclaration(statement))
    return [declare(statement.getName() ?? "default", "class", statement.isExported())];
  if (Node.isInterfaceDeclaration(statement) || Node.isTypeAliasDeclaration(statement))
    return [declare(statement.getName(), "type", statement.isExported())];
  if (Node.isEnumDeclaration(statement)) return [declare(statement.getName(), "constant", statement.isExported())];
  return [];
}
