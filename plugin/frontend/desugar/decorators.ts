/** The decorators that are not Riven's. The analysis applies each by `$decorate`. */
import { ts } from "ts-morph";
import type { Temp } from "../../core/ir/ir.ts";
import { ARITHMETIC } from "../syntax/numberOf.ts";
import { unwrapped } from "../syntax/references.ts";
import type { Builder } from "./builder.ts";
import { isAccess, isStatic, literalKey } from "./nodes.ts";

export function hasLegacyDecorators(b: Builder): boolean {
  return b.bindings.program.getCompilerOptions().experimentalDecorators === true;
}

/** Applies those of a class, of its members and of their parameters. On one declaration, the last comes first. */
export function applyDecorators(b: Builder, node: ts.ClassLikeDeclaration, constructs: Temp, prototype: Temp): void {
  const isLegacy = hasLegacyDecorators(b);
  const apply = (part: ts.Node, member: ts.ClassElement | undefined): void => {
    const decorators = ts.canHaveDecorators(part) ? (ts.getDecorators(part) ?? []) : [];
    for (const option of decorators
      .filter((applied) => b.unit.mentions.isRivenDecorator(applied))
      .flatMap((applied) => computedOptions(applied, b.bindings.checker)))
      b.opaque(option, "an option of a decorator that runs code");
    for (const decorator of decorators.filter((applied) => !b.unit.mentions.isRivenDecorator(applied)).reverse()) {
      const name = member?.name && textOf(member.name);
      const hasReceiver = !isLegacy && isAccess(unwrapped(decorator.expression));
      // Without its name, a method cannot be replaced.
      const kind = member?.name !== undefined && name === undefined ? "unnamed" : kindOf(part);
      const facts = [kind, name, member !== undefined && isStatic(member), isLegacy, hasReceiver].map((fact) =>
        b.constant(decorator, fact),
      );
      const callee = b.compute(decorator, { op: "library", name: "$decorate" });
      b.compute(decorator, { op: "call", callee, args: [b.closure(decorator), constructs, prototype, ...facts] });
    }
  };
  for (const member of node.members) {
    for (const parameter of ts.isFunctionLike(member) ? member.parameters : []) apply(parameter, member);
    apply(member, member);
  }
  apply(node, undefined);
}

/**
 * Returns the name that every compiler passes to a decorator. They differ for a number, and the key of a private member
 * is not its name.
 */
function textOf(name: ts.PropertyName): string | undefined {
  return ts.isIdentifier(name) || ts.isStringLiteral(name) || ts.isComputedPropertyName(name)
    ? literalKey(name)
    : undefined;
}

/**
 * Lists the options of one of Riven's decorators that do more than name constants and classes, or compute a number.
 * No analysis executes them.
 */
function computedOptions({ expression }: ts.Decorator, checker: ts.TypeChecker): readonly ts.Node[] {
  const onlyNames = (node: ts.Node): boolean => {
    if (ts.isObjectLiteralExpression(node)) return node.properties.every(onlyNames);
    if (ts.isArrayLiteralExpression(node)) return node.elements.every(onlyNames);
    if (ts.isPropertyAssignment(node)) return !ts.isComputedPropertyName(node.name) && onlyNames(node.initializer);
    if (ts.isArrowFunction(node)) return node.parameters.length === 0 && onlyNames(node.body);
    if (ts.isPropertyAccessExpression(node)) return onlyNames(node.expression);
    if (ts.isParenthesizedExpression(node)) return onlyNames(node.expression);
    if (ts.isBinaryExpression(node))
      return ARITHMETIC.has(node.operatorToken.kind) && [node.left, node.right].every(isNumber);
    return ts.isToken(node);
  };
  // Converting an object to a number would run its code.
  const isNumber = (node: ts.Node): boolean =>
    onlyNames(node) && (checker.getTypeAtLocation(node).flags & ts.TypeFlags.NumberLike) !== 0;
  const options = ts.isCallExpression(expression) ? expression.arguments.map(unwrapped) : [];
  return options.filter((option) => ts.isObjectLiteralExpression(option) && !onlyNames(option));
}

/** Returns the `kind` of a decorator's context. */
function kindOf(node: ts.Node): string {
  if (ts.isClassLike(node)) return "class";
  if (ts.isMethodDeclaration(node)) return "method";
  if (ts.isAccessor(node)) return ts.isGetAccessor(node) ? "getter" : "setter";
  return ts.isParameter(node) ? "parameter" : "field";
}
