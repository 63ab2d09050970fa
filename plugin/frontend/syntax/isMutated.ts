import { ts } from "ts-morph";
import { MUTATORS } from "../../../decorators/constants.ts";
import { callOf, isAssigned } from "./references.ts";

/** The methods that change a collection or a hash. */
export const CHANGING: ReadonlySet<string> = new Set([...[...MUTATORS.values()].flat(), "update"]);

/** Tests for `list` in `list.push(x)`, `list[i] = x` and `delete list.a.b`. */
export function isMutated(node: ts.Node): boolean {
  const { parent } = node;
  const isAccess = ts.isPropertyAccessExpression(parent) || ts.isElementAccessExpression(parent);
  if (!isAccess || parent.expression !== node) return false;
  if (ts.isPropertyAccessExpression(parent) && callOf(parent)) return CHANGING.has(parent.name.text);
  return isAssigned(parent) || ts.isDeleteExpression(parent.parent) || isMutated(parent);
}
