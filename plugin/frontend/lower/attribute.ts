import type { Node } from "ts-morph";
import type { Interpreter } from "./interpreter.ts";

/** What is observed of an expression's value is observed while it is evaluated, also where that is done by what stands around it. */
export function attribute<T>(interpreter: Interpreter, node: Node, observe: () => T): T {
  return interpreter.context.within(node, observe);
}
