/** Of all that makes a component sensitive to the order, one thing is told: what the rest follows from. */
import type { OrderBlocker } from "../../../../../plugin/analysis/monotonicity/orderBlocker.ts";
import type { SendEffect } from "../../../../../plugin/model/effect.ts";
import { refuseOrders } from "../../../../../plugin/rules/decoupling/refusals/orderRefusals.ts";
import { cell, column, handler, role, freshSpan } from "../../../../support/model.ts";
import { decoupling } from "../../steps.ts";

const SENT: SendEffect = {
  kind: "send",
  id: 0,
  span: freshSpan(),
  guard: [],
  reads: [],
  destination: { kind: "reply" },
  roles: ["Client"],
  message: "done",
  ordinal: 1,
  payload: undefined,
};

const at = { handler: "put", span: freshSpan(), other: freshSpan() };
const votes = cell("votes", [column("id")]);
const once: OrderBlocker = { ...at, kind: "not-once" };
const ofKey: OrderBlocker = { ...at, kind: "not-of-key", key: [column("id")], term: column("by"), in: "payload" };
const tested: OrderBlocker = { ...at, kind: "edge-triggered", by: "put", cell: votes };
const marked = (marks: "something else" | "nothing"): OrderBlocker => ({
  ...at,
  kind: "not-a-join",
  cell: votes,
  why: "overwrites",
  marks,
});

function refuse(...blockers: readonly OrderBlocker[]): ReturnType<typeof refuseOrders>["refusals"][number] {
  const put = handler("put", { columns: ["id", "by"] });
  if (put.body === undefined) throw new Error("It has one.");
  const node = role([], [{ ...put, body: { ...put.body, effects: [SENT] } }]);
  const split = { slices: [], senders: [], receiver: { component: "office", role: node } };
  const [refusal, ...others] = refuseOrders(decoupling(node), split, blockers).refusals;
  if (refusal === undefined || others.length > 0) throw new Error("One thing is told.");
  return refusal;
}

it.each<[string, string, OrderBlocker, OrderBlocker]>([
  ["what differs before marks that differ with it", "RVN224", marked("something else"), ofKey],
  ["marks of two things before a condition that one of them makes true", "RVN219", tested, marked("something else")],
  ["a condition before marks that follow from it", "RVN217", marked("nothing"), tested],
])("tells %s", (_what, code, later, first) => {
  expect(refuse(later, first).code).toBe(code);
});

it("rather tells of what is sent than of the mark beside it, and not of what is wrong with it otherwise", () => {
  const { span } = SENT;
  expect(refuse(once, { ...once, span }).span).toBe(span);
  expect(refuse(once, { ...ofKey, span })).toMatchObject({ code: "RVN222", span: once.span });
});

it("tells timers from random draws", () => {
  const one = { ...at, other: undefined };
  expect(refuse({ ...one, kind: "timer" }).code).toBe("RVN203");
  expect(refuse({ ...one, kind: "random" }).code).toBe("RVN225");
});

it.each([
  ["payload", "the message"],
  ["destination", "the destination"],
  ["key", "the key"],
  ["value", "the value"],
  ["timer", "the timer"],
] as const)("tells where state shows: %s", (place, text) => {
  const { message } = refuse({ ...at, kind: "state-in-output", cell: votes, in: place });
  expect(message).toContain(`shows in ${text} of`);
});
