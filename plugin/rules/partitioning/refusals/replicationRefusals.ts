/** Why a part of the state cannot have a copy on every partition, in words. */
import type { DivisionBlocker } from "../../../analysis/replication/divisionBlockers.ts";
import type { Division } from "../../../analysis/replication/divideState.ts";
import type { ReplicationBlocker } from "../../../analysis/replication/replicatedHandler.ts";
import { inferFootprint } from "../../../analysis/footprints/inferFootprints.ts";
import { names, quote } from "../../../analysis/quote.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Code } from "../../../diagnostics/catalog.ts";
import type { Diagnostic, Related } from "../../../diagnostics/diagnostic.ts";
import { printEffect } from "../../../model/effect.ts";
import { findHandler } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import type { SealBlocker } from "../sealing.ts";
import type { Spreading } from "../../rule.ts";
import { refuseOpaquePartitioning } from "./keyRefusals.ts";
import { askedFor, quoteAccess, verbOf } from "../../wording.ts";

interface Reason {
  readonly code: Code;
  /** Completes "`main` cannot be partitioned: ". */
  readonly because: string;
  readonly related?: readonly Related[];
  readonly scenario: readonly string[];
  readonly help: string;
}

export function refuseReplication(step: Spreading, division: Division, blocker: ReplicationBlocker): Diagnostic {
  const { reason, span, handler } = blocker;
  if (reason.kind === "opaque") return refuseOpaquePartitioning(step, { why: reason.why, span, handler });
  return refuse(step, span, reasonOf(step, division, handler, reason));
}

function refuse(step: Spreading, span: Span, { code, because, related = [], scenario, help }: Reason): Diagnostic {
  return createDiagnostic(code, `\`${step.component}\` cannot be partitioned: ${because}`, span, {
    related: [...related, ...askedFor(step.by?.span ?? step.request, "the partitions")],
    scenario,
    help,
  });
}

type Understood = Exclude<ReplicationBlocker["reason"], { readonly kind: "opaque" }>;

function reasonOf(step: Spreading, division: Division, handler: string, reason: Understood): Reason {
  const everywhere = `\`${handler}\` ${whyEverywhere(step, division, handler)}, so every partition runs it`;
  const { protocol } = step;
  switch (reason.kind) {
    case "keyed": {
      const copy = reason.write?.cell.field ?? "";
      const entry = quoteAccess(protocol, reason.access);
      return {
        code: "RVN330",
        because:
          `\`${copy}\` would be a copy on every partition, and \`${handler}\` changes it whenever it comes to ${entry}, which is on one: ` +
          "every such message would run on all partitions, and nothing would be spread.",
        related:
          reason.write === undefined
            ? []
            : [{ message: `This changes \`${copy}\`, of which the node has one.`, span: reason.write.span }],
        scenario: [
          `\`${handler}\` runs on partition 0 and changes \`${copy}\` there; partition 1 does not hear of it.`,
          `\`${handler}\` runs on partition 1, for another key, and still finds the old \`${copy}\`: one node would have found the new one.`,
        ],
        help:
          `Change \`${copy}\` only in handlers that touch no single entry (${names(division.replicated.filter(({ name }) => name !== handler).map(({ name }) => name))}), and only compare with it in \`${handler}\`: ` +
          `what is below is ignored, and where it could be above, answer with a rejection instead of changing \`${copy}\`.`,
      };
    }
    case "replica-from-entries": {
      const copy = reason.effect.kind === "write" ? reason.effect.cell.field : "";
      return {
        code: "RVN331",
        because: `${everywhere}, and ${quote(protocol, reason.effect.span, printEffect(reason.effect))} makes \`${copy}\` depend on entries, of which each partition has its own.`,
        scenario: [
          `\`${handler}\` runs on partition 0, and on partition 1; each looks at its own entries.`,
          `\`${copy}\` has two values from then on.`,
        ],
        help: `Compute \`${copy}\` from the message, or from other state without keys.`,
      };
    }
    case "not-a-union": {
      const column =
        reason.column === undefined || reason.column.length === 0 ? "the payload" : `\`${reason.column.join(".")}\``;
      return {
        code: "RVN332",
        because: `${everywhere}, and ${column} of ${quote(protocol, reason.effect.span, reason.effect.message)} is no list of entries that could be put together from those of the partitions.`,
        scenario: [
          `\`${handler}\` runs on partition 0 and on partition 1; each has a part of the entries.`,
          `What they know of ${column} does not add up to what one node would have sent as \`${reason.effect.message}\`.`,
        ],
        help: `Send the entries themselves, one element for each (\`[...entries.values()]\`, a map, a record), and let \`${reason.effect.roles.join("` or `")}\` compute the rest.`,
      };
    }
    case "sent-by-entries":
      return {
        code: "RVN333",
        because: `${everywhere}, and whether, to whom or what ${quote(protocol, reason.effect.span, reason.effect.message)} sends depends on several entries together, of which each partition has its own.`,
        scenario: [
          `\`${handler}\` runs on partition 0, where there are such entries, and on partition 1, where there are none.`,
          `One sends \`${reason.effect.message}\` and the other does not; one node would have decided once.`,
        ],
        help: `Send \`${reason.effect.message}\` whatever the entries are, or one for each entry in a loop over all.`,
      };
    case "other-entry":
      return {
        code: "RVN334",
        because: `${everywhere}, each for its own entries, and ${quote(protocol, reason.effect.span, printEffect(reason.effect))} is not about the entry of one turn of a loop over them.`,
        scenario: [
          `\`${handler}\` runs on partition 0, which changes an entry that belongs to partition 1.`,
          "Partition 1 keeps what it had; partition 0 has an entry that nobody asks for.",
        ],
        help: `In \`${handler}\`, loop over all entries, and change in each turn only what is kept under its own key.`,
      };
    case "throws":
      return {
        code: "RVN337",
        because: `${everywhere}, and this may throw on one of them and not on another (${reason.site.why}).`,
        scenario: [
          `\`${handler}\` runs on partition 0, where it throws and is undone, and on partition 1, where it does not.`,
          "The two differ from then on; one node would have done all of it, or nothing.",
        ],
        help: "Throw only for reasons that are in the message or in state without keys, or do not throw.",
      };
    case "journal":
    case "timer":
      return onceReason(step, everywhere, handler, quote(protocol, reason.effect.span, printEffect(reason.effect)));
    case "fifo":
      return {
        code: "RVN312",
        because: `${everywhere}, in an order that a coordinator decides, and it is \`@Fifo\`: other messages of the same sender do not pass through the coordinator.`,
        scenario: [
          `A sender calls \`${handler}\`, and then another \`@Fifo\` handler of the role.`,
          `The second is handled while \`${handler}\` still waits for all partitions.`,
        ],
        help: `Drop \`@Fifo\` where the order does not matter, or leave \`${handler}\` in a component that is not partitioned.`,
      };
    case "two-ways":
      return {
        code: "RVN339",
        because: `${everywhere}, and \`${reason.effect.message}\` is sent by one of them in one place, and by each in another.`,
        related: [{ message: "The same message is sent here in another way.", span: reason.other.span }],
        scenario: [
          `\`${handler}\` sends \`${reason.effect.message}\`: once for the node, or once for each partition.`,
          "By its name alone nobody can tell a whole message from a part of one.",
        ],
        help: `Give one of the two another name than \`${reason.effect.message}\`.`,
      };
  }
}

function whyEverywhere({ role }: Spreading, { replicas: copies }: Division, name: string): string {
  const handler = findHandler(role, name);
  const written =
    handler === undefined ? [] : inferFootprint(role, handler).accesses.filter(({ write }) => write !== undefined);
  const changed = [...new Set(written.map(({ cell }) => cell.field))].filter((field) => copies.has(field));
  return changed.length === 0
    ? "concerns all entries"
    : `changes ${names(changed)}, of which every partition has a copy`;
}

function onceReason(step: Spreading, everywhere: string, handler: string, what: string): Reason {
  return {
    code: "RVN338",
    because: `${everywhere}, and ${what} happens once on one node.`,
    scenario: [`\`${handler}\` runs on all ${String(step.partitions)} partitions, and ${what} happens as often.`],
    help: `Do it in a handler that runs on one partition, or leave \`${handler}\` in a component that is not partitioned.`,
  };
}

export function refuseDivision(step: Spreading, division: Division, blocker: DivisionBlocker): Diagnostic {
  return refuse(step, blocker.span, divisionReason(step, division, blocker));
}

function divisionReason(step: Spreading, division: Division, blocker: DivisionBlocker): Reason {
  const { protocol } = step;
  const together = names(division.replicated.map(({ name }) => name));
  switch (blocker.kind) {
    case "mixed-durability":
      return {
        code: "RVN336",
        because: `${together} would run on all partitions, and again on those that have not made it durable when the node comes back; \`${blocker.durable}\` survives a crash, and \`${blocker.volatile}\` does not.`,
        scenario: [
          `${together} runs on partition 0, and the node crashes before partition 1 has run it.`,
          `The node comes back and partition 1 runs it, without the \`${blocker.volatile}\` that it would have found.`,
        ],
        help: `Make \`${blocker.volatile}\` \`@Durable()\` as well, or move it and its handlers to a component of their own.`,
      };
    case "deeper-key":
      return {
        code: "RVN334",
        because: `\`${blocker.access.handler}\` concerns all of \`${blocker.access.cell.field}\` (${quoteAccess(protocol, blocker.access)} ${verbOf(blocker.access)} it), whose entries are not spread by their first key.`,
        scenario: [
          `An entry of \`${blocker.access.cell.field}\` has parts on partition 0 and on partition 1.`,
          `\`${blocker.access.handler}\` goes through it on both, and each takes its part for the whole.`,
        ],
        help: `Keep \`${blocker.access.cell.field}\` under the routing key first, or have \`${blocker.access.handler}\` do without all of it.`,
      };
    case "two-ways":
      return {
        code: "RVN334",
        because: `\`${blocker.access.handler}\` uses \`${blocker.access.cell.field}\` and \`${blocker.other}\` together, and the two are spread by different functions of their keys.`,
        scenario: [
          `An entry of \`${blocker.other}\` is on partition 0, and that of \`${blocker.access.cell.field}\` under the same key on partition 1.`,
          `\`${blocker.access.handler}\` does not find one when it has the other.`,
        ],
        help: "Keep both under the same key.",
      };
    case "initial-entries":
      return {
        code: "RVN340",
        because: `\`${blocker.field}\` does not start empty, and ${together} ${division.replicated.length === 1 ? "goes" : "go"} through all of it on every partition.`,
        scenario: [
          `Every partition starts with the same entries of \`${blocker.field}\`.`,
          `${together} finds each of them as often as there are partitions.`,
        ],
        help: `Start with an empty \`${blocker.field}\`, and let messages put the entries there.`,
      };
    case "recovery":
      return {
        code: "RVN318",
        because: `\`${blocker.handler.name}\` runs on every partition when the node comes back, each for its own entries, and ${quote(protocol, blocker.effect.span, printEffect(blocker.effect))} belongs to no entry.`,
        scenario: [
          `The node comes back: \`${blocker.handler.name}\` runs on partition 0, and on partition 1.`,
          "What one node would have done once is done twice.",
        ],
        help: `In \`${blocker.handler.name}\`, loop over the entries, and in each turn use only its own.`,
      };
    case "forwards":
      return {
        code: "RVN338",
        because: `\`${blocker.handler.name}\` ${whyEverywhere(step, division, blocker.handler.name)}, so every partition would run it, and a piece of its work is in another component, which would hear of it from each.`,
        scenario: [
          `\`${blocker.handler.name}\` runs on all ${String(step.partitions)} partitions, and what it forwards arrives as often.`,
        ],
        help: `Move all of \`${blocker.handler.name}\`, or none of it.`,
      };
    case "one-shot":
      return {
        code: "RVN338",
        because: `\`${blocker.handler.name}\` changes what every partition would have a copy of, and its timer fires on one of them.`,
        scenario: [
          `The timer of \`${blocker.handler.name}\` fires on partition 0; the copies of the others stay as they are.`,
        ],
        help: `Do it in an \`@Every\` handler, or leave \`${blocker.handler.name}\` in a component that is not partitioned.`,
      };
    case "start":
      return {
        code: "RVN338",
        because: `\`${blocker.handler.name}\` ${whyEverywhere(step, division, blocker.handler.name)}, so every partition would run it, when it hears that the others do; and one node runs it before anything else.`,
        scenario: [
          `A message arrives at partition 1 before it has heard that \`${blocker.handler.name}\` is to run.`,
          `It is handled without what \`${blocker.handler.name}\` does at the start.`,
        ],
        help: `Begin with these values where the fields are declared, or leave \`${blocker.handler.name}\` in a component that is not partitioned.`,
      };
    case "ordered-send":
      return {
        code: "RVN313",
        because: `${quote(protocol, blocker.span, blocker.handler.name)} in \`${blocker.handler.name}\` sends to a handler that is \`@Fifo\`, and what the partitions of one node send overtakes each other.`,
        scenario: [
          `\`${blocker.handler.name}\` sends from partition 0, and another handler from partition 1.`,
          "The second arrives first: a gap that one node would not have left.",
        ],
        help: `Leave \`${blocker.handler.name}\` in a component that is not partitioned, or make the receiver independent of the order.`,
      };
  }
}

export function refuseSealing(step: Spreading, { send, seal, receiver, seen }: SealBlocker): Diagnostic {
  const column = seal.column.path.join(".");
  const message = `${receiver}.${send.effect.message}`;
  const sentAt: Related = {
    message: `Each partition sends its part of \`${column}\` here.`,
    span: send.effect.span,
  };
  const where =
    seen === undefined
      ? `\`${receiver}\` is outside of the system, where anything may depend on it`
      : seen.field === undefined
        ? `\`${seen.handler}\` of \`${receiver}\` depends on it`
        : `\`${seen.field}\` of \`${receiver}\` takes it over, and \`${seen.handler}\` depends on it`;
  return refuse(step, seen?.span ?? send.effect.span, {
    code: "RVN335",
    because: `\`${column}\` of \`${message}\` would be put together from the parts of the partitions, which loses its order, and ${where}.`,
    related: seen === undefined ? [] : [sentAt],
    scenario: [
      `\`${send.handler}\` lists entries that were made one after the other, the first on partition 1 and the second on partition 0.`,
      `\`${receiver}\` finds the second before the first, which no node had ever listed so.`,
    ],
    help:
      seen === undefined
        ? `Build \`${column}\` from a list that is sorted by the numeric key of its entries, such as \`.sort((a, b) => a.slot - b.slot)\`.`
        : `Sort \`${column}\` by the key of its entries where it is sent, or send a map.`,
  });
}
