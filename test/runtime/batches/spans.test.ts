import { trace } from "@opentelemetry/api";
import { traceOf } from "../../../runtime/batches/spans.ts";

it("passes on only a trace context that a link accepts", () => {
  const spanId = "b".repeat(16);
  const contextOf = (traceId: string): string | undefined =>
    traceOf(trace.wrapSpanContext({ traceId, spanId, traceFlags: 1 }));
  expect(["A".repeat(32), "a".repeat(16)].map(contextOf)).toEqual([`${"a".repeat(32)}-${spanId}`, undefined]);
});
