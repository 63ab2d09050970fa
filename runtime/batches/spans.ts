/** The OpenTelemetry spans of a message: one for the call that sends it, and one at each instance that handles it. */
import {
  createTraceState,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
  TraceFlags,
  type Span,
} from "@opentelemetry/api";
import { printInstance, printLogical, type DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { isResumption } from "../wire/reservedHandlers.ts";
import { TRACE_CONTEXT } from "./batchFormat.ts";

/** Returns the context that a message carries, or undefined if the span is not sampled, or a link would refuse its ids. */
export function traceOf(span: Span): string | undefined {
  const { traceId, spanId, traceFlags, traceState } = span.spanContext();
  if (traceFlags % 2 !== 1) return undefined;
  const ids = `${traceId}-${spanId}`.toLowerCase();
  return [`${ids}-${traceState?.serialize() ?? ""}`, ids].find((context) => TRACE_CONTEXT.test(context));
}

/**
 * Starts the span of a call, as a child of the application's active span. OpenTelemetry pairs the `CLIENT` of a request
 * with a `SERVER`, and the `PRODUCER` of a one-way message with a `CONSUMER`.
 */
export function startCall(role: string, message: string, isRequest: boolean): Span {
  const kind = isRequest ? SpanKind.CLIENT : SpanKind.PRODUCER;
  return trace.getTracer("riven").startSpan(`${role}.${message}`, { kind });
}

/** @param parent The context that the message carries. */
export function startHandling(instance: DeployedInstance, { handler, from, ask }: Message, parent: string): Span {
  const [, traceId = "", spanId = "", state] = TRACE_CONTEXT.exec(parent) ?? [];
  // oxlint-disable-next-line typescript/no-deprecated -- its replacement is in the SDK, which Riven does not depend on
  const traceState = state === undefined ? {} : { traceState: createTraceState(state) };
  const remote = { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true, ...traceState };
  const kind = ask === undefined || isResumption(handler) ? SpanKind.CONSUMER : SpanKind.SERVER;
  const attributes = { "riven.instance": printInstance(instance), "riven.from": printLogical(from) };
  return trace
    .getTracer("riven")
    .startSpan(`${instance.role}.${handler}`, { kind, attributes }, trace.setSpanContext(ROOT_CONTEXT, remote));
}

export function markFailed(span: Span): void {
  span.setStatus({ code: SpanStatusCode.ERROR });
}
