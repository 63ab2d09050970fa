/** Relates the events and values of a trace to the nodes of its syntax tree. */
import { ts } from "ts-morph";
import type { Slot } from "../../core/ir/ir.ts";
import type { Trace, TraceEvent } from "../../core/trace.ts";
import { joinValues, UNKNOWN, type Access, type ThrowSite, type ValueFacts } from "../../model/effect.ts";
import { cached } from "../../model/lookUp.ts";
import { keyOf, type Span } from "../../model/span.ts";
import { isWrapper } from "../syntax/references.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOfOffsets } from "../syntax/source/spanOf.ts";
import { isScalar } from "../types/typeKinds.ts";
import { typeQueries, type TypeQueries } from "./types.ts";

export interface RegionContext {
  readonly nodeOf: (span: Span) => ts.Node | undefined;
  readonly slotOf: (symbol: ts.Symbol) => Slot;
  readonly checker: ts.TypeChecker;
  /** The class of the role. */
  readonly owner: ts.ClassDeclaration;
  /** The absolute path of the project root. */
  readonly root: string;
  /** The handler's payload parameter, unless it is a pattern. */
  readonly payload: ts.Symbol | undefined;
}

/** The observations of one handler. */
export class Observations {
  readonly types: TypeQueries;
  private readonly spans = new Map<ts.Node, Span>();
  private readonly paths = new Map<ts.SourceFile, string>();
  /** Joined over all executions of an expression, which is conservative. */
  private readonly values = new Map<string, ValueFacts>();

  constructor(
    readonly trace: Trace,
    readonly context: RegionContext,
  ) {
    this.types = typeQueries(context.checker);
    this.collect(trace);
  }

  private collect({ values, children }: Trace): void {
    for (const [span, value] of values) {
      const known = this.values.get(keyOf(span));
      this.values.set(keyOf(span), known === undefined || known === value ? value : joinValues([known, value]));
    }
    for (const child of children) this.collect(child);
  }

  span(node: ts.Node, end = node.end): Span {
    if (end !== node.end) return this.spanUpTo(node, end);
    // Each statement around an identifier asks for its span.
    return cached(this.spans, node, () => this.spanUpTo(node, end));
  }

  private spanUpTo(node: ts.Node, end: number): Span {
    const file = node.getSourceFile();
    const path = cached(this.paths, file, () => relativePath(this.context.root, file.fileName));
    return spanOfOffsets(file, node.getStart(file), end, path);
  }

  /** Returns the facts about the value of an expression. An object that the trace omits is unknown. */
  valueOf(node: ts.Expression): ValueFacts {
    return this.derive(node, (leaf) => (isScalar(this.types.at(leaf)) ? PRIMITIVE : UNKNOWN));
  }

  /** Like {@link valueOf}, but without a type query, and therefore only for choosing between safe alternatives. */
  tracedValue(node: ts.Expression): ValueFacts {
    return this.derive(node, () => PRIMITIVE);
  }

  /** An iterator cannot be serialized, but the primitives that it yields can. */
  private isSpreadOfPrimitives(node: ts.Expression | undefined): boolean {
    return node !== undefined && ts.isSpreadElement(node.parent) && isScalar(this.types.at(node.parent));
  }

  /** A choice has no instruction of its own, and the instruction of a literal yields the object before it is filled. */
  private derive(node: ts.Expression, untraced: (leaf: ts.Expression) => ValueFacts): ValueFacts {
    const join = (nodes: readonly (ts.Expression | undefined)[]): ValueFacts =>
      joinValues(nodes.map((part) => (part === undefined ? UNKNOWN : this.derive(part, untraced))));
    const traced = this.values.get(keyOf(this.span(node)));
    if (ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node)) {
      const contents = join(contentsOf(node).filter((content) => !this.isSpreadOfPrimitives(content)));
      return joinValues([contents, { primitive: false, received: false, flat: contents.primitive }]);
    }
    const sources = sourcesOf(node);
    if (sources.length === 0) return traced ?? untraced(node);
    return sources.length === 1 && sources[0] !== undefined ? this.derive(sources[0], untraced) : join(sources);
  }
}

const PRIMITIVE: ValueFacts = { primitive: true, received: true, flat: true };

/** Lists the values that a literal holds or spreads. Undefined stands for a method, an accessor or a hole. */
function contentsOf(
  node: ts.ObjectLiteralExpression | ts.ArrayLiteralExpression,
): readonly (ts.Expression | undefined)[] {
  if (ts.isArrayLiteralExpression(node)) {
    return node.elements.map((element) => {
      if (ts.isOmittedExpression(element)) return undefined;
      return ts.isSpreadElement(element) ? element.expression : element;
    });
  }
  return node.properties.map((property) => {
    if (ts.isPropertyAssignment(property)) return property.initializer;
    if (ts.isShorthandPropertyAssignment(property)) return property.name;
    return ts.isSpreadAssignment(property) ? property.expression : undefined;
  });
}

/** Lists the subexpressions of which an expression yields one. */
function sourcesOf(node: ts.Expression): readonly ts.Expression[] {
  if (isWrapper(node)) return [node.expression];
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  if (!ts.isBinaryExpression(node)) return [];
  const { kind } = node.operatorToken;
  if (isShortCircuit(kind)) return [node.left, node.right];
  return kind === ts.SyntaxKind.CommaToken || kind === ts.SyntaxKind.EqualsToken ? [node.right] : [];
}

export function isShortCircuit(operator: ts.SyntaxKind): boolean {
  return SHORT_CIRCUITS.has(operator);
}

const SHORT_CIRCUITS: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.AmpersandAmpersandToken,
  ts.SyntaxKind.BarBarToken,
  ts.SyntaxKind.QuestionQuestionToken,
  ts.SyntaxKind.AmpersandAmpersandEqualsToken,
  ts.SyntaxKind.BarBarEqualsToken,
  ts.SyntaxKind.QuestionQuestionEqualsToken,
]);

export function effectsIn(events: readonly TraceEvent[]): readonly number[] {
  return [...new Set(events.flatMap((event) => (event.kind === "effect" ? [event.id] : [])))];
}

export function readsIn(events: readonly TraceEvent[]): readonly Access[] {
  return events.flatMap((event) => (event.kind === "read" ? [event.access] : []));
}

export function throwsIn(events: readonly TraceEvent[]): readonly ThrowSite[] {
  return events.flatMap((event) => (event.kind === "throw" ? [event.site] : []));
}
