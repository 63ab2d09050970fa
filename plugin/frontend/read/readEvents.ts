/**
 * Decides whether a service has events, which go to the listeners of the application.
 *
 *     @Ask() close(id: string) { this.emit("closed", id); }                 // accepted
 *     @Ask() close(id: string) { if (!this.emit("closed", id)) retry(); }   // refused: no thread knows the listeners
 */
import { Node, ts, type ClassDeclaration } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { isNodeEmitter } from "../syntax/emitters.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { callOf, isWrapper } from "../syntax/references.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { membersOf } from "../types/typeKinds.ts";
import { requestedChange } from "./requestedChange.ts";
import { roleCode } from "./roleCode.ts";
import { SearchedCode } from "./searchedCode.ts";

export interface EmitterMisuse {
  readonly kind: "member" | "override" | "result";
  readonly name: Node;
}

/** Finds the class of a lineage that extends Node's `EventEmitter` itself. */
export function emitterSubclassOf(node: ClassDeclaration): ClassDeclaration | undefined {
  const { classes, foreignBase } = lineageOf(node);
  const name = Node.isExpressionWithTypeArguments(foreignBase) ? foreignBase.getExpression().getSymbol() : undefined;
  const symbol = name?.getAliasedSymbol() ?? name;
  const declaration = symbol?.getValueDeclaration()?.compilerNode;
  const isEmitter = declaration !== undefined && isNodeEmitter(declaration) && symbol?.getName() === "EventEmitter";
  return isEmitter ? classes.at(-1) : undefined;
}

/** A service that only computes ahead is one instance, so it may instead keep listeners of its own. */
export function hasEvents(open: OpenProject, role: DecoratedClass): boolean {
  if (!role.isService || emitterSubclassOf(role.node) === undefined) return false;
  if (requestedChange(open, role) === "rewrite") return true;
  // Code that receives `this` could listen under any type.
  const selves = lineageOf(role.node).classes.flatMap((owner) => owner.getDescendantsOfKind(ts.SyntaxKind.ThisKeyword));
  const isKept = selves.every((self) => Node.isPropertyAccessExpression(self.getParent()));
  return isKept && findEmitterMisuses(open, role).length === 0;
}

/** Lists the uses of a service's `EventEmitter` that would need the listeners on its thread. */
export function findEmitterMisuses(open: OpenProject, role: DecoratedClass): readonly EmitterMisuse[] {
  const code = new SearchedCode(open);
  const { classes, units } = roleCode(role, code);
  const [base] = classes.at(-1)?.getType().getBaseTypes() ?? [];
  const isInherited = (name: string): boolean => base?.getProperty(name) !== undefined;
  // The `emit` that the host defines on the instance would hide an override.
  const overrides = classes
    .flatMap((owner) => owner.getInstanceMembers())
    .filter((member) => isInherited(member.getName()) && !member.hasModifier(ts.SyntaxKind.DeclareKeyword))
    .map((member): EmitterMisuse => ({ kind: "override", name: member.getNameNode() }));
  const isInService = (node: Node): boolean => classes.some((own) => node.getAncestors().includes(own));
  const isOnService = (node: Node): boolean => {
    // The analysis cannot tell `super[name]` from `this[name]`, but only the latter finds the host's `emit`.
    if (Node.isElementAccessExpression(node)) return Node.isSuperExpression(node.getExpression()) && isInService(node);
    if (!Node.isPropertyAccessExpression(node) || !isInherited(node.getName())) return false;
    const owner = node.getExpression();
    if (Node.isSuperExpression(owner)) return isInService(owner);
    const declarations = owner.getType().getNonNullableType().getSymbol()?.getDeclarations() ?? [];
    return classes.some((own) => declarations.includes(own));
  };
  const uses = units
    .flatMap((unit) => code.find(unit, `uses the emitter of ${role.name}`, isOnService))
    .flatMap((access): readonly EmitterMisuse[] => {
      if (!Node.isPropertyAccessExpression(access)) return [{ kind: "member", name: access }];
      const isEmit = access.getName() === "emit" && !Node.isSuperExpression(access.getExpression());
      const call = isEmit ? callOf(access.compilerNode) : undefined;
      if (call !== undefined && isIgnored(call, open.checker)) return [];
      return [{ kind: call === undefined ? "member" : "result", name: access.getNameNode() }];
    });
  return [...overrides, ...uses];
}

/**
 * Tests whether no code sees the result of an `emit`. That includes the result of a callback that is declared `void`, as
 * in `setTimeout(() => this.emit("tick"))`, and the value of a promise that is itself ignored.
 */
export function isIgnored(node: ts.Node, checker: ts.TypeChecker): boolean {
  const { parent } = node;
  if (ts.isExpressionStatement(parent) || ts.isVoidExpression(parent)) return true;
  if (ts.isArrowFunction(parent)) {
    const { parent: call } = parent;
    if (ts.isCallExpression(call) && promiseMethodOf(call, checker) !== undefined) return isIgnored(call, checker);
    const expected = membersOf(checker.getContextualType(parent) ?? checker.getUnknownType());
    const signatures = expected.flatMap((type) => type.getCallSignatures());
    const isVoid = (signature: ts.Signature): boolean => (signature.getReturnType().flags & ts.TypeFlags.Void) !== 0;
    return signatures.length > 0 && signatures.every(isVoid);
  }
  const chained = ts.isPropertyAccessExpression(parent) ? callOf(parent) : undefined;
  // Unlike `then`, these show the value to no callback.
  if (chained && ["catch", "finally"].includes(promiseMethodOf(chained, checker) ?? ""))
    return isIgnored(chained, checker);
  const isBranch = ts.isConditionalExpression(parent) && parent.condition !== node;
  const isLast = ts.isBinaryExpression(parent) && parent.right === node && PASSING.has(parent.operatorToken.kind);
  const isWrapped = isWrapper(parent) || ts.isAwaitExpression(parent);
  const isPassedOn = isWrapped || isBranch || isLast;
  return isPassedOn && isIgnored(parent, checker);
}

function promiseMethodOf(call: ts.CallLikeExpression, checker: ts.TypeChecker): string | undefined {
  const method = checker.getResolvedSignature(call)?.declaration;
  if (method === undefined || !ts.isMethodSignature(method) || !isOfStandardLibrary(method)) return undefined;
  const owner = method.parent;
  return ts.isInterfaceDeclaration(owner) && owner.name.text === "Promise" ? method.name.getText() : undefined;
}

/** The operators that only pass on their right operand. */
const PASSING: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.AmpersandAmpersandToken,
  ts.SyntaxKind.BarBarToken,
  ts.SyntaxKind.QuestionQuestionToken,
  ts.SyntaxKind.CommaToken,
]);
