import { Node } from "ts-morph";
import { decoratorOf } from "./decoratorOf.ts";

/**
 * Tests whether a node is a static method marked `@Invariant()`. No node runs an invariant, so it is exempt from the
 * restrictions on handlers and belongs to no component.
 */
export function isInvariant(node: Node): boolean {
  return Node.isMethodDeclaration(node) && node.isStatic() && decoratorOf(node, "Invariant") !== undefined;
}
