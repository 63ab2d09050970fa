import type { DeclaredDependency } from "../../model/protocol.ts";
import type { RivenDecorator } from "../syntax/riven/decoratorOf.ts";

/**
 * Reads `@Determines` on the method `handler`. Returns undefined for other decorators, and for arguments that are not
 * literals.
 */
export function readDependency(decorator: RivenDecorator, handler: string): DeclaredDependency | undefined {
  const [columns, to, options] = decorator.arguments;
  if (decorator.name !== "Determines" || decorator.computed !== undefined || typeof to !== "string") return undefined;
  const others =
    typeof options === "object" && options !== null && "sharedWith" in options ? options["sharedWith"] : [];
  return { from: stringsIn(columns), to, handlers: [...new Set([handler, ...stringsIn(others)])].sort() };
}

function stringsIn(value: unknown): readonly string[] {
  return [value].flat().filter((element) => typeof element === "string");
}
