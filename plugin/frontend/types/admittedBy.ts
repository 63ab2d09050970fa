/** Describes a type from below. A schema describes it from above, because it omits brands and other refinements. */
import { ts } from "ts-morph";
import type { Schema } from "../../../decorators/schema.ts";
import { isListType, membersOf } from "./typeKinds.ts";

const { TypeFlags } = ts;

/** Lists the members of a type that are literals, or whose values are known by the kinds of their parts alone. */
export function admittedBy(
  declared: ts.Type,
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
): readonly Schema[] {
  const boundOf = (type: ts.Type): ts.Type => checker.getBaseConstraintOfType(type) ?? type;
  const seen = new Set<ts.Type>();

  function isWhole(member: ts.Type, union: ts.Type): boolean {
    if (member.flags & TypeFlags.BooleanLiteral) return checker.isTypeAssignableTo(checker.getBooleanType(), union);
    if ((member.flags & TypeFlags.Object) === 0) return (member.flags & WHOLE) !== 0;
    const { kind } = describe(member);
    if (seen.has(member) || kind === "typedArray" || kind === "date") return true;
    if (kind === "opaque") return false;
    const isCollection = isListType(member, checker) || kind === "set" || kind === "map";
    const parts = isCollection
      ? checker.getTypeArguments(member as ts.TypeReference)
      : [
          ...member.getProperties().map((property) => checker.getTypeOfSymbol(property)),
          ...checker.getIndexInfosOfType(member).flatMap(({ keyType, type }) => [keyType, type]),
        ];
    seen.add(member);
    const result = parts.map(boundOf).every((part) => membersOf(part).every((option) => isWhole(option, part)));
    seen.delete(member);
    return result;
  }

  const type = boundOf(declared);
  return membersOf(type).flatMap((member): readonly Schema[] => {
    if (!isWhole(member, type)) return member.flags & TypeFlags.Literal ? [describe(member)] : [];
    if (member.flags & TypeFlags.TypeParameter) return [{ kind: "unknown" }];
    return [member.flags & TypeFlags.BooleanLiteral ? { kind: "boolean" } : describe(member)];
  });
}

/** A type parameter remains only if it has no constraint. */
const WHOLE =
  TypeFlags.Any |
  TypeFlags.Unknown |
  TypeFlags.TypeParameter |
  TypeFlags.String |
  TypeFlags.Number |
  TypeFlags.BigInt |
  TypeFlags.Null |
  TypeFlags.Undefined;
