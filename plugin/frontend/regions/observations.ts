/** Relates the events and values of a trace to the nodes of its syntax tree. */
import { ts } from "ts-morph";
import type { Slot } from "../../core/ir/ir.ts";
import type { Trace, TraceEvent } from "../../core/trace.ts";
import { joinValues, type Access, type ThrowSite, type ValueFacts } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import { isAssignmentOperator, isWrapper } from "../syntax/references.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { placeIn } from "../syntax/source/spanOf.ts";
import { isScalar, typeQueries, type TypeQueries } from "./types.ts";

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

/** The facts about a value that the trace does not describe. */
export const UNKNOWN: ValueFacts = {
  primitive: false,
  received: false,
  flat: false,
  unserializable: "a value that the analysis cannot follow",
};

/** The observations of one handler. */
export class Observations {
  readonly types: TypeQueries;
  private readonly paths = new Map<ts.SourceFile, string>();
  /** Joined over all executions of an expression, which is conservative. */
  private readonly values = new Map<string, ValueFacts>();

  constructor(
    trace: Trace,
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
    const file = node.getSourceFile();
    const path = this.paths.get(file) ?? relativePath(this.context.root, file.fileName);
    this.paths.set(file, path);
    return placeIn(file, node.getStart(file), end, path);
  }

  /** Returns the facts about the value of an expression. An object that the trace omits is unknown. */
  valueOf(node: ts.Expression): ValueFacts {
    const traced = this.tracedValue(node);
    return traced.primitive && !isScalar(this.types.at(node)) && !this.isTraced(node) ? UNKNOWN : traced;
  }

  /** Like {@link valueOf}, but without a type query, and therefore only for choosing between safe alternatives. */
  tracedValue(node: ts.Expression): ValueFacts {
    return this.values.get(keyOf(this.span(node))) ?? joinValues(sourcesOf(node).map((one) => this.tracedValue(one)));
  }

  private isTraced(node: ts.Expression): boolean {
    return this.values.has(keyOf(this.span(node))) || (isWrapper(node) && this.isTraced(node.expression));
  }
}

function keyOf({ file, start, end }: Span): string {
  return `${String(start)}:${String(end)}:${file}`;
}

/** Lists the subexpressions of which an expression yields one. Such an expression may have no instruction of its own. */
function sourcesOf(node: ts.Expression): readonly ts.Expression[] {
  if (isWrapper(node)) return [node.expression];
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  if (!ts.isBinaryExpression(node)) return [];
  const { kind } = node.operatorToken;
  if (isShortCircuit(kind)) return [node.left, node.right];
  return kind === ts.SyntaxKind.CommaToken || isAssignmentOperator(kind) ? [node.right] : [];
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
