/** Finds the fields of a class. */
import { Node, type ClassDeclaration, type ParameterDeclaration, type PropertyDeclaration } from "ts-morph";
import { lineageOf, nearest } from "../syntax/lineage.ts";
import { decoratorOf } from "../syntax/riven/decoratorOf.ts";

/** A declaration that makes a field: a property, or a constructor parameter with a modifier. */
export type FieldNode = PropertyDeclaration | ParameterDeclaration;

/** Lists the instance fields of a class in source order, followed by the inherited ones. */
export function fieldDeclarations(owner: ClassDeclaration): readonly FieldNode[] {
  return [...nearest(owner, declaredFields).values()].filter((field) => !isAbstractField(field));
}

/** Includes declarations that a subclass overrides, because their decorators still apply. */
export function everyFieldDeclaration(owner: ClassDeclaration): readonly FieldNode[] {
  return lineageOf(owner).classes.flatMap(declaredFields);
}

/** Lists the instance fields that the class itself declares. */
export function declaredFields(node: ClassDeclaration): readonly FieldNode[] {
  const parameters = node
    .getConstructors()
    .flatMap((constructor) => constructor.getParameters().filter((p) => p.isParameterProperty()));
  return [
    ...node.getInstanceProperties().filter((p): p is PropertyDeclaration => Node.isPropertyDeclaration(p)),
    ...parameters,
  ];
}

function isAbstractField(field: FieldNode): boolean {
  return Node.isPropertyDeclaration(field) && field.isAbstract();
}

/** Lists the names of the `@Durable()` fields of a class. */
export function durableFields(owner: ClassDeclaration): ReadonlySet<string> {
  const isDurable = (field: FieldNode): boolean =>
    Node.isPropertyDeclaration(field) && decoratorOf(field, "Durable") !== undefined;
  return new Set(
    everyFieldDeclaration(owner)
      .filter(isDurable)
      .map((field) => field.getName()),
  );
}

/** Lists the timer names in the type of a field. */
export function timerNames(declaration: FieldNode): readonly string[] {
  return declaration
    .getType()
    .getProperties()
    .map((property) => property.getName());
}
