/**
 * Words the proof of a partial partitioning: which fields have replicas, which handlers run on all partitions, and
 * which partitions send their messages. This file decides nothing; checkPlacement.ts finds the blockers.
 */
import { names } from "../../analysis/quote.ts";
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import type { StatePlacement } from "../../analysis/replication/placeState.ts";
import type { Proof, ReplicatedSend } from "../../model/component.ts";
import type { Handler } from "../../model/protocol.ts";
import type { PartitioningStep } from "../rule.ts";
import type { PlacementCandidate } from "./placementCandidates.ts";

/** @param keyed The proof of the keyed handlers, under the name of the same rule. */
export function proveReplication(
  step: PartitioningStep,
  { placement, everywhere }: PlacementCandidate,
  keyed: Proof,
): Proof {
  const { replicas } = placement;
  const together = everywhere.map(({ handler }) => handler.name);
  const perEntry = everywhere.filter(({ isPerEntry }) => isPerEntry);
  return {
    rule: keyed.rule,
    statement:
      replicas.size === 0
        ? `${names(together)} ${together.length === 1 ? "runs" : "run"} on all partitions of \`${step.component}\`. Every other message accesses only state that belongs to its routing key.`
        : `Every partition of \`${step.component}\` has a replica of ${names([...replicas])}. All other state is partitioned by the routing key.`,
    facts: [
      ...everywhere.map(({ handler }) => replicationFact(step, handler, replicas)),
      ...everywhere.flatMap(({ handler, sends }) =>
        Object.entries(sends).map(([message, send]) => sendFact(handler, message, send)),
      ),
      ...perEntry.map(
        ({ handler }) =>
          `Each iteration of \`${handler.name}\` uses only its own entry, so its timers, requests and continuations belong to that key.`,
      ),
      ...keyed.facts,
      ...readerFacts(step, placement),
    ],
  };
}

function readerFacts({ role }: PartitioningStep, { replicas, others }: StatePlacement): readonly string[] {
  const readers = others.filter((handler) =>
    inferFootprint(role, handler).accesses.some(({ cell }) => replicas.has(cell.field)),
  );
  if (readers.length === 0) return [];
  const verb = readers.length === 1 ? "reads" : "read";
  return [`${names(readers.map(({ name }) => name))} only ${verb} the local replica of ${names([...replicas])}.`];
}

function replicationFact({ role }: PartitioningStep, handler: Handler, replicas: ReadonlySet<string>): string {
  const writes = inferFootprint(role, handler).accesses.filter(
    ({ cell, write }) => write !== undefined && replicas.has(cell.field),
  );
  if (handler.trigger.kind === "recover")
    return `A coordinator logs each run of \`${handler.name}\`, so that every partition applies it once, even across a second crash.`;
  const changed = [...new Set(writes.map(({ cell }) => cell.field))];
  const why = changed.length === 0 ? "uses a whole collection" : `writes ${names(changed)}`;
  return `\`${handler.name}\` ${why}, so a coordinator pauses all partitions and runs it on each, in one global order.`;
}

function sendFact({ name }: Handler, message: string, send: ReplicatedSend): string {
  switch (send.kind) {
    case "once":
      return `In \`${name}\`, \`${message}\` depends on no partitioned state, so only the first partition sends it.`;
    case "each":
      return `In \`${name}\`, \`${message}\` is sent once per entry, so each partition sends it for its own entries.`;
    case "sealed": {
      if (message === "reply")
        return `\`${name}\` returns sorted lists or counts of entries. Each partition answers for its own entries, and the caller's runtime merges the answers.`;
      const columns = names(send.columns.map(({ path }) => path.join(".")));
      return `In \`${name}\`, \`${message}\` lists all entries in ${columns}. Each partition sends its own entries, and the receiver merges them into one message.`;
    }
  }
}
