/** Finds the messages that only one of the two systems has sent at quiescence. */
import type { Activation, LogicalMessage, SimulatedRun, Step } from "../../../simulator/index.ts";
import { printMessage } from "../../refinement/inFlight.ts";
import { asSent } from "../../refinement/sealedMessages.ts";
import { mayHaveLostSends } from "../../refinement/visibleRun.ts";

type Outgoing = Step["sent"][number];

export interface Unmatched {
  readonly rewritten: ReadonlySet<LogicalMessage>;
  readonly original: ReadonlySet<Outgoing>;
}

export const NOTHING_UNMATCHED: Unmatched = { rewritten: new Set(), original: new Set() };

/** Matches messages by content, earliest first, regardless of which activation sent them. */
export function findUnmatched(run: SimulatedRun, steps: ReadonlyMap<Activation, Step>): Unmatched {
  const sent = run.activations.flatMap(({ fragments }) => fragments.flatMap((fragment) => fragment.sent));
  const expected = [...steps.values()].flatMap((step) => step.sent);
  // A message that a fault suppressed counts as lost by the original's network.
  const excused = new Set([...steps].flatMap(([activation, step]) => (mayHaveLostSends(activation) ? step.sent : [])));
  const contentOfSent = (message: LogicalMessage): string => printMessage(message);
  const contentOfExpected = (message: Outgoing): string => printMessage(asSent(message));
  return {
    rewritten: new Set(without(sent, contentOfSent, expected.map(contentOfExpected))),
    original: new Set(
      without(expected, contentOfExpected, sent.map(contentOfSent)).filter((message) => !excused.has(message)),
    ),
  };
}

/** Returns the multiset difference of `items` and `others`. */
function without<T>(items: readonly T[], contentOf: (item: T) => string, others: readonly string[]): readonly T[] {
  const left = Map.groupBy(others, (content) => content);
  return items.filter((item) => left.get(contentOf(item))?.pop() === undefined);
}
