/**
 * Reads the option `isolated`. It changes the analysis, on which the rest of a plan depends, so it is read first and by
 * itself. `readPlans` reports its errors.
 */
import { Node, SyntaxKind, ts, type CallExpression } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { globalType, symbolOf } from "../syntax/declarationOf.ts";
import { literalOf } from "../syntax/literalOf.ts";
import { rivenName } from "../syntax/riven/rivenName.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { isListType, valueTypesOf } from "../types/typeKinds.ts";
import { propertiesOf, type NamedValue } from "./planProperties.ts";

/** Lists the fields that the plan of a role, or its `@Service`, declares to be isolated. */
export function isolatedFields(open: OpenProject, role: DecoratedClass): readonly string[] {
  const lists = optionsOf(open, role)
    .filter(({ name }) => name === "isolated")
    .map(({ value }) => literalOf(value));
  const names = lists.flatMap((list) =>
    list.kind === "literal" && Array.isArray(list.value) ? (list.value as unknown[]) : [],
  );
  return [...new Set(names.filter((name) => typeof name === "string"))];
}

/** Lists the options of all components in the plan of a role, or those of its `@Service`. */
export function optionsOf({ plan }: OpenProject, role: DecoratedClass): readonly NamedValue[] {
  const components = role.isService
    ? role.decorator.node.getArguments()
    : componentsOf(plan, role).map(({ value }) => value);
  return components.flatMap(propertiesIn);
}

/** Lists the components in the plan of a role. */
export function componentsOf(plan: OpenProject["plan"], role: DecoratedClass): readonly NamedValue[] {
  const exported = plan?.getExportAssignment((assignment) => !assignment.isExportEquals());
  return (exported?.getDescendantsOfKind(SyntaxKind.CallExpression) ?? [])
    .filter((call) => isPlanOf(call, role))
    .flatMap((call) => call.getArguments().slice(1, 2))
    .flatMap(propertiesIn);
}

function isPlanOf(call: CallExpression, role: DecoratedClass): boolean {
  const [subject] = call.getArguments();
  const name = Node.isPropertyAccessExpression(subject) ? subject.getNameNode() : subject;
  if (rivenName(call.getExpression()) !== "plan" || !Node.isIdentifier(name)) return false;
  return symbolOf(name)?.getDeclarations().includes(role.node) === true;
}

export function propertiesIn(object: Node): readonly NamedValue[] {
  return propertiesOf(object, "", () => undefined) ?? [];
}

/** A generic type may unfold without end. */
const MAX_TYPES = 1000;

/**
 * Lists the outermost classes in the values of a `Map`, such as `MagicString` in
 * `Map<string, { text: MagicString; revision: number }>`. The type decides only which code is left unread.
 */
export function entryClasses(map: ts.Type, checker: ts.TypeChecker): readonly ts.ClassDeclaration[] {
  return [...new Set(entryTypes(map, checker).flatMap((type) => classOf(type) ?? []))];
}

function classOf(type: ts.Type): ts.ClassDeclaration | undefined {
  const declaration = type.getSymbol()?.valueDeclaration;
  return declaration !== undefined && ts.isClassDeclaration(declaration) ? declaration : undefined;
}

/** Lists the type of the values of a `Map`, and its parts down to the outermost classes. */
export function entryTypes(map: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] {
  const isGlobal = (type: ts.Type, name: string): boolean => type.getSymbol() === globalType(name, checker);
  const argumentsOf = (type: ts.Type): readonly ts.Type[] => checker.getTypeArguments(type as ts.TypeReference);
  const types = new Set(isGlobal(map, "Map") ? argumentsOf(map).slice(1) : []);

  function partsOf(type: ts.Type): readonly ts.Type[] {
    if (type.isUnionOrIntersection()) return type.types;
    if (isListType(type, checker) || isGlobal(type, "Map") || isGlobal(type, "Set")) return argumentsOf(type);
    if ((type.flags & ts.TypeFlags.Object) === 0) return [];
    return valueTypesOf(type, checker);
  }

  for (const type of types) {
    if (classOf(type) === undefined && types.size < MAX_TYPES) for (const part of partsOf(type)) types.add(part);
  }
  return [...types];
}
