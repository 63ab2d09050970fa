import type { ClassDeclaration, SourceFile } from "ts-morph";
import { decoratorOf, optionOf, type RivenDecorator } from "./decoratorOf.ts";
import type { Literal } from "../literalOf.ts";

/** A class that is decorated with `Role` or `Service` from `riven`. */
export interface DecoratedClass {
  readonly name: string;
  readonly external: boolean;
  readonly isService: boolean;
  /** The handlers of an external role that reply with their result. */
  readonly asks: readonly Literal[];
  /** Their deadline in milliseconds, if the role states one. */
  readonly deadline: number | undefined;
  readonly node: ClassDeclaration;
  readonly decorator: RivenDecorator;
}

/** Lists the roles of these files in source order, ignoring `Role` decorators from other modules. */
export function roleDeclarations(sources: readonly SourceFile[]): readonly DecoratedClass[] {
  return sources.flatMap((source) => source.getClasses()).flatMap((node) => roleDeclaration(node) ?? []);
}

/** Lists the roles of a project, without the services that it leaves out. */
export function analysedRoles(open: {
  readonly sources: readonly SourceFile[];
  readonly omitted?: ReadonlySet<string>;
}): readonly DecoratedClass[] {
  return roleDeclarations(open.sources).filter(({ name }) => open.omitted?.has(name) !== true);
}

/** Returns the role that a class declares, if any. */
export function roleDeclaration(node: ClassDeclaration): DecoratedClass | undefined {
  const decorator = decoratorOf(node, "Role") ?? decoratorOf(node, "Service");
  if (decorator === undefined) return undefined;
  const deadline = optionOf(decorator, "deadline");
  return {
    name: node.getName() ?? "default",
    external: optionOf(decorator, "external") === true,
    isService: decorator.name === "Service",
    asks: [optionOf(decorator, "asks") ?? []].flat(),
    deadline: typeof deadline === "number" ? deadline : undefined,
    node,
    decorator,
  };
}
