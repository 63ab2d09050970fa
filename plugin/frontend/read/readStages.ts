/**
 * Finds the `@Stage()` methods of a role, and the components to which its plan moves them. That changes the analysis, on
 * which the rest of a plan depends, so it is read first and by itself. `readPlans` reports the errors of a plan.
 */
import type { ClassDeclaration, MethodDeclaration } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { instanceMethods } from "../syntax/lineage.ts";
import { literalOf } from "../syntax/literalOf.ts";
import { decoratorOf } from "../syntax/riven/decoratorOf.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { handlerMethods, type HandlerMethod } from "./readHandlers.ts";
import { componentsOf, propertiesIn } from "./readIsolated.ts";

/** A component to which a plan moves at least one stage. */
export interface StageComponent {
  readonly name: string;
  /** The stages and the handlers that its `moves` names. */
  readonly methods: readonly HandlerMethod[];
}

export function stageMethods(owner: ClassDeclaration): readonly MethodDeclaration[] {
  return [...instanceMethods(owner).values()].filter((method) => decoratorOf(method, "Stage") !== undefined);
}

export function stageComponents(open: OpenProject, role: DecoratedClass): readonly StageComponent[] {
  const stages = stageMethods(role.node).map((method): HandlerMethod => ({ method, trigger: { kind: "stage" } }));
  if (stages.length === 0) return [];
  const all = [...stages, ...handlerMethods(role, open.root)];
  return componentsOf(open.plan, role).flatMap(({ name, value }) => {
    const list = propertiesIn(value).find((option) => option.name === "moves")?.value;
    const read = list && literalOf(list);
    const moves: readonly unknown[] = read?.kind === "literal" && Array.isArray(read.value) ? read.value : [];
    const methods = all.filter(({ method }) => moves.includes(method.getName()));
    return methods.some((moved) => stages.includes(moved)) ? [{ name, methods }] : [];
  });
}

/** Lists the methods that are analysed as handlers: the real ones, and then the stages that the plan moves. */
export function analysedMethods(open: OpenProject, role: DecoratedClass): readonly HandlerMethod[] {
  const moved = stageComponents(open, role).flatMap(({ methods }) => methods);
  return [...handlerMethods(role, open.root), ...new Set(moved.filter(({ trigger }) => trigger.kind === "stage"))];
}
