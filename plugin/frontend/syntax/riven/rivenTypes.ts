/** Recognises Riven's types in the type checker. */
import type { Lattice } from "../../../model/protocol.ts";
import { Node, type ClassDeclaration, type Symbol as MorphSymbol, type Type } from "ts-morph";
import { isLatticeName } from "../../../core/library/riven.ts";

/**
 * Returns the `R` of a `Ref<R>`. An author's alias replaces the name `Ref`, but not that of the `Messages<R>` inside
 * it.
 */
function targetOf(type: Type): Type | undefined {
  const parts = type.getIntersectionTypes();
  const named = isRivenType(type.getAliasSymbol(), "Ref")
    ? type
    : (parts.length === 2 ? parts : []).find((part) => isRivenType(part.getAliasSymbol(), "Messages"));
  return named?.getAliasTypeArguments()[0];
}

/** Tests whether a type is a `Ref`, or a union that contains one. */
export function isRef(type: Type): boolean {
  if (targetOf(type) !== undefined) return true;
  if (type.isUnion()) return type.getUnionTypes().some(isRef);
  const constraint = type.isTypeParameter() ? type.getConstraint() : undefined;
  return constraint !== undefined && isRef(constraint);
}

/** Tests whether every value of this type is a `Ref`. */
export function isOnlyRef(type: Type): boolean {
  if (targetOf(type) !== undefined) return true;
  return type.isUnion() && type.getUnionTypes().every(isOnlyRef);
}

/** Tests whether a type is the configured membership of a role. */
export function isPeers(type: Type): boolean {
  return isRivenType(type.getSymbol(), "Peers");
}

/** Tests whether a type is a `Port`, by the property that only that type has. */
export function isPort(type: Type): boolean {
  return type.isIntersection() && type.getProperties().some((member) => member.getName().startsWith("__@IS_PORT@"));
}

/** Tests whether an expression is a port, even if an annotation hides that: `orders: Orders = port("orders")`. */
export function holdsPort(expression: Node): boolean {
  const field = expression.getSymbol()?.getValueDeclaration();
  const initial = Node.isPropertyDeclaration(field) && field.isReadonly() ? field.getInitializer() : undefined;
  return [expression, initial].some((node) => node !== undefined && isPort(node.getType().getNonNullableType()));
}

/** Lists `A` and `B` for `Ref<A | B>` and for `Ref<A> | Ref<B>`. */
export function targetTypes(type: Type): readonly Type[] {
  const refs = type.isUnion() && targetOf(type) === undefined ? type.getUnionTypes() : [type];
  return refs
    .flatMap((ref) => targetOf(ref) ?? [])
    .flatMap((target) => (target.isUnion() ? target.getUnionTypes() : [target]));
}

/** Lists the classes that a `Ref` may refer to. Returns undefined if its type argument is not a class. */
export function refTargets(type: Type): readonly ClassDeclaration[] | undefined {
  const classes = targetTypes(type).map((target) =>
    target.getSymbol()?.getDeclarations().find(Node.isClassDeclaration),
  );
  return classes.every((found) => found !== undefined) ? classes : undefined;
}

/** Identifies one of Riven's lattice types. Returns undefined for other types, including subclasses of a lattice. */
export function latticeOf(type: Type): Lattice | undefined {
  const symbol = type.getSymbol();
  const name = symbol?.getName() ?? "";
  if (!isLatticeName(name)) return undefined;
  const declaration = symbol?.getDeclarations().find(Node.isClassDeclaration);
  const base = declaration?.getBaseClass();
  return base?.getName() === "Lattice" && base.getSourceFile().getFunction("isLattice") !== undefined
    ? name
    : undefined;
}

/**
 * Tests whether a symbol is Riven's type of that name, that is, declared in the module that declares `peers` and
 * `Messages`.
 */
function isRivenType(symbol: MorphSymbol | undefined, name: string): boolean {
  if (symbol?.getName() !== name) return false;
  return symbol.getDeclarations().some((declaration) => {
    const file = declaration.getSourceFile();
    return file.getFunction("peers") !== undefined && file.getTypeAlias("Messages") !== undefined;
  });
}
