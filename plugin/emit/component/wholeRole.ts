/**
 * A component has only a part of its role's members, in a class of its own, so TypeScript does not take it for the
 * role.
 */
import { ts } from "ts-morph";
import { isNonPublic } from "../../frontend/desugar/nodes.ts";
import { callOf } from "../../frontend/syntax/references.ts";
import type { SelectedCode } from "./selectCode.ts";

/**
 * Tests whether a type requires a member of the role that a component lacks, or a private one, of which it has only a
 * copy.
 */
export function requiresRole(type: ts.Type, selected: SelectedCode): boolean {
  if (type.isUnion()) return type.types.some((part) => requiresRole(part, selected));
  const members: ReadonlySet<ts.Node> = selected.members;
  const isUnavailable = (member: ts.Declaration): boolean =>
    selected.classes.some((owner) => owner === ts.findAncestor(member, ts.isClassLike)) &&
    (!members.has(member) || isNonPublic(member));
  return type
    .getProperties()
    .some(
      ({ flags, declarations = [] }) => (flags & ts.SymbolFlags.Optional) === 0 && declarations.some(isUnavailable),
    );
}

/**
 * Lists the types that an argument must have although its contextual type, which is inferred from it, does not show
 * them: the constraint of its parameter, and the receiver of a function that is called on it, or whose `call`, `apply`
 * or `bind` takes it. The role's own methods are omitted, because the component has its copies of them.
 */
export function boundsOf(
  argument: ts.Expression,
  { classes }: SelectedCode,
  checker: ts.TypeChecker,
): readonly ts.Type[] {
  return declarationsFor(argument, checker).flatMap((declaration) => {
    if (declaration === undefined || classes.some((owner) => owner === declaration.parent.parent)) return [];
    const type = checker.getTypeAtLocation(declaration);
    return checker.getBaseConstraintOfType(type) ?? type;
  });
}

function declarationsFor(argument: ts.Expression, checker: ts.TypeChecker): readonly (ts.Declaration | undefined)[] {
  const call = argument.parent;
  if (ts.isPropertyAccessExpression(call) || ts.isElementAccessExpression(call)) {
    const outer = callOf(call);
    return [outer && checker.getResolvedSignature(outer)?.thisParameter?.valueDeclaration];
  }
  if (!ts.isCallExpression(call) && !ts.isNewExpression(call)) return [];
  const position = call.arguments?.indexOf(argument) ?? -1;
  const parameter = checker.getResolvedSignature(call)?.parameters[position]?.valueDeclaration;
  const owner = ts.isPropertyAccessExpression(call.expression) ? call.expression.expression : undefined;
  const receivers = (owner ? checker.getTypeAtLocation(owner).getCallSignatures() : []).map(
    ({ thisParameter }) => thisParameter?.valueDeclaration,
  );
  return [parameter, ...receivers];
}
