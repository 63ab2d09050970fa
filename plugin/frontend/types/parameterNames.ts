/**
 * The handlers that take their payload as separate arguments, whose names the option `parameters` of `@On` and `@Ask`
 * lists.
 */
import type { ClassDeclaration, MethodDeclaration, ParameterDeclaration, Type } from "ts-morph";
import { isParameterName } from "../../../decorators/markers.ts";
import { lineageOf } from "../syntax/lineage.ts";
import type { Literal } from "../syntax/literalOf.ts";
import { isObjectLike } from "../syntax/plainData.ts";
import { decoratorOf, optionOf, rivenDecorators, type RivenDecorator } from "../syntax/riven/decoratorOf.ts";
import { isRef } from "../syntax/riven/rivenTypes.ts";
import { roleDeclaration } from "../syntax/riven/roleDeclarations.ts";
import { isScalar } from "./typeKinds.ts";

/**
 * Returns the properties of the payload that a handler takes as its arguments, or undefined if it takes the whole
 * payload. These are the names that its decorator must list. RVN112 reports any other list, so a wrong one causes no
 * further diagnostics. A stage always takes separate arguments.
 */
export function parameterNames(role: ClassDeclaration, handler: string): readonly string[] | undefined {
  const methods = lineageOf(role).classes.flatMap((node) => node.getInstanceMethod(handler) ?? []);
  for (const method of methods) {
    if (decoratorOf(method, "Stage") !== undefined) return namesFor(method, []);
    const trigger = rivenDecorators(method).find(({ name }) => name === "On" || name === "Ask");
    if (trigger === undefined) continue;
    const listed = listedParameters(trigger);
    return listed !== undefined || needsList(role, methods[0] ?? method) ? namesFor(method, listed ?? []) : undefined;
  }
  return undefined;
}

export function listedParameters(trigger: RivenDecorator): readonly Literal[] | undefined {
  const listed = optionOf(trigger, "parameters");
  return Array.isArray(listed) ? (listed as readonly Literal[]) : undefined;
}

/** Tests for a service, or for a generated component, which has no decorator. The methods of no other role pass RVN121. */
export function takesHandles(role: ClassDeclaration): boolean {
  return roleDeclaration(role)?.isService !== false;
}

/** Tests whether a method takes no sender, and anything other than one required record. */
function needsList(role: ClassDeclaration, method: MethodDeclaration): boolean {
  const parameters = parametersOf(method);
  const [first, second] = parameters;
  if (first === undefined || parameters.some((parameter) => isRef(parameter.getType()))) return false;
  const isOptional = first.isOptional() || first.hasInitializer();
  if (second !== undefined || isOptional || !isObjectType(first.getType())) return true;
  // An object with only methods is no payload, but may be a handle.
  const members = takesHandles(role) ? first.getType().getProperties() : [];
  return (
    members.length > 0 && members.every((member) => member.getTypeAtLocation(first).getCallSignatures().length > 0)
  );
}

export function isObjectType(type: Type): boolean {
  if (type.isAny() || type.isUnknown()) return true;
  if (type.isUnion()) return type.getUnionTypes().every(isObjectType);
  if (type.isIntersection()) return !isScalar(type.compilerType) && type.getIntersectionTypes().some(isObjectType);
  if (type.isTypeParameter())
    return [type.getConstraint()].every((bound) => bound === undefined || isObjectType(bound));
  if (!isObjectLike(type)) return false;
  const isList = type.isArray() || type.isReadonlyArray() || type.isTuple();
  return !isList && type.getCallSignatures().length === 0;
}

export function parametersOf(method: MethodDeclaration): readonly ParameterDeclaration[] {
  return method.getParameters().filter((parameter) => parameter.getName() !== "this");
}

/** A parameter whose own name cannot be a column, such as a pattern, may be listed under any unused name. */
function namesFor(method: MethodDeclaration, listed: readonly Literal[]): readonly string[] {
  const own = parametersOf(method).map((parameter) => parameter.getName());
  return own.map((name, i) => {
    if (isParameterName(name)) return name;
    const chosen = typeof listed[i] === "string" ? listed[i] : "";
    const isFree = isParameterName(chosen) && !own.includes(chosen) && listed.indexOf(chosen) === i;
    return isFree ? chosen : `argument${String(i + 1)}`;
  });
}
