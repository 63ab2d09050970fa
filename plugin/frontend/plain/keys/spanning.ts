/** Recognises the loops that treat each entry of a field by itself, so that each thread can do its share. */
import { ts } from "ts-morph";
import { isAccess } from "../../desugar/nodes.ts";
import { callOf, isAssigned, unwrapped } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { accessedName } from "../pointsTo/evaluate.ts";
import { reachableFrom, type AbstractObject, type SideEffect } from "../pointsTo/heap.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { isCode } from "../serviceClass.ts";
import { isOnlyCompared } from "./clockReadings.ts";
import type { FieldSegments } from "./segments.ts";
import { areEqual } from "./symbolicValues.ts";
import type { FieldIteration, TermSearch } from "./terms.ts";
import { encloses, isDropped, takesAtMost, type Scope } from "./uses.ts";

export class Spanning {
  constructor(
    private readonly terms: TermSearch,
    private readonly segments: FieldSegments,
  ) {}

  /** Recognises a loop over a field, or a call of `forEach`. */
  iterationBy(node: ts.Node, scope: Scope): FieldIteration | undefined {
    const { terms } = this;
    if (ts.isForOfStatement(node)) return terms.iterationOf(node.expression, scope);
    if (ts.isForInStatement(node)) return terms.iterationOf(node.expression, scope, "key");
    if (!ts.isCallExpression(node)) return undefined;
    const [callee, [visit]] = [unwrapped(node.expression), node.arguments];
    if (!isAccess(callee) || accessedName(callee) !== "forEach") return undefined;
    // The callback of an array also gets the position, which a thread does not know.
    const most = terms.search.fieldOf(callee.expression, scope) === undefined ? 1 : 2;
    return takesAtMost(visit, most) ? terms.iterationOf(callee.expression, scope) : undefined;
  }

  /**
   * Tests for code that may run once on each thread, because it has no effect and the same result on all. The readings of
   * the clock differ, but one that is only compared merely moves the moment at which a thread sweeps.
   */
  isInert(node: ts.Node, scope: Scope): boolean {
    const { search } = this.terms;
    const { facts } = search;
    const isHarmless = (effect: SideEffect): boolean => {
      if (effect.kind === "clock") return isOnlyCompared(effect.node, node, search);
      if (effect.kind === "write") return !this.changesState(effect);
      return ["name", "capture", "throw", "test", "compare"].includes(effect.kind);
    };
    const returns = nodesIn(node, (inner) => !ts.isFunctionLike(inner)).some(ts.isReturnStatement);
    return (
      !returns &&
      search.usesIn(node, scope).every(({ kind }) => kind === "alias") &&
      facts.effectsOf(node).every(isHarmless)
    );
  }

  changesState({ kind, objects }: SideEffect): boolean {
    const { state } = this.terms.search.facts;
    return (
      kind === "assign" ||
      (kind === "write" && [...objects].some((object) => state.has(object) || object.kind === "foreign"))
    );
  }

  /**
   * Tests whether the rounds of a loop cannot affect each other: each uses only the key of its entry, none ends the loop,
   * and none changes a variable or an object from outside.
   *
   * @param outputs The variables to which the rounds only add.
   */
  areIndependent(
    loop: ts.Node,
    iteration: FieldIteration,
    scope: Scope,
    outputs: ReadonlySet<ts.Node> = new Set(),
  ): boolean {
    const { terms } = this;
    const { search } = terms;
    const own = [{ kind: "visited", loop: iteration.loop }] as const;
    const uses = search
      .usesIn(loop, scope)
      .filter((use) => (use.node !== iteration.loop || use.scope !== iteration.scope) && use.kind !== "alias");
    if (!uses.every((use) => use.kind === "key" && areEqual(terms.termsOf(use.key, use.scope), own))) return false;
    if (!uses.every(({ field = "" }) => this.segments.agree(field, iteration.field))) return false;
    // The entries that one call inserts on several threads would have no order.
    if (uses.some((use) => use.kind === "key" && use.stored !== undefined && use.field !== iteration.field))
      return false;
    const writes = uses
      .filter((use) => use.kind === "key")
      .filter((use) => use.writes && use.field === iteration.field);
    const isReinserted = writes.some(
      (deletion, index) =>
        deletion.stored === undefined &&
        writes.slice(index).some(({ stored, node }) => stored !== undefined && !excludes(deletion.node, node)),
    );
    return !isReinserted && this.keepsToItself(loop, scope, outputs);
  }

  /** Tests whether no round ends a loop, or changes a variable or an object from outside. */
  keepsToItself(loop: ts.Node, scope: Scope, outputs: ReadonlySet<ts.Node>): boolean {
    const { search } = this.terms;
    const { facts } = search;
    const direct = nodesIn(loop, (node) => !ts.isFunctionLike(node));
    const leaves = (node: ts.Node): boolean => {
      if (ts.isBreakOrContinueStatement(node) && node.label !== undefined) return true;
      const isTarget = (outer: ts.Node): boolean =>
        ts.isIterationStatement(outer, false) || ts.isSwitchStatement(outer);
      return ts.isReturnStatement(node) || (ts.isBreakStatement(node) && ts.findAncestor(node, isTarget) === loop);
    };
    if (direct.some(leaves) || direct.some(ts.isAwaitExpression)) return false;
    const written = new Set(facts.effects("write", "call").flatMap(({ objects }) => [...objects]));
    // The functions that a round gets from outside, such as a predicate, must keep to themselves too.
    const run = new Set([loop]);
    const isFixed = (object: AbstractObject): boolean => {
      if (object.kind === "function" && object.scope !== undefined && isCode(object.node)) run.add(object.node);
      else if (object.kind === "function") return false;
      return !written.has(object);
    };
    for (const code of run)
      for (const name of nodesIn(code).filter(ts.isIdentifier)) {
        const declaration = search.declarationOf(name);
        if (declaration === undefined || encloses(code, declaration) || ts.isSourceFile(ownerOf(declaration))) continue;
        if (code === loop && outputs.has(declaration)) continue;
        if ((search.fieldOf(name, scope) ?? search.holderOf(name, scope)) !== undefined) continue;
        if (isAssigned(name) || ![...reachableFrom(facts.valuesOf(name))].every(isFixed)) return false;
      }
    return true;
  }

  /** Recognises a chain of steps that map each element to some elements, without knowing its position. */
  pipelineOf(written: ts.Expression, scope: Scope): FieldIteration | undefined {
    const node = unwrapped(written);

    if (ts.isArrayLiteralExpression(node)) {
      const [only, other] = node.elements;
      return only && other === undefined && ts.isSpreadElement(only)
        ? this.pipelineOf(only.expression, scope)
        : undefined;
    }
    const callee = ts.isCallExpression(node) ? unwrapped(node.expression) : undefined;
    if (callee === undefined || !isAccess(callee) || !ts.isCallExpression(node))
      return this.terms.iterationOf(node, scope);
    const [name = "", [first, second]] = [accessedName(callee), node.arguments];
    if (this.terms.search.facts.libraryNameOf(callee) === "Array.from")
      return first && (second === undefined || takesAtMost(second, 1)) ? this.pipelineOf(first, scope) : undefined;
    if (name === "toArray") return this.pipelineOf(callee.expression, scope);
    if (/^(?:map|filter|flatMap)$/.test(name))
      return takesAtMost(first, 1) ? this.pipelineOf(callee.expression, scope) : undefined;
    return this.terms.iterationOf(node, scope);
  }
}

/** Tests whether a later node of a round cannot run after an earlier one, which is in a branch of its own. */
function excludes(earlier: ts.Node, later: ts.Node): boolean {
  const branch = ts.findAncestor(
    earlier,
    (node) => !ts.isSourceFile(node) && ts.isIfStatement(node.parent) && node.parent.thenStatement === node,
  );
  if (branch === undefined || !ts.isIfStatement(branch.parent) || encloses(branch, later)) return false;
  const last = ts.isBlock(branch) ? branch.statements.at(-1) : undefined;
  return encloses(branch.parent, later) || (last !== undefined && ts.isContinueStatement(last));
}

/** Tests for `list` in `list.push(…)`, where nothing reads the new length. */
export function isAppending({ parent }: ts.Node, checker: ts.TypeChecker): boolean {
  const call = isAccess(parent) && accessedName(parent) === "push" ? callOf(parent) : undefined;
  return call !== undefined && isDropped(call, checker);
}
