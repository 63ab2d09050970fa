/** The OpenTelemetry spans of a message: one for the call that sends it, and one at each instance that handles it. */
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, trace, TraceFlags, type Span } from "@opentelemetry/api";
import { printInstance, printLogical, type DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { TRACE_CONTEXT } from "./batchFormat.ts";

/** Returns the context that a message carries, or undefined if the span is not sampled, or a link would refuse its ids. */
export function traceOf(span: Span): string | undefined {
  const { traceId, spanId, traceFlags } = span.spanContext();
  if (traceFlags % 2 !== 1) return undefined;
  const context = `${traceId}-${spanId}`.toLowerCase();
  return TRACE_CONTEXT.test(context) ? context : undefined;
}

/** Starts the span of a call, as a child of the application's active span. */
export function startCall(role: string, message: string): Span {
  return trace.getTracer("riven").startSpan(`${role}.${message}`, { kind: SpanKind.CLIENT });
}

/** @param parent The context that the message carries. */
export function startHandling(instance: DeployedInstance, { handler, from }: Message, parent: string): Span {
  const [traceId = "", spanId = ""] = parent.split("-");
  const remote = { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true };
  const attributes = { "riven.instance": printInstance(instance), "riven.from": printLogical(from) };
  return trace
    .getTracer("riven")
    .startSpan(
      `${instance.role}.${handler}`,
      { kind: SpanKind.CONSUMER, attributes },
      trace.setSpanContext(ROOT_CONTEXT, remote),
    );
}

export function markFailed(span: Span): void {
  span.setStatus({ code: SpanStatusCode.ERROR });
}
