import {
  createTraceState,
  SpanKind,
  trace,
  type Context,
  type Span,
  type SpanOptions,
  type TracerProvider,
} from "@opentelemetry/api";
import { startCall, startHandling, traceOf } from "../../../runtime/batches/spans.ts";
import type { DeployedInstance } from "../../../runtime/wire/address.ts";
import type { Message } from "../../../runtime/wire/message.ts";

it("passes on only a trace context that a link accepts", () => {
  const spanId = "b".repeat(16);
  const contextOf = (traceId: string): string | undefined =>
    traceOf(trace.wrapSpanContext({ traceId, spanId, traceFlags: 1 }));
  expect(["A".repeat(32), "a".repeat(16)].map(contextOf)).toEqual([`${"a".repeat(32)}-${spanId}`, undefined]);
});

it.each([
  ["a request", "get", true, [SpanKind.CLIENT, SpanKind.SERVER]],
  ["a one-way message", "put", false, [SpanKind.PRODUCER, SpanKind.CONSUMER]],
])("pairs the spans of %s, and keeps the tracestate", (_, handler, isRequest, expected) => {
  const kinds: unknown[] = [];
  const first = {
    traceId: "a".repeat(32),
    spanId: "b".repeat(16),
    traceFlags: 1,
    // oxlint-disable-next-line typescript/no-deprecated -- its replacement is in the SDK
    traceState: createTraceState("a=1-2,b=3"),
  };
  const startSpan = (_name: string, { kind }: SpanOptions, parent?: Context): Span => {
    kinds.push(kind);
    return trace.wrapSpanContext((parent && trace.getSpanContext(parent)) ?? first);
  };
  trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan }) } as unknown as TracerProvider);
  const instance = { role: "Store", id: "store", component: "main", partition: 0 } as DeployedInstance;
  const message = { handler, from: { role: "Client", id: "c" }, ask: isRequest ? { id: "1" } : undefined } as Message;
  const handling = startHandling(instance, message, traceOf(startCall("Store", handler, isRequest)) ?? "");
  trace.disable();
  expect(kinds).toEqual(expected);
  expect(handling.spanContext().traceState?.serialize()).toBe("a=1-2,b=3");
});
