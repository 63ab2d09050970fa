/** Finds out how generated code reaches a top-level declaration. */
import { ts } from "ts-morph";
import type { TopLevelName } from "../../model/predictor.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { functionOf, nameOf, type CallGraph } from "./callGraph.ts";

/** Returns undefined if the module neither exports the declaration, nor anything by which the loader could find it. */
export function topLevelName(graph: CallGraph, declaration: ts.Node, root: string): TopLevelName | undefined {
  const { checker, pure } = graph;
  const source = declaration.getSourceFile();
  const exported = [...valueExports(source, checker)].flatMap(([{ declarations = [] }, name]) =>
    declarations.filter((node) => node.getSourceFile() === source).map((node) => ({ node, name })),
  );
  const own = exported.find(({ node }) => node === declaration);
  // The loader skips a module that declares only functions and literals.
  const variables = source.statements
    .filter(ts.isVariableStatement)
    .flatMap((statement) => statement.declarationList.declarations);
  const isRecorded =
    source.statements.some(ts.isClassDeclaration) ||
    variables.some((variable) => !functionOf(variable) && isComputed(variable));
  const isObject = (node: ts.Node): boolean =>
    ts.isClassDeclaration(node) || pure.has(node) || functionOf(node) !== undefined;
  const anchor = own ?? exported.find(({ node }) => isRecorded && isObject(node) && nameOf(node) !== "");
  const file = relativePath(root, source.fileName);
  return (
    anchor && { name: nameOf(declaration) || "imported", file, exportName: anchor.name, isExported: own !== undefined }
  );
}

function isComputed({ initializer }: ts.VariableDeclaration): boolean {
  return initializer === undefined || !ts.isLiteralExpression(initializer);
}
