/**
 * Follows `lastIndex`, which is the state of a global or a sticky pattern.
 *
 *     text.replace(WORD, "");                   // keeps none: it starts at 0, and ends there
 *     WORD.lastIndex = 0; WORD.test(text);      // keeps none that another call could see
 *     WORD.test(text);                          // a write: it starts where the last call has ended
 *
 * A pattern that exists before the calls may be moved, if each use that depends on its position follows a reset. No other
 * call runs in between, so the position is then a function of this call alone.
 */
import { ts } from "ts-morph";
import { isAccess, isAssignment } from "../../desugar/nodes.ts";
import { isAssigned, unwrapped } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { isScalar } from "../../types/typeKinds.ts";
import {
  HIDDEN,
  isBeforeCalls,
  isReceived,
  union,
  type AbstractCall,
  type AbstractObject,
  type Values,
} from "./heap.ts";
import type { Operations } from "./operations.ts";

/** The names of patterns. `match` and `replace` rewind a global one, even if it is sticky too. */
const UNMOVING = "RegExp";
const GLOBAL = "global RegExp";
const STICKY = "sticky RegExp";
/** The cell that is filled if some code may leave a pattern at another position than 0. */
const MOVED = `${HIDDEN}moved`;

export function allocatePattern(heap: Operations, node: ts.Node, flags: string): AbstractObject {
  const ofOthers = flags.includes("y") ? STICKY : UNMOVING;
  return heap.allocate("data", node, { name: flags.includes("g") ? GLOBAL : ofOthers });
}

export function isMovingPattern({ name }: AbstractObject): boolean {
  return name === GLOBAL || name === STICKY;
}

/** A copy may be a pattern with any flags. */
function maySlide(object: AbstractObject): boolean {
  return object.name === STICKY || object.name === "structuredClone" || isReceived(object);
}

/** The model of `RegExp`. Without flags it takes those of its argument, and without `new` it may return that. */
export function constructPattern(heap: Operations, { node, operands, spread }: AbstractCall): Values {
  const { checker } = heap;
  const [source, flags] = ts.isCallOrNewExpression(node) ? (node.arguments ?? []) : [];
  const given = source && isScalar(checker.getTypeAtLocation(source)) ? [] : union(operands[0] ?? [], spread ?? []);
  const ofType = (type: ts.Type | undefined): readonly string[] => {
    if (type === undefined || type.flags & ts.TypeFlags.Undefined)
      return given.length === 0 ? [""] : given.map(flagsOf);
    if (type.isUnion()) return type.types.flatMap(ofType);
    return [type.isStringLiteral() ? type.value : ANY_FLAGS];
  };
  const isWrittenOut = spread === undefined && operands.length === (flags ? 2 : 1);
  const possible = isWrittenOut ? ofType(flags && checker.getTypeAtLocation(flags)) : [ANY_FLAGS];
  const patterns = possible.map((text) => allocatePattern(heap, node, text));
  return union(patterns, ts.isNewExpression(node) ? [] : given);
}

/** Every use of a sticky pattern may move it, so that stands for unknown flags. */
const ANY_FLAGS = "y";

function flagsOf({ name }: AbstractObject): string {
  if (name === UNMOVING) return "";
  return name === GLOBAL ? "g" : ANY_FLAGS;
}

/** Records a use that starts at the position of a pattern and changes it, as `exec` does. */
export function advance(heap: Operations, call: ts.Node, written: ts.Node | undefined, values: Values): void {
  const patterns = values.filter((value) => value.kind === "data" && value.name !== UNMOVING);
  for (const pattern of patterns) heap.store(pattern, MOVED, [pattern]);
  recordUnlessReset(heap, call, written, patterns);
}

/** Records what a method of strings does to its first argument. */
export function matchWith(heap: Operations, method: string, { node, operands, spread = [] }: AbstractCall): void {
  const written = ts.isCallExpression(node) ? node.arguments[0] : undefined;
  const values = union(operands[0] ?? [], spread);
  if (method === "matchAll") return readPosition(heap, node, written, values);
  const sliding = values.filter(maySlide);
  const isText = (): boolean => written !== undefined && isScalar(heap.checker.getTypeAtLocation(written));
  if (sliding.length > 0 && !isText()) advance(heap, node, written, sliding);
}

/** Records a use that only depends on the position. That matters if other code moves the pattern. */
export function readPosition(heap: Operations, use: ts.Node, written: ts.Node | undefined, values: Values): void {
  const moved = values.filter((value) => value.kind === "data" && heap.load(value, MOVED).length > 0);
  recordUnlessReset(heap, use, written, moved);
}

/** Notes an assignment to `lastIndex`, and returns the objects for which it is an ordinary write. */
export function setPosition(heap: Operations, target: ts.Node, objects: Values): Values {
  const isExempt = (object: AbstractObject): boolean =>
    isBeforeCalls(object.phase) && (object.name === UNMOVING || isMovingPattern(object));
  const { parent } = target;
  const isZero = isAssignment(parent) && ts.isNumericLiteral(parent.right) && parent.right.text === "0";
  if (!isZero) for (const pattern of objects.filter(isExempt)) heap.store(pattern, MOVED, [pattern]);
  return objects.filter((object) => !isExempt(object));
}

function recordUnlessReset(heap: Operations, use: ts.Node, written: ts.Node | undefined, patterns: Values): void {
  if (patterns.length === 0) return;
  // Of several patterns, a callee could put another one into a property after the reset.
  const isStable = written !== undefined && (patterns.length === 1 || !isAccess(unwrapped(written as ts.Expression)));
  const isReset = isStable && followsReset(heap.checker, unwrapped(written as ts.Expression));
  const changed = patterns.filter(({ phase }) => !isReset || !isBeforeCalls(phase));
  if (changed.length > 0) heap.record("write", use, changed, "lastIndex");
}

/** Tests whether an earlier statement of an enclosing block assigns `lastIndex`, and no other call can run since. */
function followsReset(checker: ts.TypeChecker, pattern: ts.Expression): boolean {
  const path = symbolsOf(checker, pattern);
  if (path === undefined) return false;
  const isReset = (statement: ts.Statement): boolean => {
    const assignment = ts.isExpressionStatement(statement) ? statement.expression : statement;
    if (!isAssignment(assignment) || assignment.operatorToken.kind !== ts.SyntaxKind.EqualsToken) return false;
    const { left } = assignment;
    const other = ts.isPropertyAccessExpression(left) && left.name.text === "lastIndex" && left.expression;
    const symbols = other && symbolsOf(checker, unwrapped(other));
    return symbols !== false && symbols?.length === path.length && symbols.every((part, i) => part === path[i]);
  };
  const interrupts = (node: ts.Node): boolean => {
    if (ts.isAwaitExpression(node) || ts.isYieldExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword)
      return true;
    const isName = ts.isIdentifier(node) || ts.isPropertyAccessExpression(node);
    return isName && isAssigned(node) && path.includes(checker.getSymbolAtLocation(node));
  };
  for (let node: ts.Node = pattern; !ts.isFunctionLike(node) && !ts.isClassLike(node); node = node.parent) {
    if (ts.isSourceFile(node)) return false;
    if (!ts.isBlock(node.parent) && !ts.isCaseOrDefaultClause(node.parent)) continue;
    const earlier = node.parent.statements.filter(({ pos }) => pos <= node.pos);
    const reset = earlier.slice(0, -1).findLastIndex(isReset);
    if (reset >= 0) return !earlier.slice(reset).some((statement) => nodesIn(statement).some(interrupts));
  }
  return false;
}

/** Lists the symbols of a path such as `this.rules.word`. */
function symbolsOf(checker: ts.TypeChecker, node: ts.Expression): readonly (ts.Symbol | undefined)[] | undefined {
  const symbol = checker.getSymbolAtLocation(node);
  if (symbol === undefined) return undefined;
  if (!ts.isPropertyAccessExpression(node)) return ts.isElementAccessExpression(node) ? undefined : [symbol];
  const owner = symbolsOf(checker, unwrapped(node.expression));
  return owner && [...owner, symbol];
}
