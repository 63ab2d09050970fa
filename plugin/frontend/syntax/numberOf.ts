/**
 * Evaluates a numeric constant without running any code. With `const TICK = 100`, the value of `5 * TICK` is 500.
 * That of `Number(process.env.TICK)` is unknown, and so is that of a `let`.
 */
import { Node, SyntaxKind, ts, type Expression } from "ts-morph";
import { symbolOf } from "./declarationOf.ts";
import { withoutAssertions } from "./literalOf.ts";
import { isWrapper } from "./references.ts";

export const ARITHMETIC: ReadonlyMap<SyntaxKind, (left: number, right: number) => number> = new Map([
  [SyntaxKind.PlusToken, (left: number, right: number) => left + right],
  [SyntaxKind.MinusToken, (left, right) => left - right],
  [SyntaxKind.AsteriskToken, (left, right) => left * right],
  [SyntaxKind.SlashToken, (left, right) => left / right],
  [SyntaxKind.PercentToken, (left, right) => left % right],
  [SyntaxKind.AsteriskAsteriskToken, (left, right) => left ** right],
  [SyntaxKind.LessThanLessThanToken, (left, right) => left << right],
]);

/** @param open The expressions whose values depend on this one. A constant that is defined by itself has no value. */
export function numberOf(expression: Expression, open: readonly Node[] = []): number | undefined {
  const bare = withoutAssertions(expression);
  if (open.includes(bare)) return undefined;
  const evaluate = (part: Expression): number | undefined => numberOf(part, [...open, bare]);
  if (Node.isNumericLiteral(bare)) return Number(bare.compilerNode.text);
  if (Node.isPrefixUnaryExpression(bare) && bare.getOperatorToken() === SyntaxKind.MinusToken) {
    const operand = evaluate(bare.getOperand());
    return operand === undefined ? undefined : -operand;
  }
  if (Node.isBinaryExpression(bare)) {
    const [left, right] = [evaluate(bare.getLeft()), evaluate(bare.getRight())];
    const operate = ARITHMETIC.get(bare.getOperatorToken().getKind());
    return left === undefined || right === undefined ? undefined : operate?.(left, right);
  }
  const definition = definitionOf(bare);
  return (definition && evaluate(definition)) ?? declaredNumber(bare);
}

/** Returns the initialiser of a constant, or of a property of a constant that is written `as const`. */
function definitionOf(name: Expression): Expression | undefined {
  const declaration = declarationOf(name);
  if (!Node.isInitializerExpressionGetable(declaration)) return undefined;
  if (isConstant(declaration.compilerNode)) return declaration.getInitializer();
  if (!Node.isPropertyAccessExpression(name) || !Node.isPropertyAssignment(declaration)) return undefined;
  // Another object may have the same type, and other values.
  const owner = definitionOf(withoutAssertions(name.getExpression()));
  const isOwn = owner !== undefined && withoutAssertions(owner) === declaration.getParent();
  return isOwn && isAsConst(declaration.compilerNode.parent) ? declaration.getInitializer() : undefined;
}

/** Reads the literal type of a member of an enum, of a constant, or of a package's declaration. */
function declaredNumber(name: Expression): number | undefined {
  const declaration = declarationOf(name);
  if (declaration === undefined) return undefined;
  const isOfPackage = declaration.getSourceFile().isDeclarationFile();
  const isFixed = Node.isEnumMember(declaration) || isConstant(declaration.compilerNode) || isOfPackage;
  const type = declaration.getType().compilerType;
  return isFixed && type.isNumberLiteral() ? type.value : undefined;
}

/** Resolves a name such as `TICK` or `settings.tick`. A path that begins with a call would run code. */
function declarationOf(name: Expression): Node | undefined {
  if (Node.isIdentifier(name)) return symbolOf(name)?.getValueDeclaration();
  if (!Node.isPropertyAccessExpression(name)) return undefined;
  const owner = declarationOf(withoutAssertions(name.getExpression()));
  return owner && symbolOf(name.getNameNode())?.getValueDeclaration();
}

function isConstant(node: ts.Node): boolean {
  if (ts.isVariableDeclaration(node)) return (ts.getCombinedNodeFlags(node) & ts.NodeFlags.Const) !== 0;
  const required = ts.ModifierFlags.Static | ts.ModifierFlags.Readonly;
  return ts.isPropertyDeclaration(node) && (ts.getCombinedModifierFlags(node) & required) === required;
}

function isAsConst({ parent }: ts.Node): boolean {
  if (ts.isAssertionExpression(parent) && ts.isConstTypeReference(parent.type)) return true;
  if (ts.isPropertyAssignment(parent)) return isAsConst(parent.parent);
  return isWrapper(parent) && isAsConst(parent);
}
