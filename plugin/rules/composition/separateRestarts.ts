/**
 * `restart: "alone"` lets a partition restart while the others keep their state. It weakens the specification: besides
 * crashing as a whole, the original may crash **for a set of keys**. It then loses the volatile entries, the timers,
 * the continuations and the unsynced writes under those keys, and runs the iterations of its recovery handlers for them.
 *
 * Accepts `{ main: { by: "id", into: 2, restart: "alone" } }` if all state has a key:
 *
 *     @Ask() take(m: { id: string }) { this.seen.add(m.id); }
 *
 * Refuses it (RVN385) with a field that every partition replicates, because one restart would reset only one replica:
 *
 *     @Ask() take(m: { id: string }) { if (!this.isClosed) this.seen.add(m.id); }
 *     @Ask() close() { this.isClosed = true; }
 *
 * Precondition:
 * - The role is one partitioned component, and at most a front. There are no forwards, whose channels would have state
 *   at both ends.
 * - There is no coordinator, and hence no replica, round, loan or merged number.
 * - Every mutable field has a key position.
 * - No handler is `@Fifo`. A sender's order is a promise about the node, whose restart the sender could not observe.
 * - Only messages, one-shot timers and recovery trigger handlers. A start handler or a periodic timer speaks for the
 *   whole node, but runs on the first partition: it would not announce the restart of another one.
 *
 * τ(a) is the instant at which the only fragment of a ran, as for co-hashing. The crash for the keys of a partition p
 * takes effect when p restarts.
 * - Conflict order. The crash writes only cells under p's keys. Only activations on p access those, and they ran
 *   before or after it. The writes that it loses are a suffix of p's log, which no other partition has read.
 * - Causal order. The crash consumes and sends nothing, and the timers that it cancels were armed on p. The iterations
 *   of a recovery handler pass nothing to each other (coHashing.ts), so those of p can run without the others, and they
 *   are the first thing that p runs. A message that p had not handled is an omission. A front is part of the network.
 * - External order. An output leaves p after the records that it depends on are stable, so none reveals a lost write.
 * - Channel order. There is none.
 */
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Partitioning } from "../../model/component.ts";
import { findHandler, type Handler, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { headline, requestedAt } from "../wording.ts";

export const separateRestarts: CompositionRule = {
  name: "separate restarts",
  needsValidPlan: true,
  check,
};

interface Blocker {
  readonly span: Span;
  readonly label: string;
  readonly scenario: string;
}

function check({ role, plan, components }: Composition): readonly Diagnostic[] {
  const request = plan.components.find(({ restart }) => restart !== undefined);
  const partitioning = components.find(({ name }) => name === request?.name)?.partitioning;
  if (request === undefined || partitioning === undefined) return [];
  const others = components
    .filter(({ name }) => name !== request.name)
    .map(({ name }) => ({
      span: plan.components.find((requested) => requested.name === name)?.nameSpan ?? role.nameSpan,
      label: `part of the role runs in \`${name}\``,
      scenario: `\`${name}\` would go on with state or forwards that the restarted partition has forgotten.`,
    }));
  const [blocker] = [
    ...others,
    ...findRounds(role, partitioning),
    ...role.handlers.flatMap(findSharedTrigger),
    ...findStateWithoutKey(role, partitioning),
  ];
  if (blocker === undefined) return [];
  const { span, label, scenario } = blocker;
  const message = headline(
    `the partitions of \`${request.name}\` cannot restart alone`,
    "the partitions cannot restart alone",
  );
  const related = requestedAt(request.restart, "that");
  return [createDiagnostic("RVN385", message, span, { label, related, scenario: [scenario] })];
}

function findRounds(role: Role, { replication }: Partitioning): readonly Blocker[] {
  if (replication === undefined) return [];
  const replica = role.fields.find(({ name }) => replication.fields.includes(name));
  if (replica !== undefined) {
    const scenario = `after one partition has restarted, its replica of \`${replica.name}\` could differ from the others.`;
    return [{ span: replica.nameSpan, label: "every partition has a replica of this field", scenario }];
  }
  const [borrower] = Object.keys(replication.borrowing?.handlers ?? {});
  const name = borrower ?? Object.keys(replication.handlers)[0] ?? "";
  return [
    {
      span: (findHandler(role, name) ?? role).nameSpan,
      label: `this handler ${borrower === undefined ? "runs on" : "borrows state from"} all partitions`,
      scenario: `a partition could restart during \`${name}\`, which would then take effect on only some of them.`,
    },
  ];
}

function findSharedTrigger({ name, nameSpan: span, trigger }: Handler): readonly Blocker[] {
  switch (trigger.kind) {
    case "after":
    case "recover":
    case "stage":
      return [];
    case "message": {
      const scenario =
        "a partition could forget a sender's earlier messages, while the node seems not to have restarted.";
      return trigger.fifo ? [{ span, label: "this handler has an ordered channel", scenario }] : [];
    }
    case "start":
    case "every": {
      const scenario = `\`${name}\` runs on the first partition, so it would not show that another has stopped or restarted.`;
      return [{ span, label: "this acts for the whole node", scenario }];
    }
  }
}

function findStateWithoutKey(role: Role, { positions }: Partitioning): readonly Blocker[] {
  return role.handlers
    .flatMap((handler) => inferFootprint(role, handler).accesses)
    .filter(({ cell }) => !Object.hasOwn(positions, cell.field))
    .map(({ cell, span }) => ({
      span,
      label: `\`${cell.field}\` has no key`,
      scenario: `\`${cell.field}\` describes the whole node, but would be reset only when one particular partition restarts.`,
    }));
}
