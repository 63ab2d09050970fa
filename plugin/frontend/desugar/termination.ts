/** Recognises loops that count to a bound, such as `for (let i = 0; i < text.length; i++)`. */
import { ts } from "ts-morph";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import type { Slot } from "../../core/ir/ir.ts";
import { unwrapped } from "../syntax/references.ts";
import type { Bindings } from "./bindings.ts";
import { isAccess, isAssignment, isUpdate, isVar } from "./nodes.ts";
import { contains } from "../syntax/contains.ts";

const Kind = ts.SyntaxKind;

/** Sums of such literals stay far below the magnitude at which adding one has no effect. */
const LARGEST_LITERAL = 2 ** 40;

export function terminates(bindings: Bindings, loop: ts.ForStatement): boolean {
  const { initializer, condition, incrementor } = loop;
  if (!initializer || !condition || !incrementor) return false;
  if (!ts.isVariableDeclarationList(initializer) || (initializer.flags & ts.NodeFlags.Let) === 0) return false;
  return initializer.declarations.some(({ name, initializer: start }) => {
    if (!ts.isIdentifier(name) || start === undefined || !isReachable(bindings, start, () => true)) return false;
    const counter = bindings.variable(name);
    const step = stepOf(bindings, incrementor, counter);
    if (step === undefined) return false;
    if ([initializer, condition, loop.statement].some((part) => assigns(bindings, part, counter))) return false;
    return boundsOf(bindings, condition, counter, step).some((bound) =>
      isReachable(bindings, bound, (list) => keepsLength(bindings, list, loop)),
    );
  });
}

function names(bindings: Bindings, node: ts.Node, slot: Slot): boolean {
  return ts.isIdentifier(node) && node.text === slot.name && bindings.variable(node) === slot;
}

function stepOf(bindings: Bindings, node: ts.Expression, counter: Slot): "<" | ">" | undefined {
  if (isUpdate(node) && names(bindings, node.operand, counter)) return node.operator === Kind.PlusPlusToken ? "<" : ">";
  if (!ts.isBinaryExpression(node) || !names(bindings, node.left, counter)) return undefined;
  if (!ts.isNumericLiteral(node.right) || Number(node.right.text) < 1) return undefined;
  if (node.operatorToken.kind === Kind.PlusEqualsToken) return "<";
  return node.operatorToken.kind === Kind.MinusEqualsToken ? ">" : undefined;
}

/** Lists the expressions that the counter approaches, and must not pass for the loop to continue. */
function boundsOf(bindings: Bindings, test: ts.Expression, counter: Slot, step: "<" | ">"): readonly ts.Expression[] {
  const node = unwrapped(test);
  if (!ts.isBinaryExpression(node)) return [];
  const operator = ts.tokenToString(node.operatorToken.kind) ?? "";
  if (operator === "&&") return [node.left, node.right].flatMap((part) => boundsOf(bindings, part, counter, step));
  if (!["<", "<=", ">", ">="].includes(operator)) return [];
  const [near, far] = operator.startsWith(step) ? [node.left, node.right] : [node.right, node.left];
  return names(bindings, near, counter) ? [far] : [];
}

/** Accepts sums and differences of literals and of the lengths of lists that satisfy `accepts`. */
function isReachable(bindings: Bindings, bound: ts.Expression, accepts: (list: ts.Identifier) => boolean): boolean {
  const node = unwrapped(bound);
  if (ts.isNumericLiteral(node)) return Number(node.text) <= LARGEST_LITERAL;
  if (ts.isBinaryExpression(node)) {
    const isSum = node.operatorToken.kind === Kind.PlusToken || node.operatorToken.kind === Kind.MinusToken;
    return isSum && isReachable(bindings, node.left, accepts) && isReachable(bindings, node.right, accepts);
  }
  if (!ts.isPropertyAccessExpression(node) || node.name.text !== "length") return false;
  const list = node.expression;
  return ts.isIdentifier(list) && lengthOf(bindings, list) !== undefined && accepts(list);
}

function lengthOf({ checker }: Bindings, list: ts.Identifier): "fixed" | "variable" | undefined {
  const type = checker.getTypeAtLocation(list);
  const name = type.getSymbol()?.name;
  if ((type.flags & ts.TypeFlags.StringLike) !== 0 || TYPED_ARRAYS.includes(name ?? "")) return "fixed";
  if (checker.isArrayType(type)) return name === "ReadonlyArray" ? "fixed" : "variable";
  return checker.isTupleType(type) ? "variable" : undefined;
}

function keepsLength(bindings: Bindings, list: ts.Identifier, loop: ts.ForStatement): boolean {
  const binding = bindings.ofName(list);
  if (binding.kind !== "slot" || assigns(bindings, loop, binding.slot)) return false;
  if (!contains(loop, mayChangeObjects)) return true;
  // A function that the loop calls could assign the variable.
  const scope = bindings.scopeOf(binding.slot);
  const isStable = !binding.slot.mutable || (scope !== undefined && !assigns(bindings, scope, binding.slot));
  return isStable && lengthOf(bindings, list) === "fixed";
}

function mayChangeObjects(node: ts.Node): boolean {
  if (ts.isCallExpression(node) || ts.isNewExpression(node) || ts.isTaggedTemplateExpression(node)) return true;
  const target = targetOf(node);
  return target !== undefined && contains(target, isAccess);
}

/** Returns what a node assigns, which may be a pattern. */
function targetOf(node: ts.Node): ts.Node | undefined {
  if (isUpdate(node)) return node.operand;
  if (ts.isForOfStatement(node) || ts.isForInStatement(node)) return node.initializer;
  if (ts.isVariableDeclaration(node)) return isVar(node.parent) ? node.name : undefined;
  return isAssignment(node) ? node.left : undefined;
}

function assigns(bindings: Bindings, within: ts.Node, slot: Slot): boolean {
  const isTarget = (node: ts.Node): boolean =>
    names(bindings, node, slot) || (!isAccess(node) && ts.forEachChild(node, isTarget) === true);
  return contains(within, (node) => {
    const target = targetOf(node);
    return target !== undefined && isTarget(target);
  });
}
