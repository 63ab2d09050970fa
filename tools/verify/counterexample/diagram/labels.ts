/** The text of diagram rows. */
import { coordinationKind, decodePayload, printInOrder, printPayload } from "../../../../runtime/index.ts";
import {
  nameOfTimer,
  type Access,
  type Activation,
  type ExternalStep,
  type LogicalMessage,
  type Fragment,
  type Step,
} from "../../../simulator/index.ts";
import { abbreviate } from "../../abbreviate.ts";
import type { Sent } from "../../refinement/sealedMessages.ts";
import type { Detail } from "./diagram.ts";

const LONGEST_DETAIL = 140;

/** Formats a message without truncation, for example `voted({ id: "b1" })`. */
export function formatMessage({ handler, payload }: Pick<LogicalMessage, "handler" | "payload">): string {
  return `${handler}(${printPayload(decodePayload(payload))})`;
}

/** Tests whether a difference names this message. Messages to external roles appear there in iteration order. */
export function isNamedIn(texts: readonly string[], { to, handler, payload }: Sent): boolean {
  const content = decodePayload(payload);
  return [printPayload, printInOrder].some((print) =>
    texts.includes(`${to.role}/${to.id}.${handler}(${print(content)})`),
  );
}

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

/** Labels a fragment of an activation that began on another instance. */
export function formatLaterFragment(ran: string, begun: string): string {
  const kind = coordinationKind(ran);
  if (kind !== undefined) return `${kind}, coordinating ${begun}`;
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

export function formatSend(message: Sent): string {
  return `sends ${formatMessage(message)} to ${message.to.id}`;
}

/** Lists what a fragment, or a step of the original, has done. */
export function formatEffects({ accesses, failure }: Fragment | Step, sent: readonly Sent[]): readonly string[] {
  const subject = failure?.stage === undefined ? "" : `the stage ${failure.stage} `;
  return [
    ...accesses.map(formatAccess),
    ...sent.map(formatSend),
    ...(failure === undefined ? [] : [`${subject}throws ${String(failure.error)}`]),
  ];
}

/** The row's `full` has the whole text. */
export function asDifference(text: string): Detail {
  return { text: abbreviate(text, LONGEST_DETAIL), mark: "difference" };
}
