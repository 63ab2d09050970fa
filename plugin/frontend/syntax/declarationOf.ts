import { Node, ts, type Identifier, type Symbol as MorphSymbol } from "ts-morph";

/** Returns the name in a symbol's declaration. The symbol of a default export is itself named `default`. */
export function declaredName({ name, valueDeclaration }: ts.Symbol): string {
  return (valueDeclaration && ts.isClassLike(valueDeclaration) ? valueDeclaration.name?.text : undefined) ?? name;
}

/** Resolves an identifier, following imports. In `{ x }` it resolves to the variable, not the property. */
export function symbolOf(identifier: Identifier): MorphSymbol | undefined {
  const parent = identifier.getParent();
  const symbol =
    Node.isShorthandPropertyAssignment(parent) && parent.getNameNode() === identifier
      ? parent.getValueSymbol()
      : identifier.getSymbol();
  return symbol?.getAliasedSymbol() ?? symbol;
}

/** Tests whether an identifier is evaluated, as opposed to naming a property, a declaration or a label. */
export function isEvaluated(identifier: Identifier): boolean {
  const parent = identifier.getParent();
  if (Node.isPropertyAccessExpression(parent)) return parent.getNameNode() !== identifier;
  if (Node.isShorthandPropertyAssignment(parent)) return true;
  if (Node.isBindingElement(parent)) return parent.getInitializer() === identifier;
  if (Node.isImportSpecifier(parent) || Node.isExportSpecifier(parent) || Node.isLabeledStatement(parent)) return false;
  if (Node.isBreakStatement(parent) || Node.isContinueStatement(parent)) return false;
  const isNamed = Node.hasName(parent) && parent.getNameNode() === identifier;
  return !isNamed;
}
