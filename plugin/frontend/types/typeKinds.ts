/** Coarse questions about declared types, for the values that the analysis cannot follow. */
import { ts } from "ts-morph";

const { StringLike, NumberLike, BigIntLike, BooleanLike, VoidLike, Null, Never } = ts.TypeFlags;
export const SCALAR: ts.TypeFlags = StringLike | NumberLike | BigIntLike | BooleanLike | VoidLike | Null | Never;

/** Also accepts a branded primitive, and a type parameter that extends a primitive. */
export function isScalar(given: ts.Type): boolean {
  const type = given.getConstraint() ?? given;
  if (type.isUnion()) return type.types.every(isScalar);
  return type.isIntersection() ? type.types.some(isScalar) : (type.flags & SCALAR) !== 0;
}

/** Tests for a function, or an object with a method that a module declares. The methods of arrays and other globals keep no variables. */
export function hasCode(checker: ts.TypeChecker, given: ts.Type): boolean {
  const type = given.getConstraint() ?? given;
  if (type.isUnion()) return type.types.some((one) => hasCode(checker, one));
  const isCallable = (one: ts.Type): boolean => one.getNonNullableType().getCallSignatures().length > 0;
  const isMethod = (member: ts.Symbol): boolean =>
    member.declarations?.some((one) => ts.isExternalModule(one.getSourceFile())) === true &&
    isCallable(checker.getTypeOfSymbol(member));
  return isCallable(type) || type.getProperties().some(isMethod);
}
