/**
 * Decides whether each thread can run a method on its own share, and how their results combine.
 *
 *     let count = 0;
 *     for (const [id, due] of this.sessions) if (due < now) { this.sessions.delete(id); count++; }
 *     return count;   // the sum of the threads' counts
 *
 * The method is a sequence of loops with independent rounds, and of code that has the same result on all threads. A loop runs
 * over a field, over a list that is made from one, or over a list in the arguments, of which each thread takes its own keys.
 * A variable that a loop fills holds only one thread's *share*, so it may be used in no other way.
 */
import { ts } from "ts-morph";
import type { PlainRoute, SweepRoute } from "../../../../decorators/plainService.ts";
import { isAccess, isUnused, isUpdate } from "../../desugar/nodes.ts";
import { callOf, unwrapped } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import type { ServiceFacts } from "../facts.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import { isReceived, type SideEffect } from "../pointsTo/heap.ts";
import { initializerOf, type FunctionCode } from "../serviceClass.ts";
import { findThrow } from "./mayThrow.ts";
import type { KeyOwners, KeyUse } from "./ownership.ts";
import { isAppending, type Spanning } from "./spanning.ts";
import { areEqual, onlyValueOf, sourceOfTerm, termOf } from "./symbolicValues.ts";
import type { FieldIteration, TermSearch } from "./terms.ts";
import { encloses, takesAtMost, type Scope } from "./uses.ts";

type Result = NonNullable<SweepRoute["result"]> | "none" | "zero" | "empty";

/** A list with the loop that has filled it, and the number of that loop. */
interface Filling {
  /** Undefined for a loop over the arguments. */
  readonly iteration: FieldIteration | undefined;
  readonly step: number;
}

const OF_ARGUMENTS: Filling = { iteration: undefined, step: 0 };
const DEEPEST_HELPER = 8;

export class Sweep {
  /** An operation that may throw in one round, if nothing else is wrong. */
  thrower: ts.Node | undefined;
  /** Code that goes through an argument, and would do so once for each entry, if nothing else is wrong. */
  repeated: ts.Node | undefined;
  /** The fields of the loops, once for each. */
  readonly #looped: string[] = [];
  #readsClock = false;
  readonly #counters = new Set<ts.Node>();
  readonly #lists = new Map<ts.Node, Filling | undefined>();
  readonly #results = new Set<Result>();
  /** Counts the loops over fields and the calls of `clear`. */
  #steps = 0;
  /** The steps that send something, once for each loop. */
  readonly #sending: number[] = [];
  /** True if the method would not work if it ran once for each entry and step. */
  #needsOneRun = false;
  #split: SweepRoute["split"];
  /** The properties of a returned record that are counts. */
  #counted: readonly string[] | undefined;

  constructor(
    private readonly terms: TermSearch,
    private readonly spanning: Spanning,
    private readonly owners: KeyOwners,
  ) {}

  routeOf(code: FunctionCode, scope: Scope): SweepRoute | undefined {
    return this.#routeOf(code, scope, false);
  }

  /** No one takes the result of a timer, and each thread has its own moment. */
  routeOfTimer(code: FunctionCode, scope: Scope): SweepRoute | undefined {
    return this.#routeOf(code, scope, true);
  }

  /** Recognises a method that changes nothing, and lists something of each entry of one field at one moment. */
  routeOfListing(code: FunctionCode, scope: Scope): PlainRoute | undefined {
    const route = this.#routeOf(code, scope, false);
    const [field] = this.#looped;
    const isListing = route?.result === "list" && this.#steps === 1 && !this.#readsClock;
    return isListing && field !== undefined ? { kind: "concatenate", field } : undefined;
  }

  #routeOf(code: FunctionCode, scope: Scope, isTimer: boolean): SweepRoute | undefined {
    return this.#isSweep(code, scope, !isTimer, 0) ? this.#describe(isTimer) : undefined;
  }

  #describe(isTimer: boolean): SweepRoute | undefined {
    const results = [...this.#results];
    const [result, other] = results.filter((kind) => kind !== "none" && kind !== "zero" && kind !== "empty");
    const neutral = { sum: "zero", list: "empty", counts: undefined, same: undefined }[result ?? "same"];
    if (other !== undefined || (neutral !== undefined && results.some((kind) => kind !== result && kind !== neutral)))
      return undefined;
    if (this.#counted !== undefined && results.length > 1) return undefined;
    const sends = !isTimer && this.#sending.length > 0;
    const split = this.#split;
    const isOrdered = sends || result === "list";
    const isReplayed = split === undefined ? isOrdered : result === "list";
    const sendsTwice = new Set(this.#sending).size < this.#sending.length;
    if (isReplayed && (this.#needsOneRun || sendsTwice)) return undefined;
    if (!isReplayed) this.repeated = undefined;
    if (split !== undefined && (this.#steps > 0 || isTimer)) return undefined;
    const combined = result ?? (results.some((kind) => kind !== "none") ? "same" : undefined);
    return {
      kind: "each",
      ...(combined && { result: combined }),
      ...(this.#counted && { counted: this.#counted }),
      ...(isOrdered && { isOrdered }),
      ...(split && { split }),
    };
  }

  /** @param isReturned The result of this function is that of the call. */
  #isSweep(code: FunctionCode, scope: Scope, isReturned: boolean, depth: number): boolean {
    const { body, asteriskToken, parameters } = code;
    if (depth > DEEPEST_HELPER || asteriskToken !== undefined) return false;
    if (!parameters.every((parameter) => this.#isUniform(parameter, scope))) return false;
    const returns = (value: ts.Expression | undefined): boolean => {
      if (isReturned) return this.#isResult(value, scope, depth);
      if (value === undefined) return true;
      return this.#isCount(value, scope) || this.#isListed(value, scope) || isStatement(value);
    };
    const isStatement = (node: ts.Node | undefined): boolean => {
      if (node === undefined) return true;
      if (ts.isBlock(node)) return node.statements.every(isStatement);
      if (ts.isIfStatement(node))
        return (
          this.#isUniform(node.expression, scope) && isStatement(node.thenStatement) && isStatement(node.elseStatement)
        );
      if (ts.isReturnStatement(node)) return returns(node.expression);
      if (ts.isExpressionStatement(node) || ts.isVoidExpression(node)) return isStatement(node.expression);
      if (ts.isVariableStatement(node))
        return node.declarationList.declarations.every((variable) => this.#isDeclaration(variable, code, scope));
      return this.#isOperation(node, scope, depth);
    };
    return ts.isBlock(body) ? isStatement(body) : returns(body);
  }

  #isOperation(node: ts.Node, scope: Scope, depth: number): boolean {
    const { search } = this.terms;
    const iteration = this.spanning.iterationBy(node, scope);
    const source = sourceOfLoop(node);
    if (iteration !== undefined) return this.#areRounds(node, { iteration, step: ++this.#steps }, scope);
    const filling = source && this.#fillingOf(source, scope);
    if (filling !== undefined) {
      this.#needsOneRun ||= filling.step !== this.#steps;
      return this.#areRounds(node, filling, scope, source);
    }
    if (this.#isUniform(node, scope)) return true;
    if (source !== undefined && this.#isSplitLoop(node, source, scope)) return true;
    if (!ts.isCallExpression(node)) return false;
    const callee = unwrapped(node.expression);
    if (isAccess(callee) && accessedName(callee) === "clear" && search.fieldOf(callee.expression, scope) !== undefined)
      return ++this.#steps > 0;
    return this.#isHelper(node, scope, false, depth);
  }

  #isHelper(call: ts.CallExpression, scope: Scope, isReturned: boolean, depth: number): boolean {
    const [code, inner] = [this.terms.search.calleeOf(call, scope), scope.entered.get(call)];
    if (code === undefined || inner === undefined) return false;
    if (isReturned && ts.getCombinedModifierFlags(code) & ts.ModifierFlags.Async) return false;
    const { search } = this.terms;
    const isState = (node: ts.Expression): boolean =>
      (search.fieldOf(node, scope) ?? search.holderOf(node, scope)) !== undefined;
    const areUniform = call.arguments.every((argument) => isState(argument) || this.#isUniform(argument, scope));
    return areUniform && this.#isSweep(code, inner, isReturned, depth + 1);
  }

  #isDeclaration(variable: ts.VariableDeclaration, code: FunctionCode, scope: Scope): boolean {
    const value = initializerOf(variable);
    if (value === undefined || !ts.isIdentifier(variable.name)) return this.#isUniform(variable, scope);
    const mentions = nodesIn(code).filter((node) => node !== variable.name && this.#variableAt(node) === variable);
    const isConstant = (variable.parent.flags & ts.NodeFlags.Const) !== 0;
    const { checker } = this.terms.search.facts.service.open;
    if (isZero(value) && mentions.some((mention) => isCounting(mention, checker))) this.#counters.add(variable);
    else if (isConstant && isEmptyList(value) && mentions.some((mention) => isAppending(mention, checker)))
      this.#lists.set(variable, undefined);
    else if (this.#isUniform(variable, scope)) return true;
    else if (isConstant && this.#isCount(value, scope)) this.#counters.add(variable);
    else {
      // An iterator is lazy, and would see the effects of later loops.
      const isList = isConstant && checker.isArrayType(checker.getTypeAtLocation(value));
      const filling = isList ? this.#listOf(value, scope) : undefined;
      if (filling === undefined) return false;
      this.#lists.set(variable, filling);
    }
    return true;
  }

  #isResult(written: ts.Expression | undefined, scope: Scope, depth: number): boolean {
    const node = written && unwrapped(written);
    const is = (result: Result): boolean => this.#results.add(result).size > 0;
    if (node === undefined) return is("none");
    if (isZero(node) || isEmptyList(node)) return is(isZero(node) ? "zero" : "empty");
    if (ts.isObjectLiteralExpression(node) && this.#isRecordOfCounts(node, scope)) return is("counts");
    if (this.#isUniform(node, scope)) return is("same");
    if (this.#isCount(node, scope)) return is("sum");
    if (this.#isListed(node, scope)) return is("list");
    if (ts.isCallExpression(node) && this.terms.search.calleeOf(node, scope))
      return this.#isHelper(node, scope, true, depth);
    return this.#isOperation(node, scope, depth) && is("none");
  }

  /** Tests for a result such as `{ removed, left: this.sessions.size }`. Each `return` must count the same properties. */
  #isRecordOfCounts({ properties }: ts.ObjectLiteralExpression, scope: Scope): boolean {
    const counted: string[] = [];
    for (const property of properties) {
      const value = ts.isPropertyAssignment(property) ? property.initializer : property.name;
      const isData = ts.isPropertyAssignment(property) || ts.isShorthandPropertyAssignment(property);
      const name = isData ? nameOf(property.name) : undefined;
      if (name === undefined || value === undefined || !ts.isExpression(value)) return false;
      if (isZero(value) || this.#isCount(value, scope)) counted.push(name);
      else if (!this.#isUniform(value, scope)) return false;
    }
    if (counted.length === 0) return false;
    return (this.#counted ??= counted).join() === counted.join();
  }

  #variableAt(node: ts.Node): ts.Node | undefined {
    return this.terms.search.declarationOf(node);
  }

  #isListed(node: ts.Expression, scope: Scope): boolean {
    const { checker } = this.terms.search.facts.service.open;
    return checker.isArrayType(checker.getTypeAtLocation(node)) && this.#fillingOf(node, scope) !== undefined;
  }

  #fillingOf(node: ts.Expression, scope: Scope): Filling | undefined {
    const variable = this.#variableAt(unwrapped(node));
    return variable === undefined ? this.#listOf(node, scope) : this.#lists.get(variable);
  }

  /** Recognises an expression that lists something of each entry. */
  #listOf(node: ts.Expression, scope: Scope): Filling | undefined {
    const iteration = this.spanning.pipelineOf(node, scope);
    if (iteration === undefined) {
      const call = unwrapped(node);
      const source = sourceOfLoop(call, /^(?:map|filter)$/);
      return source && this.#isSplitLoop(call, source, scope) ? OF_ARGUMENTS : undefined;
    }
    const [filling, sent] = [{ iteration, step: ++this.#steps }, this.#sending.length];
    const areIndependent = this.#areRounds(node, filling, scope);
    // Each stage of a chain ends before the next begins.
    return areIndependent && this.#sending.length === sent ? filling : undefined;
  }

  /** Tests for a whole number that is the sum of its values on all threads. */
  #isCount(written: ts.Expression, scope: Scope): boolean {
    const node = unwrapped(written);
    if (ts.isBinaryExpression(node) && isSumOrDifference(node))
      return this.#isCount(node.left, scope) && this.#isCount(node.right, scope);
    if (!isAccess(node)) return this.#counters.has(this.#variableAt(node) ?? node);
    if (accessedName(node) === "length") return this.#fillingOf(node.expression, scope) !== undefined;
    const field = accessedName(node) === "size" ? this.terms.search.fieldOf(node.expression, scope) : undefined;
    const isSize = field !== undefined && this.terms.search.facts.keyed.get(field)?.kind !== "record";
    this.#needsOneRun ||= isSize;
    return isSize;
  }

  #sharesIn(node: ts.Node): readonly ts.Node[] {
    return nodesIn(node).filter((name) => {
      const variable = this.#variableAt(name);
      const isDeclared = variable === name.parent && (variable as ts.VariableDeclaration).name === name;
      if (variable === undefined || isDeclared) return false;
      return this.#counters.has(variable) || this.#lists.has(variable);
    });
  }

  /** Tests for code that has no effect, and the same result on all threads. */
  #isUniform(node: ts.Node, scope: Scope): boolean {
    const { facts } = this.terms.search;
    if (this.#sharesIn(node).length > 0 || !this.spanning.isInert(node, scope)) return false;
    const effects = facts.effectsOf(node);
    // A second run would find the changed argument.
    const changesArgument = ({ kind, objects }: SideEffect): boolean =>
      kind === "write" && [...objects].some(isReceived);
    this.#needsOneRun ||= effects.some(changesArgument);
    this.#readsClock ||= effects.some(({ kind }) => kind === "clock");
    this.repeated ??= findPassOverArgument(node, facts);
    if (this.#steps > 0) this.thrower ??= findThrow(node, facts, () => false);
    return true;
  }

  /** @param source The expression that yields the list of a loop, if that is not the field itself. */
  #areRounds(loop: ts.Node, filling: Filling, scope: Scope, source?: ts.Expression): boolean {
    const { iteration, step } = filling;
    const outputs = this.#outputsOf(loop, source, filling);
    if (iteration === undefined || outputs === undefined) return false;
    if (!this.spanning.areIndependent(loop, iteration, scope, outputs)) return false;
    // An earlier loop may have removed the entry, and the entries that one call inserts would have no order.
    const stores = this.terms.search.usesIn(loop, scope).some((use) => use.kind === "key" && use.stored !== undefined);
    if (stores && source !== undefined && ts.isIdentifier(unwrapped(source))) return false;
    this.#looped.push(iteration.field);
    const own = [{ kind: "visited", loop: iteration.loop }] as const;
    const finds = (use: KeyUse): boolean => use.field === iteration.field && areEqual(this.owners.valuesOf(use), own);
    this.#noteEffects(loop, scope, step, finds);
    return true;
  }

  /** Returns the variables that a loop mentions, if it only adds to them. */
  #outputsOf(loop: ts.Node, source: ts.Node | undefined, filling: Filling): ReadonlySet<ts.Node> | undefined {
    const { checker } = this.terms.search.facts.service.open;
    const filled = new Set<ts.Node>();
    const outputs = new Set<ts.Node>();
    for (const name of this.#sharesIn(loop)) {
      const variable = this.#variableAt(name) as ts.Node;
      outputs.add(variable);
      if (source !== undefined && unwrapped(source as ts.Expression) === name) continue;
      const isList = this.#lists.has(variable);
      if (isList ? !isAppending(name, checker) || this.#lists.get(variable) : !isCounting(name, checker))
        return undefined;
      if (isList) filled.add(variable);
    }

    for (const variable of filled) this.#lists.set(variable, filling);
    return outputs;
  }

  #noteEffects(loop: ts.Node, scope: Scope, step: number, finds: (use: KeyUse) => boolean): void {
    const { search } = this.terms;
    const isSend = ({ kind, objects }: SideEffect): boolean => kind === "send" || (kind === "sink" && objects.size > 0);
    if (search.facts.effectsOf(loop).some(isSend)) this.#sending.push(step);
    const present = search.usesIn(loop, scope).filter((use) => use.kind === "key" && finds(use));
    this.thrower ??= findThrow(loop, search.facts, (node) => present.some((use) => use.node === node));
  }

  /** Recognises a loop over a list in the arguments, whose rounds use the key that their element gives. */
  #isSplitLoop(loop: ts.Node, source: ts.Expression, scope: Scope): boolean {
    const { terms, owners } = this;
    const { search } = terms;
    const list = onlyValueOf(terms.termsOf(source, scope));
    const uses = search.usesIn(loop, scope).filter(({ kind }) => kind !== "alias");
    const keys = uses.filter((use) => use.kind === "key");
    const [first] = keys;
    if (list?.kind !== "path" || this.#split !== undefined) return false;
    if (first === undefined || keys.length < uses.length) return false;
    const values = owners.valuesOf(first);
    const value = onlyValueOf(values);
    const key = value && termOf(value);
    const isOwn = (use: KeyUse): boolean =>
      areEqual(owners.valuesOf(use), values) && owners.segments.agree(use.field, first.field) && !owners.isObject(use);
    if (key === undefined || sourceOfTerm(key) !== "element" || !keys.every(isOwn)) return false;
    // The runtime divides the array itself, and a rest parameter is a new one.
    if (ts.isParameter(list.parameter) && ts.isRestParameter(list.parameter)) return false;
    const outputs = this.#outputsOf(loop, source, OF_ARGUMENTS);
    if (outputs === undefined || !this.spanning.keepsToItself(loop, scope, outputs)) return false;
    if (!this.#isOnlyLoopOver(list.parameter, source, scope) || !terms.isElementOf(key, loop)) return false;
    const segment = owners.segments.byField.get(first.field);
    this.#split = { list: list.path, key, ...(segment && { segment }) };
    this.#noteEffects(loop, scope, 0, () => false);
    return true;
  }

  /** The runtime changes the first iteration over the list, so no other code of the call may iterate over it. */
  #isOnlyLoopOver(parameter: ts.Node, source: ts.Expression, scope: Scope): boolean {
    const { facts } = this.terms.search;
    const { checker } = facts.service.open;
    let root = scope;
    while (root.caller !== undefined) root = root.caller;
    const type = checker.getTypeAtLocation(source);
    const mayBeList = (node: ts.Node): boolean =>
      facts.valuesOf(node).some((object) => object.node === parameter) &&
      checker.isTypeAssignableTo(type, checker.getTypeAtLocation(node));
    const isHarmless = (node: ts.Node): boolean => {
      const { parent } = node;
      if (isAccess(parent)) return /^(?:length|every|some|includes)$/.test(accessedName(parent) ?? "");
      // A helper's parameter is examined at its own mentions.
      return ts.isParameter(parent) || (ts.isCallExpression(parent) && scope.site === parent);
    };
    const others = facts
      .codeRunBy(root.code)
      .flatMap((code) => nodesIn(code))
      .filter((node) => ts.isExpression(node) && !encloses(source, node) && mayBeList(node));
    return checker.isArrayType(type) && others.every(isHarmless);
  }
}

/** Returns what a `for…of` loop, or a call of one of some methods, runs over. */
function sourceOfLoop(node: ts.Node, methods = /^forEach$/): ts.Expression | undefined {
  if (ts.isForOfStatement(node)) return node.expression;
  const callee = ts.isCallExpression(node) && takesAtMost(node.arguments[0], 1) ? node.expression : undefined;
  return callee && isAccess(callee) && methods.test(accessedName(callee) ?? "") ? callee.expression : undefined;
}

/** Finds a loop over a list in the arguments, or a call that gets one, as in `new Set(ids)`. */
function findPassOverArgument(root: ts.Node, facts: ServiceFacts): ts.Node | undefined {
  const { checker } = facts.service.open;
  const isWalked = (node: ts.Node): boolean => {
    const { parent } = node;
    if (isAccess(parent)) return callOf(parent) !== undefined;
    if (ts.isCallOrNewExpression(parent)) return !facts.pointsTo.heap.callees.has(parent);
    return ts.isSpreadElement(parent) || ts.isForOfStatement(parent);
  };
  // A function that is only declared here runs in the rounds.
  const isRun = (node: ts.Node): boolean => node === root || !ts.isFunctionLike(node);
  const called = nodesIn(root, isRun).flatMap((node) => [...(facts.pointsTo.heap.callees.get(node) ?? [])]);
  return [
    ...nodesIn(root, isRun),
    ...called.flatMap((code) => facts.codeRunBy(code)).flatMap((code) => nodesIn(code)),
  ].find(
    (node) =>
      isWalked(node) &&
      facts.valuesOf(node).some(isReceived) &&
      checker.isArrayLikeType(checker.getTypeAtLocation(node)),
  );
}

function isZero(node: ts.Node): boolean {
  return ts.isNumericLiteral(node) && Number(node.text) === 0;
}

function isEmptyList(node: ts.Node): boolean {
  return ts.isArrayLiteralExpression(node) && node.elements.length === 0;
}

/** Tests for `count++`, or for adding a whole number. A sum of fractions would depend on its order. */
function isCounting(name: ts.Node, checker: ts.TypeChecker): boolean {
  const { parent } = name;
  if (!isUnused(parent) || ts.isExpressionStatement(parent)) return false;
  if (isUpdate(parent)) return true;
  const isAdding = ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.PlusEqualsToken;
  return isAdding && parent.left === name && isWholeNumber(parent.right, checker);
}

function isWholeNumber(written: ts.Expression, checker: ts.TypeChecker): boolean {
  const node = unwrapped(written);
  const isWhole = (part: ts.Expression): boolean => isWholeNumber(part, checker);
  if (ts.isNumericLiteral(node)) return Number.isSafeInteger(Number(node.text));
  if (ts.isConditionalExpression(node)) return isWhole(node.whenTrue) && isWhole(node.whenFalse);
  if (ts.isBinaryExpression(node)) return isSumOrDifference(node) && isWhole(node.left) && isWhole(node.right);
  const declaration = checker.getSymbolAtLocation(node)?.declarations?.[0];
  if (declaration === undefined) return false;
  if (isAccess(node))
    return declaration.getSourceFile().isDeclarationFile && /^(?:length|size)$/.test(accessedName(node) ?? "");
  const isEarlierConstant =
    (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0 && declaration.end <= node.pos;
  const value = isEarlierConstant && ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  return value !== undefined && isWhole(value);
}

function isSumOrDifference({ operatorToken: { kind } }: ts.BinaryExpression): boolean {
  return kind === ts.SyntaxKind.PlusToken || kind === ts.SyntaxKind.MinusToken;
}
