/**
 * Explains a stale read: a message that an activation caused reaches the downstream component before its forward does.
 *
 * `{ store: { moves: ["get"] } }` is refused (RVN215) here, because a client may react to `got` with a `get`:
 *
 *     @On() put(m: { id: string }, from: Ref<Client>) { this.rows.set(m.id, ++this.count); from.got({ n: 0 }); }
 *     @On() get(m: { id: string }, from: Ref<Client>) { from.got({ n: this.rows.get(m.id) ?? 0 }); }
 *
 * It is accepted once `store` has `hold: true`, which delays `got` until the forward has been applied.
 *
 * The plans of these examples declare the network unordered.
 */
import { accessesBy } from "../../../analysis/footprints/inferFootprints.ts";
import type { MessageHop } from "../../../analysis/footprints/inferMessageFlow.ts";
import { list } from "../../../analysis/quote.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { findHandler } from "../../../model/protocol.ts";
import type { DecouplingStep, OtherComponent } from "../../rule.ts";
import type { Split } from "../../split.ts";
import { headline, relatedAt, requestedAt } from "../../wording.ts";

export function refuseStaleAfterReply(
  step: DecouplingStep,
  split: Split,
  from: OtherComponent,
  path: readonly MessageHop[],
): Diagnostic {
  const { role, component } = step;
  const [first] = path;
  const last = path.at(-1);
  if (first === undefined || last === undefined) throw new Error("A message-flow path cannot be empty.");
  const sender = senderOf(first.from);
  // The scenario is clearest if the handler that sends the first message is the one that forwards.
  const slice = split.slices.find(({ handler }) => handler === sender) ?? split.slices[0];
  const forwarder = slice?.handler ?? sender;
  const input = findHandler(role, last.to.handler);
  const reads = accessesBy(split.receiver.role, last.to.handler);
  const found = reads.find(({ cell }) => step.owned.includes(cell.field));
  const field = found?.cell.field ?? step.owned[0] ?? "";
  const reader = last.to.handler;
  const use = found === undefined ? "runs" : `uses \`${field}\``;
  return createDiagnostic(
    "RVN215",
    headline(`\`${reader}\` could see a stale \`${field}\` in \`${component}\``, `\`${reader}\` could see stale state`),
    first.from.span,
    {
      path: [
        ...relatedAt(slice?.slice.region.span, `this is forwarded to \`${component}\``),
        {
          message: `this can leave \`${from.name}\` before the forward reaches \`${component}\``,
          span: first.from.span,
        },
        ...relatedAt(found?.span ?? input?.nameSpan, `\`${reader}\` ${use} in \`${component}\``),
      ].map(({ message, span }) => ({ what: message, span })),
      related: requestedAt(slice?.fragment.request ?? step.handlers[0]?.request, `\`${component}\``),
      scenario: [
        `while the forward from \`${forwarder}\` is in flight, ${list(path.map(describeHop), "and then")}.`,
        `\`${component}\` would handle \`${reader}\` without the update from \`${forwarder}\`, which the original node has already applied.`,
      ],
      planEdits: [{ kind: "hold", component }],
      help: `keep \`${reader}\` and \`${forwarder}\` in one component.`,
    },
  );
}

function senderOf(sender: MessageHop["from"]): string {
  return sender.kind === "external" ? sender.role : sender.handler;
}

function describeHop({ from, to }: MessageHop): string {
  const origin = from.kind === "external" ? `\`${from.role}\`` : `\`${from.role}.${from.handler}\``;
  if (from.kind === "reply") return `${origin} replies to \`${to.role}\``;
  return `${origin} ${from.kind === "external" ? "may send" : "sends"} \`${to.handler}\` to \`${to.role}\``;
}
