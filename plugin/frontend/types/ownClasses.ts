/** Facts about the author's classes. */
import { ts } from "ts-morph";

/**
 * Lists a class and the classes and interfaces that it extends or implements, at any distance.
 *
 * @param only Follows only the clauses with this keyword.
 */
export function ancestry(
  symbol: ts.Symbol,
  checker: ts.TypeChecker,
  only?: ts.HeritageClause["token"],
): ReadonlySet<ts.Symbol> {
  const found = new Set([symbol]);
  for (const { declarations = [] } of found) {
    const clauses = declarations.flatMap((node) =>
      ts.isClassLike(node) || ts.isInterfaceDeclaration(node) ? (node.heritageClauses ?? []) : [],
    );
    for (const base of clauses.flatMap(({ token, types }) => ((only ?? token) === token ? types : []))) {
      const parent = checker.getTypeAtLocation(base).getSymbol();
      if (parent !== undefined) found.add(parent);
    }
  }
  return found;
}

export function isMethod({ flags }: ts.Symbol): boolean {
  return (flags & ts.SymbolFlags.Method) !== 0;
}

export function isBehaviour({ flags }: ts.Symbol): boolean {
  return (flags & (ts.SymbolFlags.Method | ts.SymbolFlags.Accessor)) !== 0;
}

/** Tests for a property whose initializer is a function. Such a member belongs to the instance that created it. */
export function isArrowMember({ valueDeclaration: node }: ts.Symbol): boolean {
  const initializer = node !== undefined && ts.isPropertyDeclaration(node) ? node.initializer : undefined;
  return initializer !== undefined && (ts.isArrowFunction(initializer) || ts.isFunctionExpression(initializer));
}

export function isAbstract(node: ts.ClassDeclaration): boolean {
  return (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Abstract) !== 0;
}

export function memberType(owner: ts.ClassDeclaration, name: string, checker: ts.TypeChecker): ts.Type | undefined {
  const symbol = memberSymbol(owner, name, checker);
  return symbol && checker.getTypeOfSymbol(symbol);
}

export function memberSymbol(owner: ts.ClassDeclaration, name: string, checker: ts.TypeChecker): ts.Symbol | undefined {
  const type = checker.getTypeAtLocation(owner);
  // The checker files a `#` member under an internal name.
  return type.getProperty(name) ?? type.getProperties().find((member) => member.name === name);
}
