/**
 * Resolves the names in a plan's `network`. Accepts `{ unordered: "Client.counted", unlessSame: "id" }` for:
 *
 *     abstract counted(m: { id: string; n: number }): void;
 *
 * Refuses it (RVN450) if the message or the column has another name.
 */
import { keyPathsOf } from "../analysis/paths/commutation.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { suggestName } from "../diagnostics/nearestName.ts";
import type { Protocol } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { isAmong, messageTypesOf, printMessageType, type MessageType } from "../model/unorderedMessages.ts";
import { headline } from "./wording.ts";

export function refuseUnknownMessages(protocol: Protocol, [plan]: readonly RequestedPlan[]): readonly Diagnostic[] {
  const types = messageTypesOf(protocol);
  return (plan?.network?.entries ?? []).flatMap(({ unordered, with: others = [], unlessSame = [], span }) =>
    [...new Set([...unordered, ...others])].flatMap((name) => {
      const named = types.filter((type) => isAmong(type, [name]));
      if (named.length === 0) {
        const message = headline(`the protocol has no message \`${name}\``, "the protocol has no such message");
        return createDiagnostic("RVN450", message, span, { label: "unknown message", help: suggest(name, types) });
      }
      const columns = named.map(({ handler }) => keyPathsOf(handler)).reduce((a, b) => a.filter((c) => b.includes(c)));
      return unlessSame
        .filter((column) => !columns.includes(column))
        .map((column) => {
          const message = headline(`\`${name}\` has no key column \`${column}\``, "a message lacks this key column");
          const help = suggestName(column, columns) ?? "name a column that all messages of this entry have.";
          return createDiagnostic("RVN450", message, span, { label: "unknown column", help });
        });
    }),
  );
}

function suggest(name: string, types: readonly MessageType[]): string {
  const unqualified = types.find(({ handler }) => handler.name === name);
  if (unqualified !== undefined) return `name its receiver too, as in \`${printMessageType(unqualified)}\`.`;
  const names = types.map((type) => printMessageType(type));
  return suggestName(name, names) ?? "write `Role.handler` with the receiver's role, or `reply to Role.handler`.";
}
