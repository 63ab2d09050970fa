/** Coarse questions about declared types, for the values that the analysis cannot follow. */
import { ts } from "ts-morph";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { globalType } from "../syntax/declarationOf.ts";

const { StringLike, NumberLike, BigIntLike, BooleanLike, VoidLike, Null, Never } = ts.TypeFlags;
const SCALAR: ts.TypeFlags = StringLike | NumberLike | BigIntLike | BooleanLike | VoidLike | Null | Never;

export function membersOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

export function isListType(type: ts.Type, checker: ts.TypeChecker): boolean {
  return checker.isArrayType(type) || checker.isTupleType(type);
}

/** Lists the types of the properties and the index signatures of a type. */
export function valueTypesOf(type: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] {
  const properties = type.getProperties().map((property) => checker.getTypeOfSymbol(property));
  return [...properties, ...checker.getIndexInfosOfType(type).map((index) => index.type)];
}

export function isCallableType(type: ts.Type): boolean {
  return type.getCallSignatures().length + type.getConstructSignatures().length > 0;
}

/** Also accepts a branded primitive, and a type parameter that extends a primitive. */
export function isScalar(given: ts.Type): boolean {
  const type = given.getConstraint() ?? given;
  if (type.isUnion()) return type.types.every(isScalar);
  return type.isIntersection() ? type.types.some(isScalar) : (type.flags & SCALAR) !== 0;
}

/** The classes of the library whose instances hold no more than their type arguments show. */
const DATA_CLASSES = ["Map", "ReadonlyMap", "Set", "ReadonlySet", "Date", "RegExp", "Buffer", ...TYPED_ARRAYS];
/** A generic type may unfold without end. */
const MAX_TYPES = 1000;

/** Classifies the value of an expression by its declared type. One that is awaited at once counts as a promise. */
export function classifyResult(checker: ts.TypeChecker, node: ts.Node): "primitive" | "promise" | "object" {
  if (!ts.isExpression(node)) return "object";
  const type = checker.getTypeAtLocation(node);
  const isThenable = membersOf(type).some((member) => member.getProperty("then") !== undefined);
  if (isThenable || ts.isAwaitExpression(node.parent)) return "promise";
  return isScalar(type) ? "primitive" : "object";
}

/** Tests whether a result may hold a function. If its type does not say, the arguments decide. */
export function returnsCode(checker: ts.TypeChecker, call: ts.CallExpression | ts.NewExpression): boolean {
  const receivesCode =
    call.arguments?.some((argument) => holdsCode(checker, checker.getTypeAtLocation(argument), false)) === true;
  return holdsCode(checker, checker.getTypeAtLocation(call), receivesCode);
}

/**
 * @param ifUnknown The answer for a type such as `any`, and for a class of the author's, which another object may
 * imitate.
 */
export function holdsCode(checker: ts.TypeChecker, root: ts.Type, ifUnknown: boolean): boolean {
  const types = new Set([root]);
  for (const given of types) {
    const type = given.getConstraint() ?? given;
    if (isScalar(type)) continue;
    const isKnown = (type.flags & ts.TypeFlags.StructuredType) !== 0;
    if (isKnown ? type.getCallSignatures().length > 0 || types.size > MAX_TYPES : ifUnknown) return true;
    for (const part of partsOf(checker, type, !ifUnknown)) types.add(part);
  }
  return false;
}

function partsOf(checker: ts.TypeChecker, type: ts.Type, trustsClasses: boolean): readonly ts.Type[] {
  if (type.isUnionOrIntersection()) return type.types;
  const global = (name: string): unknown => globalType(name, checker) ?? null;
  if (isListType(type, checker) || DATA_CLASSES.map(global).includes(type.getSymbol()))
    return "target" in type ? checker.getTypeArguments(type as ts.TypeReference) : [];
  // The methods of the author's classes reach an instance only through `this`.
  const isOwnMethod = ({ valueDeclaration: node }: ts.Symbol): boolean => {
    if (node === undefined || !ts.isMethodDeclaration(node)) return false;
    return ts.isClassLike(node.parent) && node.body !== undefined;
  };
  return [
    ...type
      .getProperties()
      .flatMap((member) => (trustsClasses && isOwnMethod(member) ? [] : checker.getTypeOfSymbol(member))),
    ...checker.getIndexInfosOfType(type).map((index) => index.type),
  ];
}
