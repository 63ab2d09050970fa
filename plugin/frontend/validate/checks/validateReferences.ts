import { Node, SyntaxKind, type ClassDeclaration, ts } from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { isSameSpan } from "../../../model/span.ts";
import { isBinding, rivenCall } from "../../syntax/riven/rivenName.ts";
import { isRef, refTargets } from "../../syntax/riven/rivenTypes.ts";
import { roleDeclaration } from "../../syntax/riven/roleDeclarations.ts";
import { spanOf, spanAfter } from "../../syntax/source/spanOf.ts";
import { EQUALITIES } from "../../types/identityComparison.ts";
import { checkEach, handlersOf, type Check, type LanguageCheck } from "../check.ts";

/** Methods that look for an element with `===` or SameValueZero. */
const SEARCHES: ReadonlySet<string> = new Set(["includes", "indexOf", "lastIndexOf"]);

/** Reports comparisons of `Ref`s (RVN125). Two `Ref`s to one node need not be the same object. */
export const validateReferences: LanguageCheck = (check) => {
  checkEach(check, "compares references", checkNode);
};

/**
 * Reports peers and senders that are no roles of the protocol (RVN191). Every `Ref` begins as one of those, whatever
 * type it gets later.
 */
export const validatePeers: LanguageCheck = ({ find, roles, report }) => {
  const known = new Set(roles.map(({ role }) => role.node.compilerNode));
  const check = (target: ClassDeclaration | undefined, location: Node): void => {
    if (target === undefined || known.has(target.compilerNode)) return;
    known.add(target.compilerNode); // one report for each class
    const message = "this class lies outside the protocol's folder, or lacks `@Role`";
    report("RVN191", `\`${String(target.getName())}\` is not a role of this protocol`, location, {
      related: [{ message, at: target.getNameNode() ?? target }],
    });
  };
  for (const call of find("names a peer", (node) => ["peer", "peers"].includes(rivenCall(node) ?? ""))) {
    const [thunk] = call.asKindOrThrow(SyntaxKind.CallExpression).getArguments();
    const named = thunk?.getType().getCallSignatures()[0]?.getReturnType().getSymbol();
    check(named?.getDeclarations().find(Node.isClassDeclaration), call);
  }
  for (const parameter of roles
    .flatMap(({ entries }) => entries)
    .flatMap(({ method }) => method.getParameters().slice(1))) {
    const senders = refTargets(parameter.getType()) ?? [];
    // RVN112 reports a sender without `@Role`.
    for (const sender of senders)
      if (roleDeclaration(sender) !== undefined) check(sender, parameter.getTypeNode() ?? parameter);
  }
};

/** Reports the calls of `self()` and its kin that a handler reaches (RVN189). The analysis gives up at each of them. */
export const validateBindings: LanguageCheck = (check) => {
  const reached = handlersOf(check, check.roles).flatMap(({ opaque }) => opaque);
  if (reached.length === 0) return;
  for (const call of check.find("calls a binding", isBinding)) {
    if (reached.some(({ span }) => isSameSpan(span, spanOf(call, check.open.root))))
      check.report("RVN189", `a handler cannot call \`${String(rivenCall(call))}()\``, call);
  }
};

function checkNode(node: Node, check: Check): void {
  const isReference = (value: Node): boolean => isRef(value.getType());
  if (Node.isBinaryExpression(node) && EQUALITIES.has(node.getOperatorToken().getKind())) {
    if ([node.getLeft(), node.getRight()].every(isReference))
      report(node, pairFixes(node.getLeft(), node.getRight(), check), check);
  } else if (Node.isSwitchStatement(node) && isReference(node.getExpression())) {
    report(node.getExpression(), [], check);
  } else if (Node.isCallExpression(node)) {
    const callee = node.getExpression();
    const [first, second] = node.getArguments();
    if (!Node.isPropertyAccessExpression(callee) || first === undefined) return;
    if (callee.getText() === "Object.is" && second !== undefined) {
      if ([first, second].every(isReference)) report(node, pairFixes(first, second, check), check);
    } else if (SEARCHES.has(callee.getName()) && isReference(first)) report(node, [], check);
  }
}

/** Offers to compare the ids of two `Ref`s. */
function pairFixes(left: Node, right: Node, check: Check): readonly Fix[] {
  const edits = [left, right].map((side) => {
    const access = side.getType().isNullable() ? "?.id" : ".id";
    return { span: spanAfter(side, check.open.root), newText: access };
  });
  // Any other expression would need parentheses.
  const isSimple = [left, right].every(({ compilerNode }) => ts.isLeftHandSideExpression(compilerNode));
  return isSimple ? [{ title: "Compare the ids", edits }] : [];
}

function report(node: Node, fixes: readonly Fix[], check: Check): void {
  check.report("RVN125", "cannot compare `Ref` values by identity", node, {
    label: "this compares object identity",
    help: "compare the `id` properties instead.",
    scenario: ["two `Ref`s to the same node can be different objects, and would then compare as unequal."],
    fixes,
  });
}
