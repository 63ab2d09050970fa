/**
 * Tells from the syntax what a plan asks of a role, because the analysis and the language depend on that, and reading a
 * plan's keys needs the analysis. Whatever does more than compute ahead or move stages counts as a rewrite.
 */
import { SyntaxKind, type Expression, type Node, type ObjectLiteralExpression } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { withoutAssertions } from "../syntax/literalOf.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { componentsOf } from "./readIsolated.ts";
import { stageComponents } from "./readStages.ts";

/**
 * With `none` and `ahead`, the role's own class runs, in one instance for each node. With `stages`, only components with
 * stages leave that instance, so no proof depends on the state that stays.
 */
export type RequestedChange = "none" | "ahead" | "stages" | "rewrite";

export function requestedChange(open: OpenProject, role: DecoratedClass): RequestedChange {
  if (role.isService) {
    // Each option but `ahead` and `hosted` concerns a partitioning.
    const options = objectOf(role.decorator.node.getArguments()[0]);
    const others = options?.getProperties().filter((option) => option !== options.getProperty("hosted"));
    return others?.length === 1 && hasAhead(options) ? "ahead" : "rewrite";
  }
  const withStages = stageComponents(open, role).map(({ name }) => name);
  const components = componentsOf(open.plan, role)
    .filter(({ name }) => !withStages.includes(name))
    .map(({ value }) => objectOf(value));
  if (components.length + withStages.length === 0) return "none";
  const keepsClass = (component: ObjectLiteralExpression | undefined): boolean =>
    hasAhead(component) || component?.getProperties().length === 0;
  if (withStages.length > 0) return components.every(keepsClass) ? "stages" : "rewrite";
  return components.some(hasAhead) && components.every(keepsClass) ? "ahead" : "rewrite";
}

export function isPartitionedService(open: OpenProject, role: DecoratedClass): boolean {
  return role.isService && requestedChange(open, role) === "rewrite";
}

function objectOf(node: Node | undefined): ObjectLiteralExpression | undefined {
  return node && withoutAssertions(node as Expression).asKind(SyntaxKind.ObjectLiteralExpression);
}

function hasAhead(component: ObjectLiteralExpression | undefined): boolean {
  return component?.getProperty("ahead") !== undefined;
}
