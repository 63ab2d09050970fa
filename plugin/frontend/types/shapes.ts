import type { Node, Type } from "ts-morph";
import type { Shape } from "../../model/protocol.ts";
import type { Primitive } from "../../model/term.ts";

const SCALAR = { kind: "scalar" } as const satisfies Shape;
const OPAQUE: Shape = { kind: "opaque" };

/** How deep nested data is told apart; what lies deeper is one piece. */
const MAX_DEPTH = 6;

/**
 * The shape of a value of this type, as far as the analysis tells pieces of it apart. Keys and elements that are
 * objects have identity, which state does not, so collections of them are opaque.
 */
export function shapeOf(declared: Type, at: Node, depth = 0): Shape {
  const type = boundOf(declared);
  const shape = shapeOfPresent(type.getNonNullableType(), at, depth);
  const given = type.isNullable() ? asOptional(shape) : shape;
  return given.kind !== "opaque" && mayBeNull(type) ? { ...given, orNull: true } : given;
}

/** Replaces a type parameter by its constraint, as the schema does against which the runtime validates a value. */
export function boundOf(type: Type): Type {
  // For a type parameter, ts-morph returns the constraint as it is written, which may be generic itself.
  const bounds = new Set([type]);
  for (const one of bounds) bounds.add(one.getConstraint() ?? one);
  return [...bounds].at(-1) ?? type;
}

/** Whether null is one of the values of a type. */
export function mayBeNull(type: Type): boolean {
  return type.isUnion() ? type.getUnionTypes().some(mayBeNull) : type.isNull();
}

function asOptional(shape: Shape): Shape {
  return shape.kind === "opaque" ? shape : { ...shape, optional: true };
}

function shapeOfPresent(bare: Type, at: Node, depth: number): Shape {
  if (isScalar(bare)) return { ...SCALAR, ...gives(bare) };
  if (depth > MAX_DEPTH || bare.isAny() || bare.isUnknown()) return OPAQUE;
  const name = bare.getSymbol()?.getName();
  const [first, second] = bare.getTypeArguments();
  if (name === "Map" && first !== undefined && second !== undefined) {
    return isScalar(boundOf(first)) ? { kind: "map", value: shapeOf(second, at, depth + 1) } : OPAQUE;
  }
  if (name === "Set" && first !== undefined) return isScalar(boundOf(first)) ? { kind: "set" } : OPAQUE;
  if (name === "Uint8Array" || name === "Buffer" || name === "Date") return SCALAR;
  if (bare.isArray() || hasRest(bare, at)) {
    const element = bare.getArrayElementType() ?? bare.getNumberIndexType();
    return element === undefined ? OPAQUE : { kind: "array", value: shapeOf(element, at, depth + 1) };
  }
  if (bare.isTuple())
    return recordOf(
      bare.getTupleElements().map((t, i) => [String(i), t] as const),
      at,
      depth,
    );
  if (bare.isUnion()) return unionShape(bare.getUnionTypes().map((t) => shapeOf(t, at, depth + 1)));
  if (bare.getCallSignatures().length > 0 || bare.getConstructSignatures().length > 0) return OPAQUE;
  const index = bare.getStringIndexType() ?? bare.getNumberIndexType();
  if (index !== undefined && bare.getProperties().length === 0) {
    return { kind: "map", value: shapeOf(index, at, depth + 1) };
  }
  if (!bare.isObject() || bare.isClass()) return OPAQUE;
  return recordOf(
    bare.getProperties().map((p) => [p.getName(), p.getTypeAtLocation(at), p.isOptional()] as const),
    at,
    depth,
  );
}

/** `[number, ...number[]]`: the places of its type are not those of its values. */
function hasRest(type: Type, at: Node): boolean {
  return type.isTuple() && type.getProperty("length")?.getTypeAtLocation(at).isNumber() === true;
}

function recordOf(
  properties: readonly (readonly [name: string, type: Type, isOptional?: boolean])[],
  at: Node,
  depth: number,
): Shape {
  const fields = properties.map(([name, type, isOptional]) => {
    const shape = shapeOf(type, at, depth + 1);
    return [name, isOptional === true ? asOptional(shape) : shape] as const;
  });
  return { kind: "record", fields: Object.fromEntries(fields) };
}

/** Alternatives of one shape have that shape; records merge, since a property is a piece wherever it exists. */
function unionShape(shapes: readonly Shape[]): Shape {
  const [first, ...others] = shapes;
  if (first === undefined) return OPAQUE;
  const known = shapes.filter((one) => one.kind !== "opaque");
  const optional = known.some((one) => one.optional === true) ? ({ optional: true } as const) : {};
  const orNull = known.some((one) => one.orNull === true) ? ({ orNull: true } as const) : {};
  if (shapes.every((s) => s.kind === "scalar")) {
    const [given, ...rest] = new Set(shapes.map(({ gives: one }) => one));
    return { ...SCALAR, ...(rest.length === 0 && given !== undefined ? { gives: given } : {}), ...optional, ...orNull };
  }
  if (first.kind === "record" && others.every((s) => s.kind === "record")) {
    const fields: { [name: string]: Shape } = {};
    const records = [first, ...others];
    for (const shape of records) {
      for (const [name, field] of Object.entries(shape.fields)) {
        const before = fields[name];
        const merged = before === undefined ? field : unionShape([before, field]);
        fields[name] = records.every((one) => name in one.fields) ? merged : asOptional(merged);
      }
    }
    return { kind: "record", fields, ...optional, ...orNull };
  }
  return JSON.stringify(first) === JSON.stringify(others[0]) && others.length === 1 ? first : OPAQUE;
}

/** Which primitive type the values of a type have, apart from null and undefined; nothing when that may differ. */
export function gives(type: Type): { readonly gives?: Primitive } {
  const found = primitiveOfType(type.getNonNullableType());
  return found === undefined ? {} : { gives: found };
}

function primitiveOfType(type: Type): Primitive | undefined {
  if (type.isBoolean() || type.isBooleanLiteral()) return "boolean";
  if (type.isUnion()) {
    const [first, ...others] = type.getUnionTypes().map(primitiveOfType);
    return others.every((other) => other === first) ? first : undefined;
  }
  if (type.isIntersection())
    return type
      .getIntersectionTypes()
      .map(primitiveOfType)
      .find((one) => one !== undefined);
  if (type.isString() || type.isStringLiteral() || type.isTemplateLiteral()) return "string";
  if (type.isNumber() || type.isNumberLiteral()) return "number";
  return type.isBigInt() || type.isBigIntLiteral() ? "bigint" : undefined;
}

/** Strings, numbers, bigints, booleans, their literals and unions of them: values without identity. */
export function isScalar(type: Type): boolean {
  if (type.isUnion() && !type.isBoolean()) return type.getUnionTypes().every(isScalar);
  // A brand (`string & { readonly brand: ... }`) exists for the type checker only.
  if (type.isIntersection()) return type.getIntersectionTypes().some(isScalar);
  return (
    type.isString() ||
    type.isNumber() ||
    type.isBigInt() ||
    type.isBoolean() ||
    type.isLiteral() ||
    type.isTemplateLiteral() ||
    type.isNull() ||
    type.isUndefined() ||
    type.isVoid()
  );
}
