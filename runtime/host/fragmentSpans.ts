/**
 * Records one OpenTelemetry span for each fragment that handles a message of a sampled trace.
 *
 * If a plan moves the last statement of `@On() put(m) { this.rows.set(m.key, m); this.audit.logged(m); }` to another
 * process, a trace shows two spans for `put`, and the span of `logged` as a child of the second.
 */
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, trace, TraceFlags, type Span } from "@opentelemetry/api";
import { TRACE_CONTEXT } from "../batches/batchFormat.ts";
import { printInstance, printLogical } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import type { ComponentHost } from "./componentHost.ts";

/** Returns the context that a message carries, or undefined if the span is not sampled, or a link would refuse its ids. */
export function traceOf(span: Span): string | undefined {
  const { traceId, spanId, traceFlags } = span.spanContext();
  if (traceFlags % 2 !== 1) return undefined;
  const context = `${traceId}-${spanId}`.toLowerCase();
  return TRACE_CONTEXT.test(context) ? context : undefined;
}

/** Delivers a message inside a span. Without an OpenTelemetry SDK, the parent's context passes through. */
export function deliverInSpan(host: ComponentHost, message: Message, parent: string): unknown {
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
  const { failures } = host.counters;
  host.traceAs(traceOf(span) ?? parent);
  const result = host.deliver(message);
  host.traceAs(undefined);
  if (host.counters.failures > failures) span.setStatus({ code: SpanStatusCode.ERROR });
  span.end();
  return result;
}
