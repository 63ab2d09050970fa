import { ts, type SourceFile } from "ts-morph";
import type { ModuleSource } from "../../model/protocol.ts";
import { boundNames } from "../syntax/references.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

/** Reads the text and the top-level names of a source file. */
export function readModule({ compilerNode: source }: SourceFile, root: string): ModuleSource {
  const file = relativePath(root, source.fileName);
  const declarations = source.statements.flatMap((statement) => {
    const span = spanOf(statement, root);
    const isType = ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement);
    const specifier = ts.isImportDeclaration(statement) ? statement.moduleSpecifier : undefined;
    const imported = specifier !== undefined && ts.isStringLiteral(specifier) ? { module: specifier.text } : undefined;
    return declaredNames(statement).map(({ text: name }) => ({ name, isType, span, imported }));
  });
  return { file, text: source.text, declarations };
}

function declaredNames(statement: ts.Statement): readonly { readonly text: string }[] {
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.flatMap(({ name }) => boundNames(name));
  if (!ts.isImportDeclaration(statement))
    return ts.isDeclarationStatement(statement) && statement.name !== undefined ? [statement.name] : [];
  const { name, namedBindings: named } = statement.importClause ?? {};
  const names = name === undefined ? [] : [name];
  if (named === undefined) return names;
  if (ts.isNamespaceImport(named)) return [...names, named.name];
  return [...names, ...named.elements.map((element) => element.name)];
}
