/** Decides which intersections a schema can describe, so that the validator checks every member. */
import { ts } from "ts-morph";

/** The form of the values of an intersection. */
export type Intersection =
  | { readonly kind: "record" | "unsupported" }
  | { readonly kind: "array"; readonly leading: readonly ts.Type[]; readonly lengths: readonly number[] | undefined }
  | { readonly kind: "single"; readonly carrier: ts.Type; readonly lengths: readonly number[] | undefined };

/** Marks the types that depend on a type parameter, such as `T` and `keyof T`. */
export const GENERIC = ts.TypeFlags.InstantiableNonPrimitive | ts.TypeFlags.Index;

/** An array of a fixed length is described element by element, up to this length. */
const LONGEST_TUPLE = 1024;

/** Ends the comparison of recursive types. */
const DEEPEST = 8;

/**
 * Finds the *carrier*, which is the member that is no record. Each other member must follow from it, restrict its
 * length or its first elements, or be a *brand*, whose properties the carrier lacks and which exists only for the
 * checker.
 */
export function readIntersection(type: ts.IntersectionType, checker: ts.TypeChecker): Intersection {
  // `object` adds nothing, and a schema describes a generic member by its instance or its constraint.
  const members = type.types.filter(({ flags }) => !(flags & (ts.TypeFlags.NonPrimitive | GENERIC)));
  const carriers = members.filter(
    (member) => !(member.flags & ts.TypeFlags.Object) || checker.isArrayLikeType(member) || isBuiltIn(member),
  );
  if (carriers.length === 0) return { kind: "record" };
  const isArray = carriers.every((member) => checker.isArrayLikeType(member) && !checker.isTupleType(member));
  const [carrier, ...rivals] = carriers.filter(
    (member) => isArray || carriers.every((other) => checker.isTypeAssignableTo(member, other)),
  );
  if (carrier === undefined || (!isArray && !rivals.every((rival) => isAlike(carrier, rival, checker))))
    return { kind: "unsupported" };

  const leading: ts.Type[] = [];
  for (let next; (next = type.getProperty(String(leading.length))) && !(next.flags & ts.SymbolFlags.Optional);) {
    // The checker does not intersect such a property with the type of the elements, so the narrower one stands for
    // both.
    const declared = checker.getTypeOfSymbol(next);
    const element = (isArray ? type.getNumberIndexType() : undefined) ?? declared;
    if (!(declared.flags & ts.TypeFlags.Any) && checker.isTypeAssignableTo(declared, element)) leading.push(declared);
    else if (checker.isTypeAssignableTo(element, declared)) leading.push(element);
    else return { kind: "unsupported" };
  }
  const isTyped = carrier.getProperty("BYTES_PER_ELEMENT") !== undefined;
  const lengths = isArray || isTyped ? lengthsOf(type, isArray ? LONGEST_TUPLE : Infinity, checker) : undefined;
  const apparent = checker.getApparentType(carrier);
  const isCovered = (property: ts.Symbol): boolean => {
    const { name } = property;
    if (name === "length" && lengths !== undefined) return true;
    const own = apparent.getProperty(name);
    if (own !== undefined)
      return checker.isTypeAssignableTo(checker.getTypeOfSymbol(own), checker.getTypeOfSymbol(property));
    return !/^\d+$/.test(name) || (isArray && Number(name) < leading.length);
  };
  const isChecked = (member: ts.Type): boolean =>
    carriers.includes(member) ||
    (member.getProperties().every(isCovered) &&
      checker.getIndexInfosOfType(member).every(({ keyType }) => isArray && keyType === checker.getNumberType()));
  if (!members.every(isChecked)) return { kind: "unsupported" };
  return isArray
    ? { kind: "array", leading, lengths: lengths?.filter((length) => length >= leading.length) }
    : { kind: "single", carrier, lengths };
}

/**
 * Tests for one type that is written twice. Mutual assignability is weaker, because it ignores `any` and optional
 * properties.
 */
function isAlike(a: ts.Type, b: ts.Type | undefined, checker: ts.TypeChecker, depth = 0): boolean {
  if (a === b) return true;
  if (b === undefined || a.flags !== b.flags || depth > DEEPEST) return false;
  const areAlike = (ours: readonly ts.Type[], theirs: readonly (ts.Type | undefined)[]): boolean =>
    ours.length === theirs.length && ours.every((type, i) => isAlike(type, theirs[i], checker, depth + 1));
  if (a.isUnion() && b.isUnion()) return areAlike(a.types, b.types);
  if (isGeneric(a) && isGeneric(b))
    return a.target === b.target && areAlike(checker.getTypeArguments(a), checker.getTypeArguments(b));
  const isRecord = (type: ts.Type): boolean =>
    type.flags === ts.TypeFlags.Object && checker.getIndexInfosOfType(type).length === 0;
  const partsOf = (type: ts.Type): readonly ts.Type[] =>
    type.getProperties().map((property) => checker.getTypeOfSymbol(property));
  const namesOf = (type: ts.Type): string =>
    JSON.stringify(type.getProperties().map(({ name, flags }) => [name, flags]));
  if (!isRecord(a) || !isRecord(b)) return false;
  return namesOf(a) === namesOf(b) && areAlike(partsOf(a), partsOf(b));
}

function isGeneric(type: ts.Type): type is ts.TypeReference {
  return type.flags === ts.TypeFlags.Object && ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) !== 0;
}

function isBuiltIn(type: ts.Type): boolean {
  const symbol = type.getSymbol();
  const isDeclared =
    symbol?.declarations?.some((declaration) => declaration.getSourceFile().isDeclarationFile) === true;
  return isDeclared && /^(?:(?:Readonly)?(?:Map|Set)|Date|Buffer|\w+\d(?:Clamped)?Array)$/.test(symbol.name);
}

/** Returns undefined unless the type lists its lengths. */
function lengthsOf(type: ts.Type, most: number, checker: ts.TypeChecker): readonly number[] | undefined {
  const property = type.getProperty("length");
  if (property === undefined) return undefined;
  const length = checker.getTypeOfSymbol(property);
  const values = (length.isUnion() ? length.types : [length]).map((member) =>
    member.isNumberLiteral() ? member.value : NaN,
  );
  return values.every((value) => Number.isInteger(value) && value >= 0 && value <= most) ? values : undefined;
}
