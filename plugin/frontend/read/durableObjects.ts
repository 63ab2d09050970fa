import type { ClassDeclaration, ts } from "ts-morph";
import type { Schema } from "../../../decorators/schema.ts";
import type { OpenProject } from "../project/project.ts";
import { isReadonlyProperty } from "../types/frozenData.ts";
import { memberType } from "../types/ownClasses.ts";
import { durableFields } from "./readFields.ts";
import { readSignatures } from "./signatures.ts";

/** Lists the durable fields of a role that may share an object with other state. */
export function durableObjects(open: OpenProject, role: ClassDeclaration): readonly string[] {
  const { checker } = open;
  const instance = checker.getTypeAtLocation(role.compilerNode);
  return [...durableFields(role)].filter((name) => {
    const type = memberType(role.compilerNode, name, checker) ?? checker.getUnknownType();
    return !holdsOnlyPrimitives(readSignatures(open).describe(type), isReadonly(instance.getProperty(name)));
  });
}

/** A collection must be `readonly`, because after `this.seen = next` the local `next` would be a second name for it. */
function holdsOnlyPrimitives(schema: Schema, isFixed: boolean): boolean {
  if (schema.kind === "map") return isFixed && isPrimitive(schema.value);
  if (schema.kind === "set") return isFixed && isPrimitive(schema.element);
  return isPrimitive(schema);
}

const PRIMITIVE_KINDS = ["string", "number", "boolean", "bigint", "null", "undefined", "literal"];

function isPrimitive(schema: Schema): boolean {
  return schema.kind === "union" ? schema.members.every(isPrimitive) : PRIMITIVE_KINDS.includes(schema.kind);
}

function isReadonly(field: ts.Symbol | undefined): boolean {
  return field !== undefined && isReadonlyProperty(field);
}
