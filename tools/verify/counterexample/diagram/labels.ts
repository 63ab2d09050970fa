/** Parts of a run in few words, as they stand in a row. */
import { coordinationKind, decodePayload } from "../../../../runtime/index.ts";
import {
  nameOfTimer,
  type Access,
  type Activation,
  type ExternalStep,
  type LogicalMessage,
} from "../../../simulator/index.ts";
import { printInOrder, printPayload } from "../../printPayload.ts";
import type { Sent } from "../../refinement/sealedMessages.ts";

/** `voted({ id: "b1" })`, however long. */
export function formatMessage({ handler, payload }: Pick<LogicalMessage, "handler" | "payload">): string {
  return `${handler}(${printPayload(decodePayload(payload))})`;
}

/** Tests whether a difference names this message. It prints messages to external roles with their order of properties. */
export function isNamedIn(texts: readonly string[], { to, handler, payload }: Sent): boolean {
  const content = decodePayload(payload);
  return [printPayload, printInOrder].some((print) =>
    texts.includes(`${to.role}/${to.id}.${handler}(${print(content)})`),
  );
}

/** What started an activation. */
export function formatCause({ cause, handler }: Activation): string {
  switch (cause.kind) {
    case "message":
      return formatMessage(cause.message);
    case "timer":
      return `timer ${cause.timer === undefined ? handler : nameOfTimer(cause.timer)}${cause.atQuiescence ? ", at quiescence" : ""}`;
    case "start":
      return `${handler}, at startup`;
    case "recover":
      return `${handler}, during recovery`;
  }
}

export function formatStep({ event, message }: ExternalStep): string {
  return `${event.kind === "sent" ? "sends" : "receives"} ${formatMessage(message)}`;
}

/** What a part ran of an activation that had begun elsewhere. */
export function formatLaterFragment(ran: string, begun: string): string {
  const kind = coordinationKind(ran);
  if (kind !== undefined) return `${kind}, so that all partitions run ${begun}`;
  return ran === begun ? `${ran}, replicated` : `${ran}, forwarded`;
}

export function formatAccess({ cell, kind, value }: Access): string {
  switch (kind) {
    case "read":
      return `reads ${cell.name}: ${value}`;
    case "write":
      return cell.aspect === "order" ? `changes ${cell.name}` : `sets ${cell.name} to ${value}`;
    case "commute":
      return `changes ${cell.name}`;
  }
}
