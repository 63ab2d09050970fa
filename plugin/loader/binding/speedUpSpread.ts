/**
 * Avoids a slow path of V8 for a record that begins with a spread. V8 clones the hidden class of `m`, and then builds a
 * new one for each added property, at every call. A spread of `null` adds nothing, but rules out the cloning.
 *
 *     this.leader.propose({ ...m, client }); // becomes { ...null, ...m, client }
 *     const copy = { ...m };                 // stays, because the clone is fast
 */
import type { Edits } from "./edits.ts";
import { startOf, type Path } from "./syntax.ts";

export function speedUpSpread({ node }: Path, edits: Edits): void {
  if (node.type !== "ObjectExpression" || node.properties.length < 2) return;
  const [first] = node.properties;
  if (first?.type === "SpreadElement" && first.argument.type !== "NullLiteral")
    edits.insert(startOf(first), "...null, ");
}
