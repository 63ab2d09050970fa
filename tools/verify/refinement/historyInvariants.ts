/** Checks a system's invariants over the history of its clients. */
import { type ExternalEvent, type Invariant, printPayload } from "../../../runtime/index.ts";
import { abbreviate, LONGEST_SENTENCE } from "../abbreviate.ts";
import type { Problem } from "../verdict.ts";

/** Enough for the longest explanation of `linearizable`. */
const EXPLAINING_LINES = 50;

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
    const failure = evaluateInvariant(
      () => holds(history),
      () => `The invariant ${JSON.stringify(name)} does not hold.`,
    );
    if (failure !== undefined) return { ...failure, trace: printHistory(history) };
  }
  return undefined;
}

/** Returns undefined if the invariant holds. The first line of an error that it throws continues the summary. */
export function evaluateInvariant(holds: () => boolean, summarise: () => string): Omit<Problem, "trace"> | undefined {
  try {
    return holds() ? undefined : { kind: "invariant", summary: summarise() };
  } catch (error) {
    const [first = "", ...rest] = String(error).split("\n");
    const explanation = rest
      .slice(0, EXPLAINING_LINES)
      .map((line) => abbreviate(line, LONGEST_SENTENCE))
      .join("\n")
      .trim();
    return {
      kind: "invariant",
      summary: `${summarise()} ${first}${/[.!?:]$/.test(first) ? "" : "."}`,
      ...(explanation !== "" && { explanation }),
    };
  }
}

function printHistory(history: readonly ExternalEvent[]): string[] {
  return history.map(({ kind, node, other, message, payload }) =>
    kind === "sent"
      ? `${node.id} sent ${message}(${abbreviate(printPayload(payload))}) to ${other.id}`
      : `${node.id} received ${message}(${abbreviate(printPayload(payload))}) from ${other.id}`,
  );
}
