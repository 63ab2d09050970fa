/** Reads the option `classes` of `@Durable`. */
import { ts } from "ts-morph";
import { declaredName, resolveAlias } from "../syntax/declarationOf.ts";
import { unwrapped } from "../syntax/references.ts";
import { decoratorOf } from "../syntax/riven/decoratorOf.ts";
import type { FieldNode } from "./readFields.ts";

/**
 * Names the classes that the options of a field return: those that `{ classes: () => [A, B] }` names. `undefined`
 * stands for any others.
 */
export function listedClasses(field: FieldNode, checker: ts.TypeChecker): readonly (string | undefined)[] {
  const [options] = decoratorOf(field, "Durable")?.node.getArguments() ?? [];
  if (options === undefined) return [];
  const literal = unwrapped(options.compilerNode as ts.Expression);
  const [only, other] = ts.isObjectLiteralExpression(literal) ? literal.properties : [];
  if (only === undefined || other !== undefined) return [undefined];
  const result = resultOf(ts.isPropertyAssignment(only) ? unwrapped(only.initializer) : only);
  const list = result && unwrapped(result);
  if (list === undefined || !ts.isArrayLiteralExpression(list)) return [undefined];
  return list.elements.map((element) => {
    const declaration = resolveAlias(checker.getSymbolAtLocation(element), checker)?.valueDeclaration;
    const value = declaration && isConstant(declaration) ? declaration.initializer : declaration;
    const symbol = value && ts.isClassLike(value) ? checker.getTypeAtLocation(value).getSymbol() : undefined;
    return symbol && declaredName(symbol);
  });
}

/** Returns the expression that a function returns, if its body has no branch. */
function resultOf(node: ts.Node): ts.Expression | undefined {
  const isFunction = ts.isArrowFunction(node) || ts.isFunctionExpression(node) || ts.isMethodDeclaration(node);
  const body = isFunction ? node.body : undefined;
  if (body === undefined || !ts.isBlock(body)) return body;
  const exit = body.statements.find((statement) => !ts.isExpressionStatement(statement));
  return exit !== undefined && ts.isReturnStatement(exit) ? exit.expression : undefined;
}

function isConstant(node: ts.Declaration): node is ts.VariableDeclaration {
  return ts.isVariableDeclaration(node) && (ts.getCombinedNodeFlags(node) & ts.NodeFlags.Const) !== 0;
}
