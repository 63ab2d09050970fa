import { Node, SyntaxKind, type Expression } from "ts-morph";
import { isWrapper } from "./references.ts";

/** A literal value in the source. */
export type Literal = string | number | boolean | null | readonly Literal[] | { readonly [name: string]: Literal };

export type LiteralResult =
  | { readonly kind: "literal"; readonly value: Literal }
  /** `node` is the innermost expression that is not a literal. */
  | { readonly kind: "computed"; readonly node: Node };

interface LiteralOptions {
  /** A property of an object that is omitted. */
  readonly skipped?: string | undefined;
  /** Evaluates further expressions, such as the names of constants. */
  readonly numberOf?: ((expression: Expression) => number | undefined) | undefined;
}

/** Evaluates an expression that consists only of literals, ignoring `as const`, `satisfies` and parentheses. */
export function literalOf(expression: Expression, options: LiteralOptions = {}): LiteralResult {
  const bare = withoutAssertions(expression);
  const number = options.numberOf?.(bare);
  if (number !== undefined) return literal(number);
  if (Node.isStringLiteral(bare) || Node.isNoSubstitutionTemplateLiteral(bare)) return literal(bare.getLiteralText());
  // ts-morph's `getLiteralValue` stops at the exponent, and reads `1e21` as 1.
  if (Node.isNumericLiteral(bare)) return literal(Number(bare.compilerNode.text));
  if (Node.isTrueLiteral(bare)) return literal(true);
  if (Node.isFalseLiteral(bare)) return literal(false);
  if (Node.isNullLiteral(bare)) return literal(null);
  if (Node.isPrefixUnaryExpression(bare) && bare.getOperatorToken() === SyntaxKind.MinusToken) {
    const operand = literalOf(bare.getOperand());
    return operand.kind === "literal" && typeof operand.value === "number" ? literal(-operand.value) : computed(bare);
  }
  // Durations are commonly written as products, such as `60 * 1000`.
  if (Node.isBinaryExpression(bare) && bare.getOperatorToken().isKind(SyntaxKind.AsteriskToken)) {
    const [left, right] = [bare.getLeft(), bare.getRight()]
      .map((operand) => literalOf(operand))
      .map((factor) => factor.kind === "literal" && factor.value);
    return typeof left === "number" && typeof right === "number" ? literal(left * right) : computed(bare);
  }
  if (Node.isArrayLiteralExpression(bare)) return literalArray(bare.getElements());
  if (Node.isObjectLiteralExpression(bare)) return literalObject(bare.getProperties(), options);
  return computed(bare);
}

/** Strips parentheses, `as`, `satisfies` and `!` from an expression. */
export function withoutAssertions(expression: Expression): Expression {
  const isWrapped = isWrapper(expression.compilerNode) && Node.hasExpression(expression);
  return isWrapped ? withoutAssertions(expression.getExpression()) : expression;
}

function literalArray(elements: readonly Expression[]): LiteralResult {
  const values: Literal[] = [];
  for (const element of elements) {
    const result = literalOf(element);
    if (result.kind === "computed") return result;
    values.push(result.value);
  }
  return literal(values);
}

function literalObject(properties: readonly Node[], { skipped, numberOf }: LiteralOptions): LiteralResult {
  const values: { [name: string]: Literal } = {};
  for (const property of properties) {
    if (!Node.isPropertyAssignment(property)) return computed(property);
    const name = literalName(property.getNameNode());
    if (name === undefined) return computed(property.getNameNode());
    if (name === skipped) continue;
    const result = literalOf(property.getInitializerOrThrow(), { numberOf });
    if (result.kind === "computed") return result;
    values[name] = result.value;
  }
  return literal(values);
}

/** Returns the name of a property, or undefined if it is computed. */
export function literalName(name: Node): string | undefined {
  if (Node.isIdentifier(name) || Node.isNumericLiteral(name)) return name.getText();
  if (Node.isStringLiteral(name) || Node.isNoSubstitutionTemplateLiteral(name)) return name.getLiteralText();
  return undefined;
}

function literal(value: Literal): LiteralResult {
  return { kind: "literal", value };
}

function computed(node: Node): LiteralResult {
  return { kind: "computed", node };
}
