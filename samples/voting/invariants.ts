/** The properties that `riven verify` checks in every run. */
import type { ExternalEvent, Invariant, SnapshotInvariant } from "riven/runtime";
import { Leader } from "./protocol.ts";

/** Returns the ballots of the clients' messages with the given name, in order. */
function ballots(history: readonly ExternalEvent[], message: string): readonly string[] {
  return history
    .filter((event) => event.message === message)
    .map((event) => (event.payload as { readonly id: string }).id);
}

export const decidedOnce: Invariant = {
  name: "no ballot is decided twice",
  holds: (history) => {
    const decided = ballots(history, "decided");
    return new Set(decided).size === decided.length;
  },
};

export const decidedOnlyIfProposed: Invariant = {
  name: "every decided ballot was proposed",
  holds: (history) => {
    const proposed = new Set(ballots(history, "propose"));
    return ballots(history, "decided").every((id) => proposed.has(id));
  },
};

/** The last vote decides a ballot, so a stored ballot always lacks at least one vote. */
export const decidedOnlyWithEveryVote: SnapshotInvariant = {
  name: "a ballot is decided only with every vote",
  always: (nodes) => {
    const decided = new Set(ballots(nodes.history, "decided"));
    return nodes.all(Leader).every((leader) => {
      // TypeScript lets brackets read a private field.
      const needed = leader["participants"].size;
      return [...leader["votes"]].every(([id, voters]) => voters.size < needed && !decided.has(id));
    });
  },
};
