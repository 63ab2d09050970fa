/**
 * Finds the expressions of a statement that a moved copy could not evaluate by itself. An event that belongs to no
 * operand, such as an exception in a pattern, cannot be hoisted, and the slicer refuses to move it.
 */
import { ts } from "ts-morph";
import type { TraceEvent } from "../../core/trace.ts";
import { UNKNOWN, isHarmless, type Operand } from "../../model/effect.ts";
import { contains, type Span, isSameSpan } from "../../model/span.ts";
import { isUpdate } from "../desugar/nodes.ts";
import { boundNames, isAssignmentOperator, isIncrement, isWrapper, unwrapped } from "../syntax/references.ts";
import { isScalar } from "../types/typeKinds.ts";
import { variablesIn } from "./locals.ts";
import { effectsIn, isShortCircuit, readsIn, throwsIn, type Observations } from "./observations.ts";

export interface OperandSearch {
  readonly seen: Observations;
  /** The events of the enclosing expression or statement. */
  readonly events: readonly TraceEvent[];
  /**
   * The reads by which an enclosing send or iteration looks into a value. They belong to the expression that yields it.
   */
  readonly consumed: readonly TraceEvent[];
  readonly conditional: boolean;
  /** False in code from which nothing can be hoisted, where types would be wasted. */
  readonly isTyped: boolean;
}

/**
 * Returns the largest expressions at and below `node` that read state or may throw, and that are values: not the
 * literal of a message, and not a call with effects unless it yields a primitive.
 */
export function operandsOf(node: ts.Expression, search: OperandSearch): readonly Operand[] {
  if (search.events.length + search.consumed.length === 0 || isFunction(node)) return [];
  const { seen, conditional, isTyped } = search;
  const span = seen.span(node);
  const inside = search.events.filter(({ stack }) => stack.some((site) => contains(span, site)));
  const own = inside.filter((event) => !isThrownByConsumer(event, node, span, seen));
  const effects = effectsIn(own);
  if (isLiteral(node)) {
    const parts = partsOf(node, { ...search, events: inside });
    // Spreading may throw, and only the whole literal can take that exception upstream.
    const isCovered = parts.flatMap(({ throwSites }) => throwSites).length >= throwsIn(own).length;
    if (isCovered || effects.length > 0) return parts;
  }
  const state = search.consumed.length === 0 ? [] : (seen.tracedValue(node).state ?? []);
  const reads = [...readsIn(own), ...readsIn(search.consumed).filter(({ cell }) => state.includes(cell.field))];
  const throwSites = throwsIn(own);
  if (effects.length + reads.length + throwSites.length === 0) return [];
  if (effects.length > 0 && !isUsedPrimitive(node, seen))
    return partsOf(node, { ...search, events: inside, consumed: consumedBy(node, inside, seen) });
  const parts = (): readonly Operand[] => partsOf(node, { ...search, events: inside, consumed: [] });
  if (continuesChain(node) || (ts.isCallExpression(node) && seen.tracedValue(node).node !== undefined)) return parts();

  const fields = new Set(reads.map(({ cell }) => cell.field));
  const readsAndMayThrow = fields.size > 0 && throwSites.length > 0;
  const mayComeApart = effects.length > 0 || fields.size > 1 || readsAndMayThrow;
  const { checker } = seen.context;
  return [
    {
      span,
      reads,
      throws: throwSites[0],
      throwSites,
      uses: variablesIn(node, checker).map(({ local }) => local.symbol.name),
      type: isTyped ? seen.types.ofOperand(node) : "unknown",
      value: isTyped ? seen.valueOf(node) : UNKNOWN,
      conditional,
      onlyReads: inside.every(isRepeatable),
      ...formOf(node),
      ...propertyOf(node),
      ...(effects.length > 0 && { effects }),
      ...(mayComeApart && { parts: parts() }),
    },
  ];
}

function isRepeatable(event: TraceEvent): boolean {
  return event.kind === "read" ? event.access.input?.source !== "random" : ["throw", "comparison"].includes(event.kind);
}

function isFunction(node: ts.Node): boolean {
  return ts.isFunctionLike(node) || ts.isClassLike(node);
}

function isLiteral(node: ts.Node): boolean {
  if (ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node)) return true;
  return ts.isParenthesizedExpression(node) || ts.isSpreadElement(node);
}

/** Tests whether an expression is there for its value, and that value is no object, of which a copy might not do. */
function isUsedPrimitive(node: ts.Expression, seen: Observations): boolean {
  if (ts.isExpressionStatement(node.parent) || !seen.tracedValue(node).primitive) return false;
  return !seen.types.isVoid(node) && isScalar(seen.types.at(node));
}

/**
 * Tests for an exception that may come from iterating, destructuring or converting the value of an expression. Such an
 * instruction has the span of the expression, but hoisting the expression would leave the exception behind.
 */
function isThrownByConsumer({ kind, stack }: TraceEvent, node: ts.Expression, span: Span, seen: Observations): boolean {
  const last = stack.at(-1);
  if (kind !== "throw" || last === undefined || !isSameSpan(last, span)) return false;
  let { parent } = node;
  while (isWrapper(parent)) parent = parent.parent;
  if (ts.isTemplateSpan(parent) || ts.isComputedPropertyName(parent)) return !seen.tracedValue(node).primitive;
  if (ts.isVariableDeclaration(parent)) return !ts.isIdentifier(parent.name);
  if (ts.isBinaryExpression(parent)) return isAssignmentOperator(parent.operatorToken.kind) && isLiteral(parent.left);
  return ts.isForOfStatement(parent) || ts.isSpreadElement(parent);
}

/** Returns the reads that an expression with effects performs itself. A keyed method does not consume its receiver. */
function consumedBy(node: ts.Expression, events: readonly TraceEvent[], seen: Observations): readonly TraceEvent[] {
  const span = seen.span(node);
  return events.filter(({ kind, stack }) => {
    const last = stack.at(-1);
    return kind === "read" && last !== undefined && isSameSpan(last, span);
  });
}

/** Tests whether a `?.` inside the expression also skips the code that follows it, as in `a?.b` within `a?.b.c`. */
function continuesChain(node: ts.Expression): boolean {
  const { parent } = node;
  if (!ts.isOptionalChain(node) || !ts.isOptionalChain(parent) || parent.expression !== node) return false;
  return ts.isNonNullExpression(parent) || parent.questionDotToken === undefined;
}

/** Returns the operands among the expressions directly inside one. */
function partsOf(node: ts.Expression, search: OperandSearch): readonly Operand[] {
  const inside = (child: ts.Expression, maySkip = false, consumed = search.consumed): readonly Operand[] =>
    operandsOf(child, { ...search, consumed, conditional: search.conditional || maySkip });
  // The target of an assignment is no value, but its object and its key are.
  const target = (child: ts.Expression): readonly Operand[] => {
    const bare = unwrapped(child);
    return isLiteral(bare) ? [] : partsOf(bare, { ...search, consumed: [] });
  };
  if (isWrapper(node) || ts.isSpreadElement(node)) return inside(node.expression);
  if (ts.isTypeOfExpression(node) || ts.isVoidExpression(node)) return inside(node.expression);
  if (ts.isPropertyAccessExpression(node)) return inside(node.expression);
  if (ts.isDeleteExpression(node)) return target(node.expression);
  if (ts.isElementAccessExpression(node))
    return [...inside(node.expression), ...inside(node.argumentExpression, ts.isOptionalChain(node))];
  if (ts.isObjectLiteralExpression(node)) {
    return node.properties.flatMap((property) => {
      if (ts.isSpreadAssignment(property)) return inside(property.expression);
      if (ts.isShorthandPropertyAssignment(property)) return inside(property.name);
      if (!ts.isPropertyAssignment(property)) return [];
      const key = ts.isComputedPropertyName(property.name) ? inside(property.name.expression) : [];
      return [...key, ...inside(property.initializer)];
    });
  }
  if (ts.isArrayLiteralExpression(node)) return node.elements.flatMap((element) => inside(element));
  if (ts.isTemplateExpression(node)) return node.templateSpans.flatMap(({ expression }) => inside(expression));
  if (ts.isCallExpression(node) || ts.isNewExpression(node)) {
    const { expression: callee, arguments: args = [] } = node;
    const iterates = args.some(isFunction);
    const conditional = search.conditional || ts.isOptionalChain(node);
    return [
      ...(ts.isPropertyAccessExpression(callee)
        ? inside(callee.expression, false, iterates ? search.consumed : [])
        : []),
      ...args.flatMap((arg) => argumentOperands(arg, { ...search, conditional })),
    ];
  }
  if (ts.isConditionalExpression(node))
    return [...inside(node.condition), ...inside(node.whenTrue, true), ...inside(node.whenFalse, true)];
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken;
    const left = isAssignmentOperator(kind) ? target(node.left) : inside(node.left);
    return [...left, ...inside(node.right, isShortCircuit(kind))];
  }
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node))
    return isIncrement(node) ? target(node.operand) : inside(node.operand);
  return [];
}

/**
 * For a callback that is one expression, returns the operands that do not depend on its parameters. Like the body of a
 * loop it may never run. A needless read is then harmless, but an exception or an effect is not.
 */
function argumentOperands(arg: ts.Expression, search: OperandSearch): readonly Operand[] {
  if (!ts.isArrowFunction(arg) || ts.isBlock(arg.body)) return operandsOf(arg, search);
  const parameters = new Set(arg.parameters.flatMap(({ name }) => boundNames(name).map(({ text }) => text)));
  const invariant = (operand: Operand): readonly Operand[] => {
    const parts = operand.parts?.flatMap(invariant);
    if (operand.uses.some((name) => parameters.has(name))) return parts ?? [];
    return [{ ...onlyIfHarmless(operand), ...(parts !== undefined && { parts }) }];
  };
  return operandsOf(arg.body, { ...search, consumed: [] }).flatMap(invariant);
}

/** Marks an operand that may not be evaluated as conditional, unless it only reads. */
export function onlyIfHarmless(operand: Operand): Operand {
  const parts = operand.parts?.map(onlyIfHarmless);
  return isHarmless(operand) ? operand : { ...operand, conditional: true, ...(parts !== undefined && { parts }) };
}

export function formOf(node: ts.Expression): Pick<Operand, "form"> {
  if (ts.isIdentifier(node)) return { form: { kind: "variable", name: node.text } };
  const calledOrRead = ts.isCallExpression(node) ? node.expression : node;
  const [field, ...path] = pathFromThis(isUpdate(node) ? node.operand : calledOrRead);
  if (field === undefined) return {};
  if (!ts.isCallExpression(node))
    return { form: { kind: "field", path, ...(ts.isPrefixUnaryExpression(node) && { isPrefixUpdate: true }) } };
  const isTest = path.length === 1 && (path[0] === "has" || path[0] === "includes");
  return isTest && !node.arguments.some(ts.isCallExpression) ? { form: { kind: "membership" } } : {};
}

/** Returns `["a", "b"]` for `this.a.b`, and nothing for any other expression. */
function pathFromThis(node: ts.Expression): readonly string[] {
  if (!ts.isPropertyAccessExpression(node) || node.questionDotToken !== undefined) return [];
  if (node.expression.kind === ts.SyntaxKind.ThisKeyword) return [node.name.text];
  const before = pathFromThis(node.expression);
  return before.length === 0 ? [] : [...before, node.name.text];
}

export function propertyOf({ parent }: ts.Expression): Pick<Operand, "property"> {
  const isNamed = ts.isPropertyAssignment(parent) || ts.isShorthandPropertyAssignment(parent);
  return isNamed && ts.isIdentifier(parent.name) ? { property: parent.name.text } : {};
}
