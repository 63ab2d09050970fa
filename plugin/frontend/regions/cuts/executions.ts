/** Indexes the trace of a handler by syntax. A helper may run several times, and a cut in it must suit each of them. */
import { ts } from "ts-morph";
import type { Trace, TraceEvent } from "../../../core/trace.ts";
import { contains, isSameSpan, type Span } from "../../../model/span.ts";
import type { Observations } from "../observations.ts";
import { hasAwait } from "../statements.ts";

export class Executions {
  readonly #all: readonly Trace[];

  constructor(
    readonly root: Trace,
    readonly seen: Observations,
  ) {
    this.#all = flatten(root);
  }

  /** Lists the executions of a statement or a function. */
  of(node: ts.Node): readonly Trace[] {
    const [span, kind] = [this.seen.span(node), ts.isFunctionLike(node) ? "call" : "statement"];
    return this.#all.filter((trace) => trace.kind === kind && isSameSpan(trace.span, span));
  }

  /** Lists the events of a node, and of the functions that it calls. */
  eventsIn(node: ts.Node): readonly TraceEvent[] {
    const span = this.seen.span(node);
    return this.root.events.filter(({ stack }) => stack.some((site) => contains(span, site)));
  }

  /** Lists the events that an expression causes itself. */
  effectsAt(node: ts.Node): readonly TraceEvent[] {
    const span = this.seen.span(node);
    return this.root.events.filter(
      ({ kind, stack }) => kind === "effect" && stack.slice(-1).some((at) => isSameSpan(at, span)),
    );
  }

  /** Lists the functions that run on behalf of a node, at any depth. */
  functionsIn(node: ts.Node): readonly ts.Node[] {
    const span = this.seen.span(node);
    const direct = this.#all.filter(({ callSite }) => callSite !== undefined && contains(span, callSite));
    const calls = direct.flatMap(flatten).filter(({ kind }) => kind === "call");
    return [...new Set(calls.flatMap((call) => this.seen.context.nodeOf(call.span) ?? []))];
  }

  /**
   * Tests whether an event of the code at `span` certainly precedes every `await` of that code, and is in no callback
   * of a promise or a timer.
   */
  isImmediate(event: TraceEvent, first: ts.Statement, span: Span): boolean {
    const begun = this.of(first).findLast(({ index }) => index <= event.index);
    const sites = event.stack.slice(event.stack.findIndex((site) => contains(span, site)));
    // The body of a loop is traced once, but its second iteration follows the `await` of the first.
    const repeatsAfterAwait = (site: Span): boolean =>
      ts.findAncestor(this.seen.context.nodeOf(site), (node) =>
        ts.isFunctionLike(node) || node === first.parent
          ? "quit"
          : ts.isIterationStatement(node, false) && hasAwait(node),
      ) !== undefined;
    return begun?.awaits === event.awaits && !sites.some(repeatsAfterAwait);
  }
}

function flatten(trace: Trace): readonly Trace[] {
  return [trace, ...trace.children.flatMap(flatten)];
}
