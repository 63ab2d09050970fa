import { Node, ts, type Identifier, type MemberName, type Symbol as MorphSymbol } from "ts-morph";
import { isReference } from "./references.ts";

/** Returns the name in a symbol's declaration. The symbol of a default export is itself named `default`. */
export function declaredName({ name, valueDeclaration }: ts.Symbol): string {
  return (valueDeclaration && ts.isClassLike(valueDeclaration) ? valueDeclaration.name?.text : undefined) ?? name;
}

/** Resolves an identifier, following imports. In `{ x }` it resolves to the variable, not the property. */
export function symbolOf(identifier: MemberName): MorphSymbol | undefined {
  const parent = identifier.getParent();
  const symbol =
    Node.isShorthandPropertyAssignment(parent) && parent.getNameNode() === identifier
      ? parent.getValueSymbol()
      : identifier.getSymbol();
  return symbol?.getAliasedSymbol() ?? symbol;
}

/** Follows imports and exports to the symbol that they name. */
export function resolveAlias<T extends ts.Symbol | undefined>(symbol: T, checker: ts.TypeChecker): T | ts.Symbol {
  return symbol !== undefined && symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

/** Returns the type that the global scope declares under a name, such as `Promise`. */
export function globalType(name: string, checker: ts.TypeChecker): ts.Symbol | undefined {
  return checker.resolveName(name, undefined, ts.SymbolFlags.Type, false);
}

/** Maps the symbols that a module exports as values to their exported names. */
export function valueExports(file: ts.SourceFile, checker: ts.TypeChecker): ReadonlyMap<ts.Symbol, string> {
  const module = checker.getSymbolAtLocation(file);
  const exported = module === undefined ? [] : checker.getExportsOfModule(module);
  const values = exported.filter(({ declarations = [] }) => !declarations.some(ts.isTypeOnlyExportDeclaration));
  // In generated imports, `*` stands for the namespace.
  return new Map(
    values.filter(({ name }) => name !== "*").map((symbol) => [resolveAlias(symbol, checker), symbol.name]),
  );
}

/** Tests whether an identifier is evaluated, as opposed to naming a property, a declaration or a label. */
export function isEvaluated({ compilerNode: name }: Identifier): boolean {
  const { parent } = name;
  const isDeclared = "name" in parent && parent.name === name && !ts.isShorthandPropertyAssignment(parent);
  return isReference(name) && !isDeclared;
}
