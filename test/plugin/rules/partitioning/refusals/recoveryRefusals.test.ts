/** What is said of state that partitions do not have when they come back. */
import { recoveryReason } from "../../../../../plugin/rules/partitioning/refusals/recoveryRefusals.ts";
import { cell, handler, mapField, role, freshSpan } from "../../../../support/model.ts";
import { spreading } from "../../steps.ts";

it.each([
  ["not-partitioned", "`epoch` reads `epoch`, which is not spread by the key."],
  ["other-entry", "`epoch` reads more of `epoch` than the entry that a turn of a loop is about."],
] as const)("%s", (kind, text) => {
  const span = freshSpan();
  const access = { handler: "back", cell: cell("epoch", []), write: undefined, span };
  const node = role([mapField("epoch", 0)], [handler("back", { trigger: { kind: "recover" } })]);
  const { because } = recoveryReason(spreading(node), {
    kind: "recovery",
    handler: "back",
    span,
    reason: { kind, access },
  });
  expect(because).toContain(text);
});
