/**
 * Tells the argument of the running call from those that earlier calls have stored, for which the points-to analysis has the
 * same object. This write cannot reach the current `item`:
 *
 *     const line = cart.find(({ sku }) => sku === item.sku);
 *     if (line) line.count += item.count; else cart.push(item);
 *
 * Argument. The current one is reached either from the parameter, or through an object in which this call has stored it
 * before. The search goes backwards from the write along both ways, and in doubt follows every operand.
 */
import { ts } from "ts-morph";
import { isAccess, isAssignment } from "../desugar/nodes.ts";
import { unwrapped } from "../syntax/references.ts";
import { childrenOf, functionAround, nodesIn, returnedBy } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import type { ServiceFacts } from "./facts.ts";
import { encloses, parametersOf } from "./keys/uses.ts";
import { reachableFrom, type AbstractObject, type SideEffect } from "./pointsTo/heap.ts";
import { isCode, type FunctionCode } from "./serviceClass.ts";

export class CurrentArgument {
  readonly #facts: ServiceFacts;
  readonly #argument: AbstractObject;
  /** The code that may run during the call. A timer's runs after it, as a later call does. */
  readonly #nodes: ReadonlySet<ts.Node>;
  readonly #writes: readonly SideEffect[];
  /** The nodes from which no search has led to the parameter. */
  #cleared = new Set<ts.Node>();

  constructor(facts: ServiceFacts, method: FunctionCode, argument: AbstractObject) {
    const nodes = new Set([method as ts.Node]);
    for (const node of nodes) {
      for (const child of childrenOf(node)) if (!isCode(child)) nodes.add(child);
      if (!isTimer(facts, node)) for (const code of facts.pointsTo.heap.callees.get(node) ?? []) nodes.add(code);
    }
    this.#facts = facts;
    this.#argument = argument;
    this.#nodes = nodes;
    this.#writes = facts.effects("write", "call").filter(({ node }) => nodes.has(node));
  }

  mayBeChangedBy(write: SideEffect): boolean {
    if (write.phase !== "call" || !this.#facts.state.has(this.#argument)) return true;
    if (!this.#nodes.has(write.node)) return false;
    const found = new Set(this.#targetsOf(write.node));
    for (const node of found) {
      if (node === this.#argument.node) return true;
      if (!this.#cleared.has(node)) for (const source of this.#sourcesOf(node)) found.add(source);
    }
    this.#cleared = this.#cleared.union(found);
    return false;
  }

  #targetsOf(write: ts.Node): readonly ts.Node[] {
    if (isAccess(write)) return [write.expression];
    const isTarget = (node: ts.Node): boolean => this.#facts.valuesOf(node).includes(this.#argument);
    const operands = operandsOf(write).filter(isTarget);
    // A library function, such as `Object.assign`, changes its first argument.
    const isOfLibrary = ts.isCallExpression(write) && this.#facts.libraryNameOf(write.expression) !== undefined;
    const receiver = receiverOf(write).filter(isTarget);
    if (isOfLibrary || receiver.length > 0) return isOfLibrary ? operands.slice(0, 1) : receiver;
    return operands.length > 0 ? operands : [write];
  }

  /** Lists the nodes from which a node may get the argument, or an object that holds it. */
  #sourcesOf(node: ts.Node): readonly ts.Node[] {
    const facts = this.#facts;
    if (isCode(node)) return [...returnedBy(node), ...nodesIn(node).filter(ts.isYieldExpression).flatMap(childrenOf)];
    if (ts.isParameter(node) || ts.isVariableDeclaration(node) || ts.isBindingElement(node)) return this.#boundTo(node);
    if (!ts.isExpression(node) || ts.isSpreadElement(node)) return childrenOf(node);
    const values = facts.valuesOf(node);
    const isClosure = values.some(({ kind }) => kind === "function");
    if (!isClosure && !reachableFrom(values).has(this.#argument)) return [];
    if (isScalar(facts.service.open.checker.getTypeAtLocation(node))) return [];
    const stored = this.#writes
      .filter(({ objects }) => values.some((value) => value !== this.#argument && objects.has(value)))
      .filter((store) => this.#mayPrecede(store.node, node))
      .flatMap(({ node: store }) =>
        isAssignment(store.parent) && isAccess(store) ? [store.parent.right] : operandsOf(store),
      );
    return [...stored, ...this.#operandsOf(node)];
  }

  #operandsOf(node: ts.Expression): readonly ts.Node[] {
    const { heap, variables } = this.#facts.pointsTo;
    const callees = [...(heap.callees.get(node) ?? [])];
    if (ts.isIdentifier(node)) {
      const declaration = variables.meaningOf(node);
      return typeof declaration === "object" ? [declaration] : [];
    }
    if (node.kind === ts.SyntaxKind.ThisKeyword) {
      const member = ts.findAncestor(node, (outer) => ts.isClassElement(outer) || ts.isFunctionExpression(outer));
      // A constructor may have stored its arguments in `this`.
      const ownerOf = (call: ts.Node): readonly ts.Node[] =>
        member && ts.isMethodDeclaration(member) ? receiverOf(call) : [...receiverOf(call), ...operandsOf(call)];
      return this.#callersOf(member).flatMap(ownerOf);
    }
    if (isAccess(node)) return [node.expression, ...callees];
    if (ts.isNewExpression(node)) return operandsOf(node);
    if (!ts.isCallExpression(node)) return childrenOf(node);
    return callees.length > 0 && callees.every((code) => this.#calls(node, code))
      ? callees
      : [...callees, ...receiverOf(node), ...operandsOf(node)];
  }

  #boundTo(declaration: ts.ParameterDeclaration | ts.VariableDeclaration | ts.BindingElement): readonly ts.Node[] {
    const { parent, initializer } = declaration;
    const { variables } = this.#facts.pointsTo;
    const isNamed = (node: ts.Node): boolean => ts.isIdentifier(node) && variables.meaningOf(node) === declaration;
    const targetsOf = (left: ts.Node): readonly ts.Node[] => nodesIn(left, (inner) => !isAccess(inner));
    const assigned = [...this.#nodes].filter(isAssignment).filter(({ left }) => targetsOf(left).some(isNamed));
    const own = [...(initializer ? [initializer] : []), ...assigned.map(({ right }) => right)];
    if (ts.isBindingElement(declaration)) return [...own, parent.parent];
    if (ts.isForOfStatement(parent.parent)) return [...own, parent.parent.expression];
    if (!ts.isParameter(declaration) || !isCode(parent)) return own;
    const given = this.#callersOf(parent).flatMap((call): readonly ts.Node[] => {
      const operands = operandsOf(call);
      if (!this.#calls(call, parent)) return [...receiverOf(call), ...operands];
      const index = parametersOf(parent).indexOf(declaration);
      const isPositional = declaration.dotDotDotToken === undefined && !operands.some(ts.isSpreadElement);
      return isPositional ? operands.slice(index, index + 1) : operands;
    });
    return [...own, ...given];
  }

  /** Tests for a direct call, unlike that of a callback. */
  #calls(call: ts.Node, code: ts.Node): boolean {
    const { checker } = this.#facts.service.open;
    return (
      (ts.isCallExpression(call) || ts.isNewExpression(call)) &&
      checker.getResolvedSignature(call)?.declaration === code
    );
  }

  #callersOf(code: ts.Node | undefined): readonly ts.Node[] {
    return this.#facts.callersOf(code).filter((call) => this.#nodes.has(call));
  }

  /** Lists a node, and the calls that may be on the stack while it runs. */
  #stackOf(node: ts.Node): readonly ts.Node[] {
    const sites = new Set([node]);
    for (const site of sites) for (const caller of this.#callersOf(functionAround(site))) sites.add(caller);
    return [...sites];
  }

  #mayPrecede(store: ts.Node, load: ts.Node): boolean {
    const [stores, loads] = [this.#stackOf(store), this.#stackOf(load)];
    const { callees } = this.#facts.pointsTo.heap;
    return stores.some((first) =>
      loads.some((second) => {
        if (functionAround(first) !== functionAround(second)) return false;
        // A callback may run many times, and a continuation after the statements that follow it.
        const isCallback = [...(callees.get(first) ?? [])].some((code) => !this.#calls(first, code));
        const isRepeated = first === second && isCallback;
        return isRepeated || this.#mayRunLater(second) || mayRunBefore(first, second);
      }),
    );
  }

  /** Tests for a call whose code may run after it has returned. */
  #mayRunLater(call: ts.Node): boolean {
    if (!this.#facts.pointsTo.heap.callees.has(call) || ts.isAwaitExpression(call.parent)) return false;
    return (
      defers(this.#facts, call) ||
      this.#facts.service.open.checker.getTypeAtLocation(call).getProperty("then") !== undefined
    );
  }
}

export function defers(facts: ServiceFacts, node: ts.Node): boolean {
  return facts.pointsTo.heap.effects.get(node)?.some(({ kind }) => kind === "defer") === true;
}

function isTimer(facts: ServiceFacts, node: ts.Node): boolean {
  return ts.isCallExpression(node) && /^set(?:Timeout|Interval)$/.test(facts.libraryNameOf(node.expression) ?? "");
}

export function operandsOf(call: ts.Node): readonly ts.Expression[] {
  return ts.isCallExpression(call) || ts.isNewExpression(call) ? (call.arguments ?? []) : [];
}

function receiverOf(call: ts.Node): readonly ts.Node[] {
  const callee = ts.isCallExpression(call) ? unwrapped(call.expression) : call;
  return isAccess(callee) ? [callee.expression] : [];
}

/** Compares two places in one function. */
function mayRunBefore(first: ts.Node, second: ts.Node): boolean {
  const code = functionAround(first);
  const hasFinally = ts.findAncestor(second, (outer) => outer === code || ts.isTryStatement(outer)) !== code;
  let common = first;
  for (; !encloses(common, second); common = common.parent) {
    const last = ts.isBlock(common) || ts.isCaseClause(common) ? common.statements.at(-1) : common;
    const returns = last !== undefined && ts.isReturnStatement(last) && !mayJump(common);
    if (returns && !hasFinally) return false;
  }
  if (ts.findAncestor(common, (outer) => outer === code || ts.isIterationStatement(outer, false)) !== code) return true;
  const isInTest = (test: ts.Node): boolean => encloses(test, first);
  if (ts.isIfStatement(common)) return isInTest(common.expression);
  if (ts.isConditionalExpression(common)) return isInTest(common.condition);
  const clause = ts.isCaseBlock(common) ? common.clauses.find(isInTest)?.statements.at(-1) : undefined;
  const leavesSwitch = clause !== undefined && ts.isBreakStatement(clause);
  return first !== second && first.end <= second.end && !leavesSwitch;
}

function mayJump(block: ts.Node): boolean {
  return nodesIn(block).some(ts.isBreakOrContinueStatement);
}
