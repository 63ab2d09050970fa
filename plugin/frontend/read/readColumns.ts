/** Reads the columns of a handler. Their facts come from the schema, and the checker only names their types. */
import type { ClassDeclaration, MethodDeclaration, ts } from "ts-morph";
import type { Column, Variant } from "../../model/protocol.ts";
import type { OpenProject } from "../project/project.ts";
import { columnsOf } from "../types/columns.ts";
import { createTypeDescriber } from "../types/describeType.ts";
import { parameterNames } from "../types/parameterNames.ts";
import { describePayload, handlerParameters } from "../types/payloadType.ts";
import { membersOf } from "../types/typeKinds.ts";
import { printType } from "../types/typeText.ts";
import { variantsOf } from "../types/unions.ts";
import { classesOf } from "./classesOf.ts";

/** Lists the columns of a handler's payload, or of one of its variants. */
export function readColumns(
  open: OpenProject,
  role: ClassDeclaration,
  method: MethodDeclaration,
  variant?: Variant,
): readonly Column[] {
  const message = method.getName();
  const { checker } = open;
  const { describe, definitions } = createTypeDescriber(checker, classesOf(open));
  const whole = describePayload(role, message, checker, describe);
  if (whole === undefined) return [];
  const narrowed =
    variant && variantsOf(message, whole, definitions()).find((own) => own.variant.value === variant.value);
  const parameters = handlerParameters(role, message, checker);
  const listed = parameterNames(role, message);

  function typeOf(symbol: ts.Symbol | undefined): ts.Type {
    const type =
      symbol === undefined ? checker.getUnknownType() : checker.getTypeOfSymbolAtLocation(symbol, method.compilerNode);
    return checker.getBaseConstraintOfType(type) ?? type;
  }

  /** Returns several types if a variant has several members. */
  function typesAt(path: readonly string[]): readonly ts.Type[] {
    const name = path.at(-1);
    if (name === undefined) return [typeOf(parameters[0])];
    if (listed !== undefined && path.length === 1) return [typeOf(parameters[listed.indexOf(name)])];
    const owners = typesAt(path.slice(0, -1)).map((owner) => owner.getNonNullableType());
    const isInUnion = variant?.path.slice(0, -1).join() === path.slice(0, -1).join();
    const members = isInUnion ? owners.flatMap(membersOf).filter(isOfVariant) : owners;
    return members.map((member) => typeOf(member.getProperty(name)));
  }

  function isOfVariant(member: ts.Type): boolean {
    const tags = membersOf(typeOf(member.getProperty(variant?.path.at(-1) ?? "")));
    return tags.some((tag) => tag.isLiteral() && tag.value === variant?.value);
  }

  return columnsOf(narrowed?.input ?? whole, definitions()).map((column) => {
    const texts = new Set(typesAt(column.path).map((type) => printType(type, method.compilerNode, checker)));
    return { ...column, type: [...texts].join(" | ") };
  });
}
