import type { ClassDeclaration } from "ts-morph";
import { lineageOf } from "../lineage.ts";
import { decoratorOf } from "./decoratorOf.ts";
import { roleDeclaration } from "./roleDeclarations.ts";

/** Tests whether a handler replies with its result: it has `@Ask`, or its external role lists it in `asks`. */
export function isAsk(role: ClassDeclaration, handler: string): boolean {
  if (roleDeclaration(role)?.asks.includes(handler) === true) return true;
  return lineageOf(role).classes.some((node) => {
    const method = node.getInstanceMethod(handler);
    return method !== undefined && decoratorOf(method, "Ask") !== undefined;
  });
}
