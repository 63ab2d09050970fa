/**
 * Refusals of partial partitioning: handlers that every partition would have to run, and cannot.
 *
 * `{ main: { by: "id", into: 2 } }` is refused (RVN334) here, because the entry of `id + "!"` may be on another
 * partition:
 *
 *     @Ask() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 *     @Ask() begin() { this.epoch++; for (const id of [...this.rows.keys()]) this.rows.delete(id + "!"); }
 *
 * It is accepted once each iteration uses only its own entry:
 *
 *     @Ask() begin() { this.epoch++; for (const [id, n] of this.rows) if (n < this.epoch) this.rows.delete(id); }
 */
import { accessesBy, inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { originOf } from "../../../analysis/footprints/origins.ts";
import { faultyComparator, type Seal } from "../../../analysis/replication/seals.ts";
import { reasonParts, type ReasonKind } from "../../../model/reason.ts";
import { printTerm } from "../../../model/printTerm.ts";
import { ALL_INITIAL_TIMERS } from "../../../../decorators/conventions.ts";
import { isWhole } from "../../../analysis/replication/partitionedState.ts";
import type { StatePlacement } from "../../../analysis/replication/placeState.ts";
import type { PlacementBlocker } from "../../../analysis/replication/placementBlockers.ts";
import { type ReplicationBlocker, type ReplicationProblem } from "../../../analysis/replication/replicatedHandler.ts";
import { names } from "../../../analysis/quote.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import { findHandler, shapeOf, type Handler } from "../../../model/protocol.ts";
import type { PartitioningStep } from "../../rule.ts";
import type { SealBlocker } from "../sealing.ts";
import { explainAlias, explainInitialInput, isDueToAlias, refuseOpaquePartitioning } from "./keyRefusals.ts";
import { explainOrderedSend } from "./partitionedFifo.ts";
import { explainRecovery } from "./recoveryRefusals.ts";
import { describeInitialEntries, labelThrow, refuse, type PartitioningRefusal } from "./refusal.ts";
import { withSharing, withVolatileWrite } from "./sharedValues.ts";
import type { Inexact } from "../../../model/exact.ts";
import { isSameSpan } from "../../../model/span.ts";
import { verbOf } from "../../wording.ts";

export function refuseReplication(
  step: PartitioningStep,
  placement: StatePlacement,
  blocker: ReplicationBlocker,
): Diagnostic {
  const { reason, span, handler } = blocker;
  if (reason.kind === "opaque") return refuseUnclearReplication(step, placement, { why: reason.why, span, handler });
  if (reason.kind === "per-entry") {
    const isPeriodic = findHandler(step.role, handler)?.trigger.kind === "every";
    const refusal = explainRecovery({ kind: "recovery", handler, span, reason: reason.problem }, isPeriodic);
    return refuse(step, withReplicaWrite(step, placement, handler, refusal));
  }
  const refusal = {
    ...(explainArray(placement, blocker) ?? explainReplication(step, placement, handler, reason)),
    span,
  };
  if (reason.kind !== "keyed") return refuse(step, withReplicaWrite(step, placement, handler, refusal));
  return refuse(
    step,
    reason.write === undefined ? refusal : withSharing(step, reason.write, () => refusal, { isCause: true }),
  );
}

/** Begins the path of a refusal at the write that makes its handler run on every partition, if there is one. */
function withReplicaWrite(
  { role }: PartitioningStep,
  { replicas }: StatePlacement,
  name: string,
  refusal: PartitioningRefusal,
): PartitioningRefusal {
  const write = accessesBy(role, name).find(({ cell, write: by }) => by !== undefined && replicas.has(cell.field));
  if (write === undefined) return refusal;
  const what = `this writes \`${write.cell.field}\`, which has no key, so \`${name}\` must run on every partition`;
  const { path = [], label, span } = refusal;
  return { ...refusal, path: [{ what, span: write.span }, ...(path.length > 0 ? path : [{ what: label, span }])] };
}

/** No loop, list or count over an array can be divided among partitions, so the help for maps would not apply. */
function explainArray(
  { state }: StatePlacement,
  { handler, span, reason }: ReplicationBlocker,
): Omit<PartitioningRefusal, "span"> | undefined {
  if (reason.kind !== "other-entry" && reason.kind !== "reply-aggregates") return undefined;
  const field = accessesBy(state.role, handler)
    .filter((access) => isSameSpan(access.span, span))
    .map(({ cell }) => cell.field)
    .find((name) => state.fields.has(name) && shapeOf(state.role, name)?.kind === "array");
  if (field === undefined) return undefined;
  return {
    code: reason.kind === "other-entry" ? "RVN334" : "RVN302",
    summary: `\`${handler}\` uses the array \`${field}\` as a whole`,
    label: "the elements of an array have no keys by which to divide this",
    scenario: [`each partition would have its own \`${field}\`, and would miss the elements of the others.`],
    help: `store the elements per key in a \`Map\`.`,
  };
}

const HINTS: ReadonlyMap<ReasonKind | undefined, string> = new Map([
  ["continuation", "; if it calls `async` methods that wait for nothing, `await` each call at once"],
  ["try", "; a `try` may stay if its block sends nothing, uses no timer, and has no operation that may throw"],
]);

/** Says how to make a handler exact, if the reason has no fix of its own. */
function helpForInexact(kind: ReasonKind | undefined, { name, trigger }: Handler): string {
  if (kind !== "isolated") return `rewrite the marked part of \`${name}\`${HINTS.get(kind) ?? ""}`;
  return trigger.kind === "every"
    ? "put a `try` around the work for each key"
    : "for a total, keep a `Map` of numbers beside the entries, and convert each, as in `sizes.set(key, entry.size | 0)`";
}

/**
 * An inexact handler does not prevent partitioning by key, so the refusal leads with the state that needs replication.
 */
function refuseUnclearReplication(step: PartitioningStep, placement: StatePlacement, unclear: Inexact): Diagnostic {
  const { role } = step;
  const handler = findHandler(role, unclear.handler);
  const all = placement.replicated
    .flatMap((replicated) => inferFootprint(role, replicated).accesses)
    .filter(({ cell }) => cell.keys.length === 0);
  const writesReplica = ({ cell, write }: StateAccess): boolean =>
    write !== undefined && placement.replicas.has(cell.field);
  // The inexact handler is at fault if it has a reason of its own to run on every partition.
  const own = all.filter(
    (use) => use.handler === unclear.handler && (writesReplica(use) || !placement.replicas.has(use.cell.field)),
  );
  const access = own.find(writesReplica) ?? own[0] ?? all.find(writesReplica) ?? all[0];
  if (handler === undefined || access === undefined || inferFootprint(role, handler).opaque.length > 0)
    return refuseOpaquePartitioning(step, unclear);
  if (access.isDrawn === true) return refuse(step, explainInitialInput(access));
  const atUnclear = accessesBy(role, unclear.handler).filter(({ span }) => isSameSpan(span, unclear.span));
  const aliased = [access, ...atUnclear].find((use) => isDueToAlias(role, use));
  if (aliased !== undefined) return refuse(step, explainAlias(role, aliased));
  const { field } = access.cell;
  const { kind, what, fix } = reasonParts(unclear.why);
  const isReplica = placement.replicas.has(field);
  const label = `this would make \`${access.handler}\` run on every partition`;
  return refuse(step, {
    code: isReplica ? "RVN301" : "RVN302",
    summary: isReplica ? `\`${field}\` has no key` : `\`${access.handler}\` ${verbOf(access)} all of \`${field}\``,
    span: access.span,
    label,
    path: [
      { what: label, span: access.span },
      ...explainOpaque(unclear, `Riven cannot analyse this part of \`${handler.name}\` exactly`).path,
    ],
    scenario: [
      access.handler === handler.name
        ? `running a handler on every partition requires an exact analysis, but that code has ${what}.`
        : `Riven must then analyse \`${handler.name}\` exactly too, but that code has ${what}.`,
    ],
    help: `use \`${field}\` only under the key of the message, or ${fix ?? helpForInexact(kind, handler)}.`,
  });
}

export function refusePlacement(
  step: PartitioningStep,
  placement: StatePlacement,
  blocker: PlacementBlocker,
): Diagnostic {
  const refusal = { ...explainPlacement(step, placement, blocker), span: blocker.span };
  if (blocker.kind === "mixed-durability") return refuse(step, withVolatileWrite(step, blocker.volatile, refusal));
  return refuse(
    step,
    "handler" in blocker ? withReplicaWrite(step, placement, blocker.handler.name, refusal) : refusal,
  );
}

const COMBINATIONS = {
  "replica-from-entries": {
    label: "this write to a replica depends on partitioned entries",
    help: "compute this value without reading the entries, or store it in each entry.",
  },
  "not-a-union": {
    label: "this is not a plain collection of entries",
    help: "send the entries themselves, and let the receiver combine them.",
  },
  "reply-aggregates": {
    label: "the reply depends on these entries, and is neither a list nor a count of them",
    help: "return all entries that matter as a list that is sorted by key, and let the caller compute the result.",
  },
  "sent-by-entries": {
    label: "this send may depend on several entries at once",
    help: "send a message for each entry, or a list of the entries whatever it holds, and let the receiver decide.",
  },
  "two-ways": {
    label: "another send of this message depends on the entries in another way",
    help: "give each of these sends a message of its own.",
  },
  input: { label: "this differs between partitions", help: "let the sender put this value in the message." },
} as const;

function explainReplication(
  step: PartitioningStep,
  placement: StatePlacement,
  handler: string,
  reason: Exclude<ReplicationProblem, { readonly kind: "opaque" | "per-entry" }>,
): Omit<PartitioningRefusal, "span"> {
  const everywhere = whyEverywhere(step, placement, handler);
  switch (reason.kind) {
    case "keyed": {
      const ties = `this access ties \`${handler}\` to one partition`;
      if (reason.write === undefined)
        return {
          code: "RVN330",
          summary: `\`${handler}\` uses one key but also a whole collection`,
          label: ties,
          scenario: [
            `the entries of that collection lie on all partitions, and \`${handler}\` would see only those of its own.`,
          ],
          help: `split \`${handler}\` into a handler for the single entry and one for the whole collection.`,
        };
      const replica = `\`${reason.write.cell.field}\``;
      return {
        code: "RVN330",
        summary: `\`${handler}\` uses one key but also writes ${replica}`,
        label: `this writes ${replica}, which every partition replicates`,
        related: [{ message: ties, span: reason.access.span }],
        scenario: [
          `if \`${handler}\` changed ${replica} on its own partition only, the others would keep the old value. Running it on all partitions would defeat the partitioning.`,
        ],
        help: `keep ${replica} per key.`,
      };
    }
    case "replica-from-entries":
    case "not-a-union":
    case "reply-aggregates":
    case "sent-by-entries":
    case "two-ways":
    case "input":
      return {
        code: "RVN302",
        summary: `\`${handler}\` cannot run on each partition separately`,
        ...COMBINATIONS[reason.kind],
        scenario: [everywhere, "each partition would reach a result of its own, whereas the original node has one."],
      };
    case "reply-rounds":
      return {
        code: "RVN335",
        summary: `the sum that \`${handler}\` returns may depend on the order of the entries`,
        label: "these entries may hold fractions or very large numbers",
        scenario: [
          everywhere,
          "`(0.1 + 0.2) + 0.3` is not `0.1 + (0.2 + 0.3)`, so adding the sums of the partitions could change the last digits.",
        ],
        help: "store integers that change only by literals, sizes and lengths, or store `value | 0` if that is exact.",
      };
    case "reply-order": {
      const blocker = reason.sortBlocker && describeSortBlocker(reason.sortBlocker, "the list");
      return {
        code: "RVN335",
        summary: `the order of the entries that \`${handler}\` returns would change`,
        label: blocker?.label ?? "the caller can observe the order of these entries",
        scenario: [
          everywhere,
          "the original node lists entries in insertion order, which no partition knows for the entries of the others.",
        ],
        help: blocker?.help ?? sortByKey("the list"),
        planEdits: [{ kind: "any-order", component: step.component }],
      };
    }
    case "rejection":
      return {
        code: "RVN337",
        summary: `an error of \`${handler}\` may depend on the entries of one partition`,
        label: "this read precedes code that may throw, or a loop of the handler may throw",
        scenario: [
          everywhere,
          "the caller would receive the error of the first partition, which has seen only its own entries.",
        ],
        help: "check the request before reading the entries, and without a loop.",
      };
    case "async":
      return {
        code: "RVN337",
        summary: `the \`async\` handler \`${handler}\` uses a timer on every partition`,
        label: "this may run after an `await`",
        scenario: [
          everywhere,
          "a partition that repeats the handler after a crash would keep this timer, which the original node has lost.",
        ],
        help: `remove \`async\` and \`await\` from \`${handler}\` and the functions that it calls, since it waits for nothing.`,
      };
    case "unclear-entry":
      return {
        code: "RVN334",
        summary: `\`${handler}\` may not treat each entry independently`,
        label: "Riven cannot show that this depends only on the current entry",
        ...(isSameSpan(reason.value, reason.effect.span)
          ? {
              scenario: [
                everywhere,
                "Riven cannot follow how a part of this value is built, as for a copy that is made under a condition.",
              ],
              help: "use only the current entry, and store its values as they are.",
            }
          : {
              related: [
                { message: "the result of this code counts as depending on other entries", span: reason.value },
              ],
              scenario: [
                everywhere,
                "the variables that one loop changes count as depending on each other, and on whether it has ended early.",
              ],
              help: "use only the current entry, and do not leave the loop early. Count outside an inner loop, as in `n += list.filter(…).length`.",
            }),
      };
    case "other-entry":
      if (reason.effect.kind === "write" && reason.effect.operation === "set" && isWhole(reason.effect.cell))
        return {
          code: "RVN334",
          summary: `\`${handler}\` replaces all of \`${reason.effect.cell.field}\``,
          label: "Riven cannot show that each partition would keep exactly its own entries here",
          scenario: [everywhere, "the new collection could hold an entry that belongs to another partition."],
          help: "keep the collection, and change or delete its entries in a loop over it. To empty it, call `clear()` whatever it holds.",
        };
      return {
        code: "RVN334",
        summary: `\`${handler}\` does not update each entry independently`,
        label: "this involves more than the current entry of a loop",
        scenario: [everywhere, "this write could change, or depend on, an entry that lives on another partition."],
        help: `make \`${handler}\` loop over all entries without exiting early, and use only the current entry in each iteration.`,
      };
    case "throws":
      return {
        code: "RVN337",
        summary: `\`${handler}\` may throw on only some partitions`,
        label: labelThrow(reason.site.why),
        scenario: [
          everywhere,
          "a partition that throws would skip the rest of the handler, while the others would run it.",
        ],
        help: `${reason.site.fix ?? "avoid the exception, or make it depend only on the message and on state without keys"}.`,
      };
    case "journal":
    case "timer": {
      const [action, result] =
        reason.kind === "journal"
          ? ["appends to a journal", "record would be appended"]
          : ["uses a shared timer", "timer would be set or cleared"];
      return {
        code: "RVN338",
        summary: `\`${handler}\` ${action} on every partition`,
        label: "this must happen once, not once per partition",
        scenario: [everywhere, `the ${result} ${String(step.partitions)} times instead of once.`],
        help: `move this statement to a handler that runs on one partition.`,
      };
    }
    case "fifo":
      return {
        code: "RVN312",
        summary: `\`${handler}\` would lose its \`@Fifo\` order`,
        label: "messages to this handler would pass through a coordinator",
        scenario: [
          everywhere,
          `a later ordered message from the same sender could bypass the coordinator and be handled before \`${handler}\`.`,
        ],
        help: `remove \`@Fifo\` if the order does not matter.`,
      };
  }
}

/** Returns the note that explains why every partition must run a handler. */
function whyEverywhere({ role }: PartitioningStep, placement: StatePlacement, name: string): string {
  const accesses = accessesBy(role, name);
  const written = accesses.filter(({ cell, write }) => write !== undefined && placement.replicas.has(cell.field));
  const fields = [...new Set(written.map(({ cell }) => cell.field))];
  const why =
    fields.length === 0 ? "uses a whole collection" : `writes ${names(fields)}, which every partition replicates`;
  return `\`${name}\` must run on all partitions because it ${why}.`;
}

function explainPlacement(
  step: PartitioningStep,
  placement: StatePlacement,
  blocker: PlacementBlocker,
): Omit<PartitioningRefusal, "span"> {
  const replicated = names(placement.replicated.map(({ name }) => name));
  switch (blocker.kind) {
    case "mixed-durability": {
      const shape = shapeOf(step.role, blocker.volatile);
      const mayHoldTimers = (shape?.kind === "map" ? shape.value : shape)?.kind === "opaque";
      const usesBoth = [...placement.replicated, ...placement.others].some((handler) => {
        const fields = inferFootprint(step.role, handler).accesses.map(({ cell }) => cell.field);
        return fields.includes(blocker.volatile) && fields.includes(blocker.durable);
      });
      const otherwise = usesBoth
        ? `move ${replicated} and its state to another class, or remove \`${blocker.volatile}\``
        : "move it and its handlers to another class";
      return {
        code: "RVN336",
        summary: "it mixes durable and volatile state",
        label: `\`${blocker.volatile}\` is volatile, but \`${blocker.durable}\` is durable`,
        scenario: [
          `${replicated} must run on all partitions. If the node crashes midway, the remaining partitions catch up after the restart, when \`${blocker.volatile}\` is already lost.`,
        ],
        help: mayHoldTimers
          ? `if \`${blocker.volatile}\` holds the results of \`setTimeout\`, replace it by \`timers()\` and an \`@After\` handler. Otherwise, ${otherwise}.`
          : `mark \`${blocker.volatile}\` as \`@Durable()\` if it holds only data. Otherwise, ${otherwise}.`,
      };
    }
    case "observed-restart":
      return {
        code: "RVN336",
        summary: "it depends on an identity that is not durable",
        label: `this is ${blocker.why}`,
        scenario: [
          `${replicated} must run on all partitions. If the node crashes midway, the remaining partitions catch up after the restart, when that identity is already lost.`,
        ],
        help: "store copies of received and constant objects, or compare them by a property such as an id.",
      };
    case "deeper-key": {
      const { handler, cell } = blocker.access;
      return {
        code: "RVN334",
        summary: `\`${cell.field}\` is not partitioned by its outer key`,
        label: `\`${handler}\` uses whole entries of \`${cell.field}\` here`,
        scenario: [
          `one entry of \`${cell.field}\` would be split across partitions, and \`${handler}\` would treat each piece as the whole entry.`,
        ],
        help: `make the routing key the outer key of \`${cell.field}\`, or stop using the whole collection in \`${handler}\`.`,
      };
    }
    case "two-ways": {
      const { handler, cell } = blocker.access;
      return {
        code: "RVN334",
        summary: `\`${cell.field}\` and \`${blocker.other}\` are partitioned differently`,
        label: `\`${handler}\` uses \`${cell.field}\` together with \`${blocker.other}\``,
        scenario: [
          `the entries of \`${cell.field}\` and \`${blocker.other}\` for one key could live on different partitions, so \`${handler}\` would find one without the other.`,
        ],
        help: `key \`${cell.field}\` and \`${blocker.other}\` in the same way.`,
      };
    }
    case "initial-entries": {
      return {
        code: "RVN340",
        summary: describeInitialEntries(blocker),
        label: `every partition would start with ${blocker.isKnown ? "these entries" : "whatever this receives"}`,
        scenario: [
          `${replicated} must run on all partitions, so each initial entry of \`${blocker.field}\` would be processed once per partition instead of once.`,
        ],
        help: blocker.isKnown
          ? `initialise \`${blocker.field}\` as an empty collection, and add the entries in handlers.`
          : `create \`${blocker.field}\` in the class as an empty collection, instead of receiving or computing it. Add any entries in handlers.`,
      };
    }
    case "recovery": {
      const { handler, span } = blocker;
      const refusal = explainRecovery({
        kind: "recovery",
        handler: handler.name,
        span,
        reason: { kind: "outside-loop" },
      });
      return { ...refusal, label: "this does not belong to a single partitioned entry" };
    }
    case "forwards": {
      const { name } = blocker.handler;
      return {
        code: "RVN338",
        summary: `\`${name}\` is split across components`,
        label: "the plan runs some of this handler in another component",
        scenario: [
          whyEverywhere(step, placement, name),
          `each forward between its fragments would happen ${String(step.partitions)} times instead of once.`,
        ],
        help: `change \`moves\` so that all of \`${name}\` runs in one component.`,
      };
    }
    case "one-shot": {
      const { name } = blocker.handler;
      return {
        code: "RVN338",
        summary: `the timer handler \`${name}\` writes replicated state`,
        label: "a one-shot timer fires on one partition only",
        scenario: [
          `\`${name}\` would update the replica on its own partition, and the other replicas would become stale.`,
        ],
        help: `make the change in an \`@Every\` handler.`,
      };
    }
    case "start": {
      const { name } = blocker.handler;
      return {
        code: "RVN338",
        summary: `the start handler \`${name}\` needs all partitions`,
        label: "this handler must run before any message",
        scenario: [
          whyEverywhere(step, placement, name),
          `a partition could handle a message before the coordinator tells it to run \`${name}\`.`,
        ],
        help: `${blocker.handler.body?.continues === undefined ? "set these values in the field initialisers" : "make a periodic task an `@Every()` method"}.`,
      };
    }
    case "timer":
      return {
        code: "RVN338",
        summary: `${blocker.handler.name === ALL_INITIAL_TIMERS ? "a timer of the constructor" : `a timer of \`${blocker.handler.name}\``} needs all partitions`,
        label: "this timer fires on one partition only",
        scenario: [
          whyEverywhere(step, placement, blocker.handler.name),
          "a callback can run on every partition only if the constructor starts it, and starts only intervals that no handler clears or refreshes.",
        ],
        help: "start the task in the constructor with `setInterval`, and clear it in no handler. A node's timers end when the node stops.",
      };
    case "ordered-send":
      return explainOrderedSend(blocker.handler.name);
  }
}

export function refuseSealing(step: PartitioningStep, { send, seal, receiver, seen }: SealBlocker): Diagnostic {
  if (seen?.why !== undefined)
    return refuseOpaquePartitioning(step, { handler: `${receiver}.${seen.handler}`, why: seen.why, span: seen.span });
  const column = `\`${seal.column.path.join(".")}\``;
  const source = seen?.field === undefined ? column : `\`${seen.field}\`, which inherits it from ${column}`;
  const { effect } = send;
  const body = findHandler(step.role, send.handler)?.body;
  const built =
    body &&
    (faultyComparator(body, seal) ?? originOf(body, effect.id, (term) => printTerm(term) === printTerm(seal.term)));
  const sortBlocker = seal.sortBlocker && describeSortBlocker(seal.sortBlocker, column);
  const observer =
    seen === undefined
      ? `\`${receiver}\` is external, so it can observe the order of ${column}`
      : `\`${receiver}.${seen.handler}\` depends on the order of ${source}`;
  // A sender that sorts has meant to fix the order, so its comparator is what must change.
  const [primary, ...related] =
    sortBlocker === undefined
      ? [
          { message: observer, span: seen?.span ?? effect.span },
          ...(seen === undefined
            ? []
            : [{ message: `each partition sends its own entries of ${column} here`, span: effect.span }]),
        ]
      : [
          { message: sortBlocker.label, span: built ?? effect.span },
          ...((seen ?? built) === undefined ? [] : [{ message: observer, span: seen?.span ?? effect.span }]),
        ];
  return refuse(step, {
    code: "RVN335",
    summary: `the order of ${column} in \`${effect.message}\` would change`,
    span: primary.span,
    label: primary.message,
    related,
    scenario: [
      `${column} would be merged partition by partition, so \`${receiver}\` could see a newer entry before an older one. The original node lists entries in insertion order.`,
    ],
    help: sortBlocker?.help ?? sortByKey(column),
    planEdits: [{ kind: "any-order", component: step.component }],
  });
}

function sortByKey(column: string): string {
  return `sort ${column}, last by the key of each entry, which its elements must hold: \`a.key - b.key\` for numbers, or \`a.key < b.key ? -1 : 1\` for strings (\`localeCompare\` has ties).`;
}

export function describeSortBlocker(
  sortBlocker: NonNullable<Seal["sortBlocker"]>,
  column: string,
): { readonly label: string; readonly help?: string } {
  switch (sortBlocker) {
    case "ties":
      return {
        label: `Riven cannot show that this sort ends with the key of each entry, so two entries of ${column} could tie`,
        help: `${sortByKey(column)} A property counts as the key if every handler that stores an entry sets it to that key, as in \`set(id, { ...entry, id })\`.`,
      };
    case "unreadable":
      return {
        label: "Riven cannot read an order from this comparator",
        help: "compare at most four strings or numbers, using only `-`, `<`, `>` and `===`, and end with the key of the entry: `b.count - a.count || (a.key < b.key ? -1 : 1)`. No part of the comparator may use `localeCompare`.",
      };
    case "incomparable":
      return {
        label: `${column} is sorted by a value that may be NaN, missing or of another type`,
        help: "sort only by values that every listed entry holds: strings, readings of the clock, and numbers that are stored as they arrive or change by a constant. A sum of two arbitrary numbers can be NaN.",
      };
    case "changed":
      return {
        label: `${column} is sorted by a value that the handler changes before it sends the elements`,
        help: `change the entries before you list and sort them, or after you have sent or returned ${column}.`,
      };
    case "several":
      return {
        label: `${column} is filled in several places or in a nested loop, so Riven cannot show that the sort has no ties`,
        help: `build ${column} with one \`filter\`, or with one \`push\` in one loop. In place of a nested loop, list one record per entry, such as \`{ key, items }\`, sort by \`key\`, and let the receiver flatten them.`,
      };
    case "dropped":
      return {
        label: `${column} is sorted by a value that Riven cannot find in its elements`,
        help: `keep every value that the comparator uses in the elements of ${column}. In place of a rest pattern, name the properties to keep.`,
      };
  }
}
