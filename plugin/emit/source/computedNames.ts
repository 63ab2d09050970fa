/**
 * TypeScript prints the type of `{ [m.id]: 1 }` as `{ [m.id]: number }`, which is valid only where `m.id` is in scope.
 */
import { ts } from "ts-morph";
import { rewriteType } from "../text/typeSyntax.ts";

/**
 * Replaces each computed name in a type by the constant that it denotes, or else by an index signature. A symbol keeps
 * its name.
 *
 * @param text A type that is valid at the node `at`.
 */
export function withoutComputedNames(text: string, at: ts.Node, checker: ts.TypeChecker): string {
  const typeOf = (node: ts.Expression): ts.Type | undefined => {
    const symbol = ts.isPropertyAccessExpression(node)
      ? typeOf(node.expression)?.getNonNullableType().getProperty(node.name.text)
      : checker.resolveName(node.getText(), at, ts.SymbolFlags.Value, false);
    return symbol && checker.getTypeOfSymbol(symbol).getNonNullableType();
  };
  const keyOf = ({ name }: ts.TypeElement): ts.Type | undefined => {
    const key = name !== undefined && ts.isComputedPropertyName(name) ? typeOf(name.expression) : undefined;
    return key !== undefined && (key.flags & ts.TypeFlags.ESSymbolLike) === 0 ? key : undefined;
  };
  const isNumber = (key: ts.Type): boolean => checker.isTypeAssignableTo(key, checker.getNumberType());
  const isNumbered = (member: ts.PropertySignature): boolean => {
    const key = keyOf(member);
    return key === undefined ? ts.isNumericLiteral(member.name) : isNumber(key);
  };
  const valueOf = ({ type }: ts.PropertySignature): string =>
    withoutComputedNames(type?.getText() ?? "any", at, checker);

  return rewriteType(text, (node) => {
    if (!ts.isTypeLiteralNode(node)) return undefined;
    const members = node.members.filter(ts.isPropertySignature);
    if (members.length < node.members.length || members.every((member) => keyOf(member) === undefined))
      return undefined;
    const printed = members.map((member) => {
      const key = keyOf(member);
      const prefix = member.modifiers === undefined ? "" : "readonly ";
      if (key === undefined || key.isStringLiteral() || key.isNumberLiteral()) {
        const name = key === undefined ? member.name.getText() : JSON.stringify(key.value);
        return `${prefix}${name}${member.questionToken === undefined ? "" : "?"}: ${valueOf(member)}`;
      }
      // An index signature covers every property that its keys may name.
      const values = new Set((isNumber(key) ? members.filter(isNumbered) : members).map(valueOf));
      const union = values.size === 1 ? [...values].join() : [...values].map((member) => `(${member})`).join(" | ");
      return `[key: ${isNumber(key) ? "number" : "string"}]: ${union}`;
    });
    return `{ ${[...new Set(printed)].join("; ")} }`;
  });
}
