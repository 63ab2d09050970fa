/** Who has no order among themselves, and where. */
import { refuseTwoSequences } from "../../../../../plugin/rules/decoupling/refusals/severalSenders.ts";
import type { SplitSlice } from "../../../../../plugin/rules/split.ts";
import { region, role } from "../../../../support/model.ts";
import { decoupling } from "../../steps.ts";

const cutOf = (handler: string): SplitSlice => ({
  name: `${handler}Book`,
  handler,
  slice: { region: region("statement", [0]), whole: false, effects: [0], live: [], references: [], hoisted: [] },
  fragment: { handler, request: undefined, effects: [0], field: "book" },
  whole: false,
});

it("names the handlers once each, and the components that they are in", () => {
  const node = role([], []);
  const split = {
    slices: ["buy", "dine", "buy"].map(cutOf),
    senders: [],
    receiver: { component: "office", role: node },
  };
  const from = ["main", "galley"].map((name) => ({ name, handlers: [], left: [], forwarded: [] }));
  expect(refuseTwoSequences(decoupling(node), split, from).map(({ message }) => message)).toEqual([
    "`office` would be forwarded to from `main` and `galley`: `buy` and `dine` have no order among themselves there.",
  ]);
});
