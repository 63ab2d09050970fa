/** Lists the objects that a later call may see once a method has returned or sent a value: the state, without what the method took out. */
import { ts } from "ts-morph";
import { isAccess, isAssignment } from "../desugar/nodes.ts";
import { isWrapper, unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import type { ServiceFacts } from "./facts.ts";
import { areEqual } from "./keys/symbolicValues.ts";
import { TermSearch } from "./keys/terms.ts";
import { encloses, isDropped, UseSearch } from "./keys/uses.ts";
import { accessedName } from "./pointsTo/evaluate.ts";
import { isBeforeCalls, PROTOTYPE, reachableFrom, type AbstractObject, type Values } from "./pointsTo/heap.ts";
import type { FunctionCode } from "./serviceClass.ts";

/** Code that takes out of some objects whatever the method has read from them. */
interface Removal {
  readonly node: ts.Node;
  readonly holders: Values;
  /** Undefined for the elements. */
  readonly property?: string | undefined;
  /** The value that takes its place. */
  readonly replacement?: ts.Expression | undefined;
}

const TAKING = /^(?:pop|shift|splice)$/;
/** These members of a collection yield no element. */
const WITHOUT_ELEMENT = /^(?:length|size|has|delete|includes|indexOf|findIndex|some|every|push|add|set|sort)$/;

export function retainedAt(facts: ServiceFacts, code: FunctionCode, returned: ts.Node): ReadonlySet<AbstractObject> {
  const search = new UseSearch(facts);
  const nodes = facts.codeRunBy(code).flatMap((run) => nodesIn(run));
  const removals = certainlyRun(search, code, returned)
    .flatMap((node) => removalBy(search, node, nodes) ?? [])
    .filter((removal) => usesOneEntry(search, code, removal));
  const roots = [...facts.state].filter(({ phase }) => isBeforeCalls(phase));
  const kept = new Set(removals.length === 0 ? facts.state : [...roots, ...storedBy(facts, code, removals)]);
  for (const object of kept) {
    const own = removals.filter(({ holders }) => holders.includes(object));
    for (const [name, { values }] of object.cells)
      if (name !== PROTOTYPE && !own.some(({ property = name }) => property === name))
        for (const value of values) kept.add(value);
    if (object.kind === "function" && object.phase === "call")
      for (const value of capturedBy(search, object.node)) kept.add(value);
  }
  return lastingAmong(facts, facts.valuesOf(returned), kept);
}

/**
 * Tests that a method uses the keyed fields among some objects under one key. It may have several keys, and two helper
 * objects of one class share an abstract object, so the entry that it removes need not be the one that it has read.
 */
function usesOneEntry(search: UseSearch, code: FunctionCode, { node: removing, holders }: Removal): boolean {
  const { keyed, service, parameters } = search.facts;
  const fields = [...keyed].filter(([, { value }]) => holders.some(({ node }) => node === value)).map(([path]) => path);
  if (fields.length === 0) return true;
  const [method = ""] = service.methods.entries().find(([, own]) => own === code) ?? [];
  const scope = search.createScope(code, undefined, undefined, search.facts.holders.get(""));
  const terms = new TermSearch(search, () => true);
  terms.roots.set(scope, parameters.ofMethods.get(method) ?? []);
  const uses = search.usesIn(code, scope).filter(({ field = "" }) => fields.includes(field));
  if (new Set(uses.map(({ field }) => field)).size > 1) return false;
  if (uses.some(({ kind, node }) => kind === "clear" && encloses(removing, node))) return true;
  const keys = uses.flatMap((use) => (use.kind === "key" ? [terms.termsOf(use.key, use.scope)] : []));
  return !uses.some(({ kind }) => kind === "entries") && keys.every((key) => areEqual(key, keys[0] ?? []));
}

/** Lists the objects in some values that are state. A constant of a module counts, because all calls see it. */
export function lastingAmong(facts: ServiceFacts, values: Values, state = facts.state): ReadonlySet<AbstractObject> {
  return new Set([...reachableFrom(values)].filter((object) => state.has(object) || isBeforeCalls(object.phase)));
}

function capturedBy(search: UseSearch, closure: ts.Node): Values {
  return nodesIn(closure)
    .filter((node) => !encloses(closure, search.declarationOf(node) ?? node))
    .flatMap((node) => search.facts.valuesOf(node));
}

/** Lists what a method may put into the state, and so may put back. */
function storedBy(facts: ServiceFacts, code: FunctionCode, removals: readonly Removal[]): Values {
  const valuesOf = (node: ts.Expression): Values => {
    const values = facts.valuesOf(ts.isSpreadElement(node) ? node.expression : node);
    // The new replacement shares its site with the object that it replaces, but not its identity.
    const isNew = removals.some(({ replacement }) => replacement === node);
    const inner = (part: ts.Node): Values => facts.valuesOf(part).filter((value) => !encloses(node, value.node));
    return isNew ? nodesIn(node).flatMap(inner) : values;
  };
  const operandsOf = (node: ts.Node): readonly ts.Expression[] => {
    if (ts.isCallExpression(node)) return isRemoving(node) ? [] : node.arguments;
    return isAssignment(node.parent) ? [node.parent.right] : [];
  };
  return facts
    .effectsOf(code)
    .filter(({ kind, objects }) => kind === "write" && [...objects].some((object) => facts.state.has(object)))
    .flatMap(({ node }) => operandsOf(node).flatMap(valuesOf));
}

function isRemoving(call: ts.CallExpression): boolean {
  const callee = unwrapped(call.expression);
  return isAccess(callee) && accessedName(callee) === "delete";
}

/** Lists the nodes that run on each path to a returned expression, with those of the helpers. */
function certainlyRun(search: UseSearch, code: FunctionCode, returned: ts.Node): readonly ts.Node[] {
  const { checker } = search.facts.service.open;
  const found = new Set<ts.Node>();
  const result = reachableFrom(search.facts.valuesOf(returned));
  const leadsToResult = (name: ts.Node): boolean =>
    search.declarationOf(name)?.parent !== code && !reachableFrom(search.facts.valuesOf(name)).isDisjointFrom(result);
  /** Without the object that `if (entry)` tests for, there is nothing to take. */
  const isPresenceTest = (test: ts.Expression): boolean =>
    ts.isBinaryExpression(test) && test.operatorToken.kind === ts.SyntaxKind.ExclamationEqualsEqualsToken
      ? (checker.getTypeAtLocation(test.right).flags & ts.TypeFlags.Undefined) !== 0 && isPresenceTest(test.left)
      : ts.isIdentifier(test) && !isScalar(checker.getTypeAtLocation(test)) && leadsToResult(test);
  const visit = (node: ts.Node): void => {
    if (found.has(node) || ts.isFunctionLike(node) || ts.isIterationStatement(node, false)) return;
    found.add(node);
    if (ts.isIfStatement(node)) return isPresenceTest(node.expression) ? visit(node.thenStatement) : undefined;
    if (ts.isConditionalExpression(node) || ts.isSwitchStatement(node)) return;
    if (ts.isTryStatement(node) && node.catchClause !== undefined) return;
    if (ts.isBinaryExpression(node) && node.operatorToken.kind !== ts.SyntaxKind.EqualsToken) return visit(node.left);
    const body = ts.isCallExpression(node) ? search.calleeOf(node)?.body : undefined;
    ts.forEachChild(node, visit);
    if (body === undefined) return;
    for (const statement of ts.isBlock(body) ? body.statements : [body]) {
      visit(statement);
      const isGuard = ts.isIfStatement(statement) && isAbsenceTest(statement.expression);
      if (!isGuard && nodesIn(statement, (inner) => !ts.isFunctionLike(inner)).some(ts.isReturnStatement)) break;
    }
  };
  const isAbsenceTest = (test: ts.Expression): boolean =>
    ts.isPrefixUnaryExpression(test) &&
    test.operator === ts.SyntaxKind.ExclamationToken &&
    isPresenceTest(test.operand);
  visit(returned);
  for (let node = returned; node !== code; node = node.parent)
    if (ts.isBlock(node.parent)) node.parent.statements.filter(({ end }) => end <= node.pos).forEach(visit);
  return [...found];
}

/** @param all The nodes that the method may run. */
function removalBy(search: UseSearch, node: ts.Node, all: readonly ts.Node[]): Removal | undefined {
  const { facts } = search;
  const { checker } = facts.service.open;
  const isStore = isAssignment(node) && node.operatorToken.kind === ts.SyntaxKind.EqualsToken;
  const operand = ts.isCallExpression(node) || ts.isDeleteExpression(node) ? node.expression : undefined;
  const target = isStore ? node.left : operand;
  if (target === undefined || !isAccess(target)) return undefined;
  const [holders, name] = [facts.valuesOf(target.expression), accessedName(target)];
  const isKeyed = holders.every((holder) => [...facts.keyed.values()].some(({ value }) => value === holder.node));
  const others = (): readonly ts.Node[] =>
    all.filter((other) => other !== target.expression && facts.valuesOf(other).some((held) => holders.includes(held)));
  /** A later read would yield the replacement. */
  const replacing = (replacement: ts.Expression | undefined, property?: string): Removal | undefined => {
    const code = ts.findAncestor(node, ts.isFunctionLike) ?? node;
    const mayRead = ({ parent }: ts.Node): boolean =>
      property === undefined || (isAccess(parent) && (accessedName(parent) ?? property) === property);
    const isHarmless = (other: ts.Node): boolean => (encloses(code, other) && other.end <= node.end) || !mayRead(other);
    return isDropped(node, checker) && others().every(isHarmless)
      ? { node, holders, property, replacement }
      : undefined;
  };
  if (holders.length === 0) return undefined;
  if (isStore) {
    const isEmptying = name === "length" && ts.isNumericLiteral(node.right) && Number(node.right.text) === 0;
    if (isEmptying) return { node, holders };
    return isKeyed || name !== undefined ? replacing(node.right, isKeyed ? undefined : name) : undefined;
  }
  if (!ts.isCallExpression(node)) return isKeyed ? { node, holders } : undefined;
  if (holders.some(({ kind }) => kind === "object")) return undefined;
  if (name === "clear" || (isKeyed && name === "delete")) return { node, holders };
  if (isKeyed) return name === "set" ? replacing(node.arguments[1]) : undefined;
  const key = name === "delete" && node.arguments[0] ? search.declarationOf(node.arguments[0]) : undefined;
  if (key === undefined && !TAKING.test(name ?? "")) return undefined;
  /** Tests for a use of the collection that yields no element which stays in it. */
  const yieldsOnlyTaken = ({ parent }: ts.Node): boolean => {
    if (isWrapper(parent) || ts.isVariableDeclaration(parent)) return !isDestructuring(parent);
    if (!isAccess(parent)) return !ts.isSpreadElement(parent) && !ts.isForOfStatement(parent) && !isLibraryCall(parent);
    const [first] = ts.isCallExpression(parent.parent) ? parent.parent.arguments : [];
    if (accessedName(parent) === "get")
      return key !== undefined && first !== undefined && search.declarationOf(first) === key;
    return WITHOUT_ELEMENT.test(accessedName(parent) ?? "");
  };
  const isLibraryCall = (call: ts.Node): boolean =>
    ts.isCallExpression(call)
      ? search.calleeOf(call) === undefined && !isDropped(call, checker)
      : ts.isNewExpression(call);
  return others().every(yieldsOnlyTaken) ? { node, holders } : undefined;
}

function isDestructuring(node: ts.Node): boolean {
  return ts.isVariableDeclaration(node) && !ts.isIdentifier(node.name);
}
