/**
 * Records one OpenTelemetry span for each fragment that handles a message of a sampled trace.
 *
 * If a plan moves the last statement of `@On() put(m) { this.rows.set(m.key, m); this.audit.logged(m); }` to another
 * process, a trace shows two spans for `put`, and the span of `logged` as a child of the second.
 */
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, trace, TraceFlags, type Span } from "@opentelemetry/api";
import { printInstance, printLogical } from "../wire/address.ts";
import type { Incoming, Outgoing } from "../wire/message.ts";
import type { ComponentHost } from "./componentHost.ts";

/** Output can wait for a sync or an acknowledgement, so each host remembers the spans of its latest activations. */
const REMEMBERED = 1024;

/** Returns the context that a message carries, or undefined if the span is not sampled. */
export function traceOf(span: Span): string | undefined {
  const { traceId, spanId, traceFlags } = span.spanContext();
  return traceFlags % 2 === 1 ? `${traceId}-${spanId}` : undefined;
}

export class FragmentSpans {
  readonly #traces = new Map<ComponentHost, Map<number, string>>();

  /** Delivers a message inside a span. Without an OpenTelemetry SDK, the parent's context passes through. */
  deliver(host: ComponentHost, message: Incoming, parent: string): unknown {
    const [traceId = "", spanId = ""] = parent.split("-");
    const remote = { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true };
    const attributes = { "riven.instance": printInstance(host.instance), "riven.from": printLogical(message.from) };
    const span = trace
      .getTracer("riven")
      .startSpan(
        `${host.instance.role}.${message.handler}`,
        { kind: SpanKind.CONSUMER, attributes },
        trace.setSpanContext(ROOT_CONTEXT, remote),
      );
    const traces = this.#traces.get(host) ?? new Map<number, string>();
    this.#traces.set(host, traces);
    const { activations, failures } = host.counters;
    traces.set(activations + 1, traceOf(span) ?? parent);
    for (const activation of traces.keys()) if (traces.size <= REMEMBERED || !traces.delete(activation)) break;
    const result = host.deliver(message);
    if (host.counters.activations === activations) traces.delete(activations + 1);
    if (host.counters.failures > failures) span.setStatus({ code: SpanStatusCode.ERROR });
    span.end();
    return result;
  }

  /** Adds the context of an activation's span, if it has one, to the activation's messages. */
  tag(host: ComponentHost, activation: number, messages: readonly Outgoing[]): readonly Outgoing[] {
    const context = this.#traces.size === 0 ? undefined : this.#traces.get(host)?.get(activation);
    return context === undefined ? messages : messages.map((message) => ({ ...message, trace: context }));
  }
}
