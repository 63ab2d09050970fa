/**
 * Records one OpenTelemetry span for each fragment that handles a message of a sampled trace.
 *
 * If a plan moves the last statement of `@On() put(m) { this.rows.set(m.key, m); this.audit.logged(m); }` to another
 * process, a trace shows two spans for `put`, and the span of `logged` as a child of the second.
 */
import { markFailed, startHandling, traceOf } from "../batches/spans.ts";
import type { Message } from "../wire/message.ts";
import type { ComponentHost } from "./componentHost.ts";

/** Delivers a message inside a span. Without an OpenTelemetry SDK, the parent's context passes through. */
export function deliverInSpan(host: ComponentHost, message: Message, parent: string): unknown {
  const span = startHandling(host.instance, message, parent);
  const { failures } = host.counters;
  host.outbox.trace = traceOf(span) ?? parent;
  const result = host.deliver(message);
  host.outbox.trace = undefined;
  if (host.counters.failures > failures) markFailed(span);
  span.end();
  return result;
}
