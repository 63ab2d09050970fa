import { refuseTwoSequences } from "../../../../../plugin/rules/decoupling/refusals/severalSenders.ts";
import type { SplitSlice } from "../../../../../plugin/rules/split.ts";
import { region, role } from "../../../../support/model.ts";
import { decouplingStep } from "../../steps.ts";

const sliceOf = (handler: string): SplitSlice => ({
  name: `${handler}Book`,
  handler,
  slice: { region: region("statement", [0]), whole: false, effects: [0], live: [], references: [], hoisted: [] },
  fragment: { handler, request: undefined, effects: [0], field: "book" },
});

it("names the upstream components, and each handler once", () => {
  const node = role([], []);
  const split = {
    slices: ["buy", "dine", "buy"].map(sliceOf),
    senders: [],
    receiver: { component: "office", role: node },
  };
  const from = ["main", "galley"].map((name) => ({ name, handlers: [], left: [], forwarded: [] }));
  const [diagnostic] = refuseTwoSequences(decouplingStep(node), split, from);
  expect(diagnostic?.message).toContain("`main` and `galley`");
  expect(diagnostic?.help).toContain("keep `buy` and `dine` in");
});
