/**
 * Builds the regions of a handler from its trace. The trace says what happens. Names, assignments and jumps come from
 * the syntax, because code that the analysis proved unreachable has no trace and still moves with its statement.
 */
import { ts } from "ts-morph";
import type { Trace } from "../../core/trace.ts";
import { UNKNOWN, type ReplyExpression, type ColumnFacts, type LocalUse, type Region } from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import { boundNames, isAssigned } from "../syntax/references.ts";
import { isOnlyResolved, resolvedArgument } from "./answers.ts";
import { helperOf, isNodeMember } from "./helpers.ts";
import { assignedIn, encloses, scopeOf, variablesIn } from "./locals.ts";
import { effectsIn, Observations, readsIn, throwsIn, type RegionContext } from "./observations.ts";
import { onlyIfHarmless, operandsOf } from "./operands.ts";
import { declaredBy, exitsOf, expressionsOf, follows, hasAwait, isTail, kindOf, thisBinder } from "./statements.ts";

/** What a region inherits from those around it. */
interface Surroundings {
  readonly seen: Observations;
  /** The variables of the enclosing statement. */
  readonly variables: Trace["variables"];
  /** The parent has effects, so a slice may begin here and needs the types of the variables. */
  readonly hasEffects: boolean;
  /** The enclosing function has effects, so a slice may hoist operands from here and needs their types. */
  readonly mayHoist: boolean;
  readonly isPinned: boolean;
  /** The enclosing function's result matters, whatever its declared type says. */
  readonly yields: boolean;
  /** The way in which the result of the enclosing function becomes a reply, if it has no other use. */
  readonly result: ReplyExpression["via"] | undefined;
}

interface Described {
  readonly node: ts.Node;
  readonly region: Region;
}

/** @param trace The call of the handler. */
export function describeRegions(trace: Trace, context: RegionContext, replies = false): Region {
  const seen = new Observations(trace, context);
  const handler = nodeOf(trace, seen);
  const body = bodyOf(handler) ?? handler;
  const around: Surroundings = {
    seen,
    variables: trace.variables,
    hasEffects: true,
    mayHoist: true,
    isPinned: false,
    yields: false,
    result: replies ? "return" : undefined,
  };
  return {
    ...describe("block", body, trace, childrenOf(trace, enter(trace, around)), seen),
    position: { follows: false, isNested: false, isTail: true, isPinned: false, seesPayload: seesPayload(body, seen) },
    names: scopeOf(handler, context.checker).names,
  };
}

/** Finds the statement or function of a trace. A statement without a semicolon shares its span with its expression. */
function nodeOf({ kind, span }: Trace, seen: Observations): ts.Node {
  const found = seen.context.nodeOf(span);
  if (found === undefined) throw new Error(`No syntax corresponds to a trace in ${span.file}.`);
  const hasSpan = (node: ts.Node): boolean => node.end === found.end && node.getStart() === found.getStart();
  const fits = kind === "call" ? ts.isFunctionLike : ts.isStatement;
  return ts.findAncestor(found, (node) => (hasSpan(node) ? fits(node) : "quit")) ?? found;
}

export function bodyOf(node: ts.Node): ts.Node | undefined {
  return ts.isFunctionLike(node) && "body" in node ? node.body : undefined;
}

function enter(call: Trace, around: Surroundings): Surroundings {
  const hasEffects = mayMove(call, around);
  return {
    ...around,
    hasEffects,
    mayHoist: hasEffects,
    yields: call.yields === true,
    isPinned: around.isPinned || call.constructs === true,
  };
}

/** Tests for an effect, or for a read that may feed a reply. */
function mayMove({ events }: Trace, { result }: Surroundings): boolean {
  const mayReply = result !== undefined;
  return events.some(({ kind }) => (kind === "read" ? mayReply : kind === "effect" || kind === "answer"));
}

function childrenOf(trace: Trace, around: Surroundings): readonly Region[] {
  return describeChildren(trace, around).map(({ node, region }, i, all) =>
    region.position !== undefined && follows(all[i - 1]?.node, node)
      ? { ...region, position: { ...region.position, follows: true } }
      : region,
  );
}

function describeChildren({ children }: Trace, around: Surroundings): readonly Described[] {
  return children.flatMap((child) => (child.kind === "call" ? describeCall : describeStatement)(child, around));
}

/**
 * The body of a helper or a callback is a region. The statements of any other function belong to the calling statement.
 */
function describeCall(trace: Trace, around: Surroundings): readonly Described[] {
  const { seen } = around;
  const { checker, owner, nodeOf: find } = seen.context;
  if (trace.children.length === 0) return [];
  const node = nodeOf(trace, seen);
  const body = bodyOf(node);
  const caller = trace.callSite && find(trace.callSite);
  const isCalledByCode = caller !== undefined && ts.isCallExpression(caller) && trace.viaLibrary !== true;
  const isDirect = isCalledByCode && ts.isMethodDeclaration(node);
  const inside = enter(trace, { ...around, result: isDirect ? destinationOf(caller, around) : undefined });
  if (body === undefined || !ts.isBlock(body)) return describeChildren(trace, inside);
  const helper = helperOf(node, owner, checker);
  if (helper !== undefined) {
    // A forward reaches its component through `this`, which a method that was passed as a value may lack.
    // A method from the prototype of the role is the original, which has no forward.
    const isPinned = inside.isPinned || trace.isOnNode !== true;
    const region = describe("call", body, trace, childrenOf(trace, { ...inside, isPinned }), seen);
    const callee = caller && ts.isCallExpression(caller) ? caller.expression : undefined;
    const isNamed = callee !== undefined && ts.isPropertyAccessExpression(callee) && callee.name.text === helper.name;
    const site = isNamed && helper.callSites > 1 && trace.callSite !== undefined ? { site: trace.callSite } : {};
    return [{ node, region: { ...region, helper: { ...helper, ...site }, names: scopeOf(node, checker).names } }];
  }
  const call = trace.viaLibrary === true && trace.callSite !== undefined ? find(trace.callSite) : undefined;
  if (call === undefined) return describeChildren(trace, inside);
  const variables = new Map([...around.variables, ...trace.variables]);
  const region = describe("loop", call, trace, childrenOf(trace, inside), seen);
  return [{ node, region: { ...region, uses: usesOf(call, variables, around.hasEffects, seen) } }];
}

function destinationOf(call: ts.Node, { result, seen }: Surroundings): Surroundings["result"] {
  if (ts.isReturnStatement(call.parent)) return result;
  return isOnlyResolved(call, seen) ? "resolver" : undefined;
}

function describeStatement(trace: Trace, around: Surroundings): readonly Described[] {
  const { seen } = around;
  const { checker, owner } = seen.context;
  const node = nodeOf(trace, seen);
  const { events, variables } = trace;
  const hasEffects = events.some(({ kind }) => kind === "effect");
  const isVoid = (result: ts.Node): boolean => !around.yields && seen.types.isVoid(result);
  // In `return from.reply(...)` the send can move, and the `return` stays.
  const isOperand = !ts.isStatement(node);
  const isReturnedSend = isOperand && hasEffects && ts.isReturnStatement(node.parent);
  if (isOperand && !(isReturnedSend && isVoid(node))) return describeChildren(trace, around);

  const member = thisBinder(node);
  // The type of a forward cannot name the type parameters of a base class.
  const base = member?.parent === owner ? undefined : member?.parent;
  const isInGenericBase = base !== undefined && ts.isClassLike(base) && base.typeParameters !== undefined;
  const isPinned = around.isPinned || isInGenericBase || !isNodeMember(member, owner, checker);
  const children = childrenOf(trace, {
    ...around,
    variables,
    hasEffects: mayMove(trace, around),
    isPinned: isPinned || ts.isTryStatement(node),
  });
  const search = { seen, events, consumed: [], conditional: false, isTyped: around.mayHoist };
  const operands = expressionsOf(node).flatMap((expression) => operandsOf(expression, search));
  const isNested = !isOperand && !ts.isFunctionLike(node.parent.parent);
  const exits = exitsOf(node);
  const unreached = around.mayHoist ? unreachedMembers(node, children, seen) : [];
  const endsFunction = (exit: ts.Statement): boolean =>
    ts.isReturnStatement(exit) ? exit.expression === undefined || isVoid(exit.expression) : ts.isThrowStatement(exit);
  const isLast = isTail(node) || ts.isReturnStatement(node) || ts.isThrowStatement(node);
  const jumps = exits.some(ts.isBreakOrContinueStatement);
  const canRepeatExits = (): boolean => {
    if (exits.length === 0 || !around.mayHoist) return false;
    return around.result === "return" ? !jumps : exits.every(endsFunction);
  };
  const answer = around.mayHoist && !isPinned ? describeAnswer(node, trace, children, around) : undefined;
  const region: Region = {
    ...describe(kindOf(node), node, trace, children, seen),
    position: {
      follows: false,
      isNested,
      isTail: isTail(node),
      isPinned,
      seesPayload: seesPayload(node, seen),
      ...(around.result === "return" && isLast && { endsRequest: true }),
    },
    ...(answer && { answer }),
    ...(jumps && { jumps }),
    ...(events.some(({ kind }) => kind === "inexact") && hasAwait(node) && { suspends: true }),
    declares: declaredBy(node).filter((name) => !assignedIn(node, checker).includes(name)),
    provides: providedBy(node, seen),
    ...(unreached.length > 0 && { unreached }),
    uses: usesOf(node, variables, around.hasEffects, seen),
    // The body of a `do` loop may leave before the condition is evaluated.
    operands: ts.isDoStatement(node) ? operands.map(onlyIfHarmless) : operands,
    exits: exits.length > 0,
    ...(canRepeatExits() && {
      endsFunction: exits.every(endsFunction),
      beforeExit: [...(trace.later ?? [])].map(([{ name }, { term, asKey, value, isSender, unsafeColumns }]) => ({
        name,
        term,
        ...(asKey && { asKey }),
        value,
        isSender,
        unsafeColumns,
      })),
    }),
    changes: changedIn(trace),
  };
  return [{ node, region }];
}

function describeAnswer(
  statement: ts.Node,
  trace: Trace,
  children: readonly Region[],
  around: Surroundings,
): ReplyExpression | undefined {
  const { seen } = around;
  const isReturn = around.result !== undefined && ts.isReturnStatement(statement);
  const node = isReturn ? statement.expression : resolvedArgument(statement, trace, children, seen);
  if (node === undefined) return undefined;
  const span = seen.span(node);
  const events = trace.events.filter(({ stack }) => stack.some((site) => contains(span, site)));
  const calls = trace.children.filter((child) => contains(span, child.callSite ?? child.span));
  const inside = isReturn
    ? children
    : childrenOf({ ...trace, children: calls }, { ...around, variables: trace.variables });
  return {
    ...describe("statement", node, { ...trace, events }, inside, seen),
    position: { follows: false, isNested: true, isTail: false, isPinned: false, seesPayload: seesPayload(node, seen) },
    uses: usesOf(node, trace.variables, true, seen),
    operands: operandsOf(node, { seen, events, consumed: [], conditional: false, isTyped: true }),
    changes: changedIn(trace),
    via: (isReturn ? around.result : undefined) ?? "resolver",
    value: seen.valueOf(node),
  };
}

function changedIn({ variables }: Trace): readonly string[] {
  return [...variables].flatMap(([{ name }, { changed }]) => (changed ? [name] : []));
}

/** Returns the facts that statements and function bodies have in common. */
function describe(
  kind: Region["kind"],
  node: ts.Node,
  { events }: Trace,
  children: readonly Region[],
  seen: Observations,
): Region {
  const span = seen.span(node);
  const inexact = events.find((event) => event.kind === "inexact")?.construct;
  return {
    ...flatRegion(span, events),
    kind,
    ...(inexact && { inexact }),
    children,
    assigns: assignedIn(node, seen.context.checker),
    mutations: events.flatMap((event) => {
      // What a called function does to its own objects does not concern the caller.
      if (event.kind !== "mutation" || !(event.isOuter || contains(span, event.stack.at(-1) ?? span))) return [];
      return [event.stack.findLast((site) => contains(span, site)) ?? span];
    }),
    comparisons: events.flatMap((event) => (event.kind === "comparison" ? [event.span] : [])),
  };
}

function seesPayload(node: ts.Node, { context: { payload, checker } }: Observations): boolean {
  const local = scopeOf(node, checker).locals.find(({ symbol }) => symbol === payload);
  if (local === undefined || local.assignments.length > 0) return false;
  return checker.resolveName(local.symbol.name, node, ts.SymbolFlags.Value, false) === payload;
}

function unreachedMembers(statement: ts.Node, children: readonly Region[], seen: Observations): readonly string[] {
  const names: string[] = [];
  const visit = (node: ts.Node, isUnreached: boolean): void => {
    const isInner = ts.isStatement(node) && !ts.isBlock(node);
    if (isInner && children.some(({ span }) => contains(span, seen.span(node)))) return;
    if (isUnreached && ts.isPropertyAccessExpression(node) && node.expression.kind === ts.SyntaxKind.ThisKeyword)
      names.push(node.name.text);
    node.forEachChild((child) => visit(child, isUnreached || isInner));
  };
  statement.forEachChild((child) => visit(child, false));
  return names;
}

function providedBy(node: ts.Node, seen: Observations): Region["provides"] {
  return scopeOf(node, seen.context.checker).locals.flatMap(({ symbol, declaration, occurrences }) => {
    const [first = declaration, last = declaration] = [occurrences[0], occurrences.at(-1)];
    if (!encloses(node, declaration) || (encloses(node, first) && encloses(node, last))) return [];
    return [{ name: symbol.name, extent: seen.span(first, last.end) }];
  });
}

export function usesOf(
  node: ts.Node,
  variables: Trace["variables"],
  isTyped: boolean,
  seen: Observations,
): readonly LocalUse[] {
  const { checker, slotOf, payload } = seen.context;
  const used = variablesIn(node, checker);
  // A constant that holds a condition narrows the variables in it, possibly inside the region.
  const conditions = used.flatMap(({ local: { declaration }, identifiers: [first] }) =>
    isTyped && ts.isVariableDeclaration(declaration) && seen.types.at(first).flags & ts.TypeFlags.BooleanLike
      ? (declaration.initializer ?? [])
      : [],
  );
  return used.map(({ local: { symbol, declaration, assignments, occurrences }, identifiers }) => {
    const {
      term,
      asKey,
      value = UNKNOWN,
      isSender = false,
      unsafeColumns,
      creations = [],
    } = variables.get(slotOf(symbol)) ?? {};
    const isReassigned = assignments.length > 0;
    const tested = isReassigned
      ? undefined
      : occurrences.find((occurrence) => conditions.some((test) => encloses(test, occurrence)));
    const type = isTyped ? seen.types.ofVariable(tested ?? identifiers[0], declaration) : "unknown";
    // A forward carries the id of a node, from which the receiver recovers the node.
    const isNode = isSender || value.node?.field !== undefined;
    const mayLackColumns = value.primitive || value.mayBeMissing === true;
    const isWhole = !isTyped || mayLackColumns || isNode;
    const isNarrowed = (identifier: ts.Node): boolean =>
      seen.types.at(identifier) !== checker.getTypeOfSymbol(symbol).getNonNullableType();
    const columns =
      isWhole || (identifiers.some(isNarrowed) && occurrences.some((occurrence) => isStoredTest(occurrence, seen)))
        ? undefined
        : columnsOf(identifiers, unsafeColumns, type, seen);
    const ordinaryBinding = symbol === payload && !isReassigned ? "payload" : "variable";
    return {
      name: symbol.name,
      binding: isSender ? "sender" : ordinaryBinding,
      occurrences: identifiers.map((identifier) => seen.span(identifier)),
      isReassigned,
      columns: columns?.map(({ name }) => name),
      columnFacts: columns ?? [],
      type,
      term,
      ...(asKey && { asKey }),
      value,
      ...(creations.length > 0 && { creations }),
    };
  });
}

/**
 * Tests for a part of a stored condition or discriminant. That may narrow a variable later than a forward would read
 * its columns.
 */
function isStoredTest(node: ts.Node, { types }: Observations): boolean {
  const declaration = ts.findAncestor(node, (ancestor) =>
    ts.isStatement(ancestor) ? "quit" : ts.isVariableDeclaration(ancestor),
  );
  if (declaration === undefined || !ts.isVariableDeclaration(declaration) || node.pos < declaration.name.end)
    return false;
  return boundNames(declaration.name)
    .map((name) => types.at(name))
    .some((type) => type.isUnion() && type.types.some(({ flags }) => flags & ts.TypeFlags.Unit));
}

/** Describes the properties that are read from a variable, or returns undefined if it is also used in another way. */
function columnsOf(
  identifiers: readonly ts.Identifier[],
  unsafeColumns: readonly string[] | undefined,
  type: string,
  seen: Observations,
): readonly ColumnFacts[] | undefined {
  const columns = new Map<string, ColumnFacts>();
  for (const identifier of identifiers) {
    const access = seen.types.columnAccess(identifier);
    if (access === undefined || isAssigned(access)) return undefined;
    const name = access.name.text;
    // A forward reads each column once, whether or not the statement would. Types do not show whether that runs code.
    if (unsafeColumns?.includes(name) !== false) return undefined;
    if (!columns.has(name))
      columns.set(name, { name, value: seen.valueOf(access), type: seen.types.narrowedColumn(access, type) });
  }
  return [...columns.values()];
}

/** Returns a region of which nothing can be sliced, as for a handler that is summarised or could not be entered. */
export function flatRegion(span: Span, events: Trace["events"] = []): Region {
  return {
    kind: "block",
    span,
    helper: undefined,
    position: undefined,
    effects: effectsIn(events),
    reads: readsIn(events),
    throws: throwsIn(events),
    children: [],
    declares: [],
    provides: [],
    names: [],
    uses: [],
    operands: [],
    exits: false,
    assigns: [],
    changes: [],
    mutations: [],
    comparisons: [],
  };
}
