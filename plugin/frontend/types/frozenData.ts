/** Decides from its type whether the runtime can freeze the data of a durable field without breaking typed code. */
import { ts } from "ts-morph";
import { globalType } from "../syntax/declarationOf.ts";
import { isCallableType, isListType, isScalar, membersOf, valueTypesOf } from "./typeKinds.ts";

/** The part of a field's type through which its data can change. */
export interface MutablePart {
  /** A phrase such as "the property `cents` is not `readonly`". */
  readonly problem: string;
  /** A Map or a Set lies inside the field's value. */
  readonly isNestedCollection?: true;
}

/** A generic type may unfold without end. */
const MAX_TYPES = 5000;

/**
 * Returns undefined for a field that holds frozen data, a `readonly` Map of it, or a `readonly` Set of primitives.
 * Frozen data consists of primitives, and of records and arrays whose types are `readonly` throughout.
 */
export function findMutablePart(field: ts.Symbol, checker: ts.TypeChecker): MutablePart | undefined {
  const type = checker.getTypeOfSymbol(field);
  const members = membersOf(type);
  if (!members.some((member) => isCollection(member, checker))) return findInData([type], checker);
  // After `this.rows = next`, opaque code could keep `next`, which is no view.
  if (!isReadonlyProperty(field)) return { problem: "the field holds a collection, and is not `readonly`" };
  const contents = members.flatMap((member) =>
    isCollection(member, checker) ? checker.getTypeArguments(member as ts.TypeReference) : [member],
  );
  return findInData(contents, checker);
}

function findInData(roots: readonly ts.Type[], checker: ts.TypeChecker): MutablePart | undefined {
  // The set grows during the iteration, and holds each part of a recursive type only once.
  const reached = new Set(roots);
  for (const declared of reached) {
    if (reached.size > MAX_TYPES) return { problem: "its type is nested too deeply" };
    const type = checker.getBaseConstraintOfType(declared) ?? declared;
    if (isScalar(type)) continue;
    const mutable = type.isUnion() ? undefined : findInContainer(type, checker);
    if (mutable !== undefined) return mutable;
    for (const part of partsOf(type, checker)) reached.add(part);
  }
  return undefined;
}

/** Inspects one object type, but not the types of its content. */
function findInContainer(type: ts.Type, checker: ts.TypeChecker): MutablePart | undefined {
  const text = (): string => `\`${checker.typeToString(type)}\``;
  if (isCollection(type, checker))
    return { problem: `the collection ${text()} lies inside its data`, isNestedCollection: true };
  if (isListType(type, checker)) {
    const isReadonly = checker.getIndexInfoOfType(type, ts.IndexKind.Number)?.isReadonly === true;
    return isReadonly ? undefined : { problem: `the array ${text()} is not \`readonly\`` };
  }
  if (!isRecord(type, checker)) return { problem: `${text()} is neither a primitive, a record nor an array` };
  const writable = type.getProperties().find((property) => !isReadonlyProperty(property));
  if (writable !== undefined) return { problem: `the property \`${writable.name}\` is not \`readonly\`` };
  const hasWritableKeys = checker.getIndexInfosOfType(type).some(({ isReadonly }) => !isReadonly);
  return hasWritableKeys ? { problem: `the index signature of ${text()} is not \`readonly\`` } : undefined;
}

function partsOf(type: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] {
  if (type.isUnion()) return type.types;
  return isListType(type, checker) ? checker.getTypeArguments(type as ts.TypeReference) : valueTypesOf(type, checker);
}

function isCollection(type: ts.Type, checker: ts.TypeChecker): boolean {
  const symbol = type.getSymbol();
  const names = ["Map", "ReadonlyMap", "Set", "ReadonlySet"];
  return symbol !== undefined && names.some((name) => globalType(name, checker) === symbol);
}

/** A `Date`, bytes and a lattice have methods, also inside `Readonly<…>`, which turns those into properties. */
function isRecord(type: ts.Type, checker: ts.TypeChecker): boolean {
  if (type.isIntersection()) return type.types.every((member) => isRecord(member, checker));
  const isObject = (type.flags & ts.TypeFlags.Object) !== 0;
  const isClass = ((type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) !== 0;
  if (!isObject || isClass || isCallableType(type)) return false;
  return !type.getProperties().some((property) => isCallableType(checker.getTypeOfSymbol(property)));
}

/** The checker has no public test for the modifier that `Readonly<T>`, `as const` or an intersection gives. */
const internals = ts as unknown as {
  readonly CheckFlags: { readonly Readonly: number; readonly Mapped: number };
  getCheckFlags(symbol: ts.Symbol): number;
};

export function isReadonlyProperty(property: ts.Symbol): boolean {
  const flags = internals.getCheckFlags(property);
  if ((flags & internals.CheckFlags.Readonly) !== 0) return true;
  const declaration = (flags & internals.CheckFlags.Mapped) === 0 ? property.valueDeclaration : undefined;
  return declaration !== undefined && (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Readonly) !== 0;
}

/** Tests whether a value may have a function that receives or returns an object, and so could keep one of the state. */
export function exchangesObjects(root: ts.Type, checker: ts.TypeChecker): boolean {
  const reached = new Set([root]);
  for (const type of reached) {
    if (reached.size > MAX_TYPES) return true;
    if (isScalar(type)) continue;
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      const parameters = signature.parameters.map((_, position) => signature.getTypeParameterAtPosition(position));
      if (![...parameters, signature.getReturnType()].every(isScalar)) return true;
    }
    const parts = isCollection(type, checker)
      ? checker.getTypeArguments(type as ts.TypeReference)
      : partsOf(type, checker);
    for (const part of parts) reached.add(part);
  }
  return false;
}
