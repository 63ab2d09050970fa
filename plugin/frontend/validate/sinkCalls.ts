/**
 * Tells a call of a sink from a call of the driver that has the same type. `Sink<T>` proves nothing, because it admits
 * a bare `T`.
 */
import { Node, ts, type CallExpression, type NewExpression } from "ts-morph";
import { overlap } from "../../model/span.ts";
import { symbolOf } from "../syntax/declarationOf.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import type { Check } from "./check.ts";

/** Tests whether the syntax or the analysis proves that a call reaches a package only through a sink. */
export function reachesOnlySinks(call: CallExpression | NewExpression, check: Check): boolean {
  return isWrapped(call, []) || isFollowed(call, check);
}

/** Opaque code may run any call unseen, and an argument that the analysis takes to be omitted may be a real driver. */
function isFollowed(call: Node, { roles, analysis, open }: Check): boolean {
  const isComplete = roles
    .filter(({ role }) => !role.external)
    .map(({ role }) => analysis.role(role.node))
    .every(
      (analysed) =>
        analysed !== undefined &&
        analysed.omitted === undefined &&
        [analysed, ...analysed.handlers.values()].every(({ opaque }) => opaque.length === 0),
    );
  // Initialisation may call unknown code without making a role opaque.
  const span = spanOf(call, open.root);
  const owner = call.getFirstAncestor(({ compilerNode }) => ts.isFunctionLike(compilerNode));
  const hasRun = analysis.executed.some(({ file, end }) => file === span.file && end === owner?.getEnd());
  return isComplete && hasRun && !analysis.unanalysedCalls.some((unanalysed) => overlap(unanalysed, span));
}

/** Follows only constants, because code such as `Object.assign(this, options)` may replace any property. */
function isWrapped(value: Node | undefined, seen: readonly Node[]): boolean {
  if (value === undefined || seen.includes(value)) return false;
  if (rivenCall(value) === "sink") return true;
  if (Node.isIdentifier(value)) {
    const variable = symbolOf(value)?.getValueDeclaration();
    const isConstant =
      Node.isVariableDeclaration(variable) && (variable.getParent().getFlags() & ts.NodeFlags.Const) !== 0;
    return isConstant && isWrapped(variable.getInitializer(), [...seen, value]);
  }
  return (
    (Node.isCallExpression(value) || Node.isPropertyAccessExpression(value)) && isWrapped(value.getExpression(), seen)
  );
}
