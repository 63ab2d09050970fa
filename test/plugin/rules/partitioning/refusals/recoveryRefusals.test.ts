import { explainRecovery } from "../../../../../plugin/rules/partitioning/refusals/recoveryRefusals.ts";
import { cell, freshSpan } from "../../../../support/model.ts";

it.each([
  ["not-partitioned", "reads `epoch`, which is not partitioned"],
  ["other-entry", "reads more of `epoch` than the current entry"],
] as const)("labels the access for %s", (kind, text) => {
  const span = freshSpan();
  const access = { handler: "back", cell: cell("epoch", []), write: undefined, span };
  const { label } = explainRecovery({
    kind: "recovery",
    handler: "back",
    span,
    reason: { kind, access },
  });
  expect(label).toContain(text);
});
