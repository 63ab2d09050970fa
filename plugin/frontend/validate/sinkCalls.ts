/** Tells a call of a sink from a call of the driver that has the same type. `Sink<T>` proves nothing, because it admits a bare `T`. */
import { Node, ts, type CallExpression, type NewExpression } from "ts-morph";
import { overlap } from "../../model/span.ts";
import { symbolOf } from "../syntax/declarationOf.ts";
import { isAssigned } from "../syntax/references.ts";
import { rivenName } from "../syntax/riven/rivenName.ts";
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
      (one) =>
        one !== undefined &&
        one.omitted === undefined &&
        [one, ...one.handlers.values()].every(({ opaque }) => opaque.length === 0),
    );
  // Initialisation may call unknown code without making a role opaque.
  const span = spanOf(call, open.root);
  const owner = call.getFirstAncestor(({ compilerNode }) => ts.isFunctionLike(compilerNode));
  const hasRun = analysis.executed.some(({ file, end }) => file === span.file && end === owner?.getEnd());
  return isComplete && hasRun && !analysis.unanalysedCalls.some((one) => overlap(one, span));
}

function isWrapped(value: Node, seen: readonly Node[]): boolean {
  if (Node.isCallExpression(value) && rivenName(value.getExpression()) === "sink") return true;
  const sources = seen.includes(value) ? [] : sourcesOf(value);
  return sources.length > 0 && sources.every((source) => isWrapped(source, [...seen, value]));
}

/** Lists the expressions that make a value a sink if they all are sinks. */
function sourcesOf(value: Node): readonly Node[] {
  if (Node.isIdentifier(value)) {
    const variable = symbolOf(value)?.getValueDeclaration();
    const isConstant =
      Node.isVariableDeclaration(variable) && (variable.getParent().getFlags() & ts.NodeFlags.Const) !== 0;
    return isConstant ? [variable.getInitializer() ?? []].flat() : [];
  }
  if (!Node.isCallExpression(value) && !Node.isPropertyAccessExpression(value)) return [];
  if (!Node.isThisExpression(value.getExpression())) return [value.getExpression()];
  const field = value.getSymbol()?.getValueDeclaration();
  // No subclass can declare such a field again, and only its own class can assign it.
  if (!Node.isPropertyDeclaration(field) || !field.hasModifier(ts.SyntaxKind.PrivateKeyword)) return [];
  const assigned = field
    .getParent()
    .getDescendantsOfKind(ts.SyntaxKind.PropertyAccessExpression)
    .filter((one) => one.getName() === field.getName() && isAssigned(one.compilerNode))
    .map((one) => one.getParentIfKind(ts.SyntaxKind.BinaryExpression)?.getRight() ?? field);
  return [field.getInitializer() ?? [], assigned].flat();
}
