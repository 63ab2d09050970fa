import { isDeepStrictEqual } from "node:util";
import type { ClassDeclaration, Node, Type } from "ts-morph";
import type { Column, Variant } from "../../model/protocol.ts";
import { mayBeOmitted } from "../types/payloadType.ts";
import { typeText } from "../types/typeText.ts";
import { boundOf, gives, isScalar, mayBeNull, shapeOf } from "../types/shapes.ts";

/** The maximum nesting depth of a column. */
const MAX_COLUMN_DEPTH = 4;

/** Lists the columns of a payload, or of one of its variants: its properties, including nested ones. */
export function columnsOf(type: Type, at: Node, variant?: Variant, path: readonly string[] = []): readonly Column[] {
  const bare = boundOf(type).getNonNullableType();
  if (variant !== undefined && isDeepStrictEqual(path, variant.path.slice(0, -1))) {
    const members = bare.getUnionTypes().filter((member) => isOfVariant(member, variant, at));
    const [first = [], ...others] = members.map((member) => columnsOf(member, at, undefined, path));
    if (others.length === 0) return first;
    const isCommon = (column: Column): boolean =>
      others.every((own) => own.some((one) => isDeepStrictEqual(one, column)));
    return first.filter(isCommon).map((column) => ({ ...column, partial: true }));
  }
  if (path.length >= MAX_COLUMN_DEPTH || (!bare.isObject() && !bare.isUnion() && !bare.isIntersection())) return [];
  if (
    bare.isArray() ||
    bare.isTuple() ||
    ["Map", "Set", "Uint8Array", "Buffer", "Date"].includes(bare.getSymbol()?.getName() ?? "")
  )
    return [];
  const isPartial =
    bare.isUnion() || bare.getStringIndexType() !== undefined || bare.getNumberIndexType() !== undefined;
  const properties = bare
    .getProperties()
    .map((one) => ({ name: one.getName(), type: one.getTypeAtLocation(at), isOptional: one.isOptional(), isPartial }));
  return columnsAmong(properties, at, variant, path);
}

/** Lists the columns of a handler of a role that takes the given properties of its payload as its arguments. */
export function columnsOfParameters(
  role: ClassDeclaration,
  handler: string,
  names: readonly string[],
  at: Node,
): readonly Column[] {
  const [signature] = role.getType().getProperty(handler)?.getTypeAtLocation(role).getCallSignatures() ?? [];
  const properties = (signature?.getParameters() ?? []).flatMap((one, i) => {
    const [name, type] = [names[i], one.getTypeAtLocation(role)];
    // An override that ignores an argument has no column for it.
    const isPartial = signature?.getParameters().length !== names.length;
    return name === undefined ? [] : [{ name, type, isOptional: mayBeOmitted(one.compilerSymbol), isPartial }];
  });
  return columnsAmong(properties, at, undefined, []);
}

interface Property {
  readonly name: string;
  readonly type: Type;
  readonly isOptional: boolean;
  /** The object may have other properties than its columns. */
  readonly isPartial: boolean;
}

function columnsAmong(
  properties: readonly Property[],
  at: Node,
  variant: Variant | undefined,
  path: readonly string[],
): readonly Column[] {
  return properties.flatMap(({ name, type, isOptional, isPartial }) => {
    const column = boundOf(type);
    const own = [...path, name];
    const present = column.getNonNullableType();
    return [
      {
        path: own,
        type: typeText(column, at),
        keyable: isScalar(column),
        ...gives(column),
        ...(isListed(present) ? { listed: true } : {}),
        optional: isOptional || column.isNullable(),
        ...(mayBeNull(column) ? { orNull: true } : {}),
        ...(isPartial ? { partial: true } : {}),
        ...(isCollection(present) ? { collection: shapeOf(present, at) } : {}),
        ...(isCollection(present) && present.getStringIndexType() !== undefined ? { isDictionary: true } : {}),
      },
      ...(isScalar(present) ? [] : columnsOf(column, at, variant, own)),
    ];
  });
}

function isOfVariant(member: Type, { path, value }: Variant, at: Node): boolean {
  const tag = member.getProperty(path.at(-1) ?? "")?.getTypeAtLocation(at);
  return (
    tag !== undefined && (tag.isUnion() ? tag.getUnionTypes() : [tag]).some((one) => one.getLiteralValue() === value)
  );
}

function isCollection(type: Type): boolean {
  if (type.isArray() || type.isTuple()) return true;
  return (
    type.isObject() &&
    (type.getStringIndexType() ?? type.getNumberIndexType()) !== undefined &&
    type.getProperties().length === 0
  );
}

function isListed(type: Type): boolean {
  return type.isUnion() ? type.getUnionTypes().every(isListed) : type.isLiteral();
}
