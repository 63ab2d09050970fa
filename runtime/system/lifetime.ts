/** How long the caller of a request waits. Senders, links and receivers all drop a request whose caller no longer does. */
import type { Extensions, Message } from "../wire/message.ts";
import { isResumption } from "../wire/reservedHandlers.ts";
import type { Deployment } from "./deployment.ts";

export type RequestLifetime = Pick<Extensions, "expires" | "caller">;

/** Tests whether a request has passed its deadline, or the incarnation that has sent it has ended. */
export function isAbandoned({ expires, caller }: RequestLifetime): boolean {
  if (expires === undefined) return false;
  return caller?.hasEnded === true || (expires !== Infinity && performance.now() >= expires);
}

/** Adds the deadline to the request of a host, which reads no clock. */
export function withDeadline({ roles }: Deployment, message: Message): Message {
  const isRequest = message.ask !== undefined && !isResumption(message.handler);
  if (!isRequest || message.stream !== undefined || message.expires !== undefined) return message;
  const route = roles.get(message.destination.role)?.handlers.get(message.handler);
  if (route?.ask === undefined || route.internal || route.isOrdered === true) return message;
  const limited = message.extend();
  limited.expires = performance.now() + route.ask.deadline;
  return limited;
}

/** The longest that a clean stop waits for open requests. Kubernetes kills a process after thirty seconds. */
export const DRAIN_MILLISECONDS = 20_000;

/** Node replaces a longer timeout with 1 ms, so longer delays use several timeouts. */
export const LONGEST_TIMEOUT = 2 ** 31 - 1;
