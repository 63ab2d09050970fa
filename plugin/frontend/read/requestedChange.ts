/**
 * Tells from the syntax what a plan asks of a role, because the analysis and the language depend on that, and reading a
 * plan's keys needs the analysis. Whatever is not plainly a front counts as a rewrite.
 */
import { SyntaxKind, type Expression, type Node, type ObjectLiteralExpression } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { withoutAssertions } from "../syntax/literalOf.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { componentsOf } from "./readIsolated.ts";

/** With `none` and `front`, the role's own class runs, in one instance for each node. */
export type RequestedChange = "none" | "front" | "rewrite";

export function requestedChange({ plan }: OpenProject, role: DecoratedClass): RequestedChange {
  if (role.isService) {
    // Each option but `ahead` concerns a partitioning.
    const options = objectOf(role.decorator.node.getArguments()[0]);
    return options?.getProperties().length === 1 && isFront(options) ? "front" : "rewrite";
  }
  const components = componentsOf(plan, role).map(objectOf);
  if (components.length === 0) return "none";
  const keepsClass = (component: ObjectLiteralExpression | undefined): boolean =>
    isFront(component) || component?.getProperties().length === 0;
  return components.some(isFront) && components.every(keepsClass) ? "front" : "rewrite";
}

function objectOf(node: Node | undefined): ObjectLiteralExpression | undefined {
  return node && withoutAssertions(node as Expression).asKind(SyntaxKind.ObjectLiteralExpression);
}

function isFront(component: ObjectLiteralExpression | undefined): boolean {
  return component?.getProperty("ahead") !== undefined;
}
