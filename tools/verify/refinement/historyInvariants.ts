/** Checks a system's invariants over the history of its clients. */
import { type ExternalEvent, type Invariant, printPayload } from "../../../runtime/index.ts";
import { abbreviate } from "../abbreviate.ts";
import type { Problem } from "../verdict.ts";

/** Attributes a violated invariant to the protocol. Use it only for a run that refines the original. */
export function blameProtocol(violated: Problem | undefined): Problem | undefined {
  return (
    violated && {
      ...violated,
      summary: `${violated.summary} The original violates it too, so the bug is in the protocol itself.`,
    }
  );
}

/** Finds the first invariant that a history violates. An invariant that throws counts as violated. */
export function findViolatedInvariant(
  invariants: readonly Invariant[],
  history: readonly ExternalEvent[],
): Problem | undefined {
  for (const { name, holds } of invariants) {
    const reason = evaluateInvariant(() => holds(history));
    if (reason !== undefined) {
      return {
        kind: "invariant",
        summary: `The invariant ${JSON.stringify(name)} does not hold.${reason}`,
        trace: printHistory(history),
      };
    }
  }
  return undefined;
}

/** Returns undefined if the invariant holds. Otherwise returns a suffix for the summary: the thrown error, or "". */
export function evaluateInvariant(holds: () => boolean): string | undefined {
  try {
    return holds() ? undefined : "";
  } catch (error) {
    const text = String(error);
    return ` ${text}${/[.!?]$/.test(text) ? "" : "."}`;
  }
}

function printHistory(history: readonly ExternalEvent[]): string[] {
  return history.map(({ kind, node, other, message, payload }) =>
    kind === "sent"
      ? `${node.id} sent ${message}(${abbreviate(printPayload(payload))}) to ${other.id}`
      : `${node.id} received ${message}(${abbreviate(printPayload(payload))}) from ${other.id}`,
  );
}
