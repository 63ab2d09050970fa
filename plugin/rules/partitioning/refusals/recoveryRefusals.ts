/**
 * Refusals for a recovery or periodic handler that cannot run separately on each partition.
 *
 * `{ main: { by: "id", into: 2 } }` is refused (RVN334) here, because an iteration uses the entry of another key:
 *
 *     @Durable() private readonly saved = new Set<string>();
 *     @Ask() put(m: { id: string }) { this.saved.add(m.id); return this.seen.has(m.id); }
 *     @OnRecover() resume() { for (const id of this.saved) this.seen.add(id + "!"); }
 *
 * It is accepted once each iteration uses only its own key:
 *
 *     @OnRecover() resume() { for (const id of this.saved) this.seen.add(id); }
 */
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import { reasonParts } from "../../../model/reason.ts";
import type { RecoveryBlocker, RecoveryProblem } from "../../../analysis/replication/recoveryBlockers.ts";
import { verbOf } from "../../wording.ts";
import { describeInitialEntries, labelThrow, type PartitioningRefusal } from "./refusal.ts";

export function explainRecovery({ handler, span, reason }: RecoveryBlocker, isPeriodic = false): PartitioningRefusal {
  const { label, consequence, help } = describe(reason);
  const opaque = reason.kind === "opaque" ? explainOpaque({ why: reason.why, span }, label) : undefined;
  return {
    code: reason.kind === "opaque" ? "RVN315" : "RVN334",
    summary: `\`${handler}\` cannot ${isPeriodic ? "run on" : "recover"} each partition separately`,
    span: opaque?.span ?? span,
    label: opaque?.label ?? label,
    path: opaque?.path ?? [],
    scenario: [
      `${isPeriodic ? "" : "after a restart, "}every partition runs \`${handler}\` on its own entries. ${consequence}`,
    ],
    help: `${opaque?.fix ?? help ?? `make \`${handler}\` loop over the partitioned collections and use only the current entry in each iteration`}.`,
  };
}

function describe(reason: RecoveryProblem): {
  readonly label: string;
  readonly consequence: string;
  readonly help?: string;
} {
  switch (reason.kind) {
    case "opaque":
      return {
        label: `Riven cannot analyse ${reasonParts(reason.why).what}`,
        consequence: "Riven cannot show that this code treats each entry independently.",
      };
    case "continues":
      return {
        label: "this code runs later, and may combine several entries",
        consequence: "Riven cannot show that a callback uses only the entry of its own iteration.",
      };
    case "waits":
      return {
        label: "the next iteration waits for this",
        consequence:
          "The partitions would work at the same time, whereas the original node handles one entry after another.",
        help: "move the body of the loop to an `async` method, and call it with `void` instead of `await`",
      };
    case "leaves":
      return {
        label: "this ends the loop",
        consequence: "Only one partition would stop, whereas the original node skips all remaining entries.",
      };
    case "shares":
      return {
        label: "the iterations share a local value here",
        consequence: "Each partition would have its own, and would not see what the others do with theirs.",
        help: "declare the variables and objects that an iteration uses inside the loop",
      };
    case "precedes":
      return {
        label: "this may throw or wait before a loop over the entries",
        consequence: "The partitions might not all reach that loop, or not at the same instant.",
        help: "move this code into an `async` method that the loop calls for each entry",
      };
    case "input":
      return {
        label: "this differs between partitions",
        consequence: `Each would call \`${reason.name}()\` itself, whereas the original node acts on one value.`,
        help: "set a timer for each entry, whose delay may be `deadline - Date.now()`, and take the value in its handler",
      };
    case "throws":
      return {
        label: labelThrow(reason.site.why),
        consequence:
          "An exception would stop one partition only, whereas the original node skips all remaining entries.",
        help: reason.site.fix ?? "handle this case without throwing",
      };
    case "not-partitioned":
      return {
        label: `this ${verbOf(reason.access)} \`${reason.access.cell.field}\`, which is not partitioned by the routing key`,
        consequence: `No partition has the \`${reason.access.cell.field}\` that the original node would have.`,
      };
    case "other-entry":
      return {
        label: `this ${verbOf(reason.access)} more of \`${reason.access.cell.field}\` than the current entry of a loop`,
        consequence: `The other entries of \`${reason.access.cell.field}\` may live on another partition.`,
      };
    case "outside":
    case "outside-loop":
      return {
        label: "this is outside any loop over partitioned entries",
        consequence: "This effect would happen once per partition instead of once.",
      };
    case "pairs":
      return {
        label: "this runs for each pair of entries",
        consequence: "A pair whose entries live on different partitions would be skipped.",
      };
    case "initial-entries":
      return {
        label: describeInitialEntries(reason),
        consequence: "Every partition has the initial entries, so each of them would be processed several times.",
        help: `initialise \`${reason.field}\` as an empty collection`,
      };
    case "cross-iteration":
      return {
        label: `this depends on other iterations (${reason.why})`,
        consequence: "A partition would not see the results of the iterations that ran on other partitions.",
      };
    case "writes":
      return {
        label: "this changes durable state",
        consequence: "A second crash could leave the change on some partitions only, whereas the original is atomic.",
        help: "move the durable write to a message or timer handler",
      };
  }
}
