import type { Node, Type } from "ts-morph";
import type { Column } from "../../model/protocol.ts";
import { typeText } from "../types/typeText.ts";
import { gives, isScalar, mayBeNull, shapeOf } from "../types/shapes.ts";

/** The maximum nesting depth of a column. */
const MAX_COLUMN_DEPTH = 4;

/** Lists the columns of a payload: its properties, including nested ones. */
export function columnsOf(type: Type, at: Node, path: readonly string[] = []): readonly Column[] {
  const bare = type.getNonNullableType();
  if (path.length >= MAX_COLUMN_DEPTH || (!bare.isObject() && !bare.isUnion() && !bare.isIntersection())) return [];
  if (bare.isArray() || bare.isTuple() || ["Map", "Set", "Uint8Array"].includes(bare.getSymbol()?.getName() ?? ""))
    return [];
  const isPartial =
    bare.isUnion() || bare.getStringIndexType() !== undefined || bare.getNumberIndexType() !== undefined;
  return bare.getProperties().flatMap((property) => {
    const column = property.getTypeAtLocation(at);
    const own = [...path, property.getName()];
    const present = column.getNonNullableType();
    return [
      {
        path: own,
        type: typeText(column, at),
        keyable: isScalar(column),
        ...gives(column),
        ...(isListed(present) ? { listed: true } : {}),
        optional: property.isOptional() || column.isNullable(),
        ...(mayBeNull(column) ? { orNull: true } : {}),
        ...(isPartial ? { partial: true } : {}),
        ...(isCollection(present) ? { collection: shapeOf(present, at) } : {}),
      },
      ...(isScalar(present) ? [] : columnsOf(column, at, own)),
    ];
  });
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
