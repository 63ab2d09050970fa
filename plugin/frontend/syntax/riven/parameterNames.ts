/** Reads the option `parameters` of `@On` and `@Ask`, with which a handler takes its payload as separate arguments. */
import type { ClassDeclaration } from "ts-morph";
import { lineageOf } from "../lineage.ts";
import type { Literal } from "../literalOf.ts";
import { rivenDecorators, type RivenDecorator } from "./decoratorOf.ts";

/** Returns the properties of the payload that a handler takes as its arguments, or undefined if it takes the whole payload. */
export function parameterNames(role: ClassDeclaration, handler: string): readonly string[] | undefined {
  const trigger = lineageOf(role)
    .classes.flatMap((node) => node.getInstanceMethod(handler) ?? [])
    .flatMap(rivenDecorators)
    .find(({ name }) => name === "On" || name === "Ask");
  return trigger && listedParameters(trigger);
}

export function listedParameters({ arguments: [options] }: RivenDecorator): readonly string[] | undefined {
  const listed =
    typeof options === "object" && options !== null && "parameters" in options ? options["parameters"] : undefined;
  if (!Array.isArray(listed)) return undefined;
  // An entry that is no string keeps its position, as it does at run time, and matches no parameter.
  return (listed as readonly Literal[]).map((name) => (typeof name === "string" ? name : ""));
}
