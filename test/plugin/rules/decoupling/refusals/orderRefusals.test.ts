import type { OrderBlocker } from "../../../../../plugin/analysis/monotonicity/orderBlocker.ts";
import type { SendEffect } from "../../../../../plugin/model/effect.ts";
import { refuseOrders } from "../../../../../plugin/rules/decoupling/refusals/orderRefusals.ts";
import { cell, column, handler, role, freshSpan } from "../../../../support/model.ts";
import { decouplingStep } from "../../steps.ts";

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
  if (put.body === undefined) throw new Error("The handler has no body.");
  const node = role([], [{ ...put, body: { ...put.body, effects: [SENT] } }]);
  const split = { slices: [], senders: [], receiver: { component: "office", role: node } };
  const [refusal, ...others] = refuseOrders(decouplingStep(node), split, blockers).refusals;
  if (refusal === undefined || others.length > 0) throw new Error("Expected exactly one refusal.");
  return refusal;
}

it.each<[string, string, OrderBlocker, OrderBlocker]>([
  ["a varying payload before the markers that vary with it", "RVN222", marked("something else"), ofKey],
  ["conflicting markers before an edge-triggered condition", "RVN218", tested, marked("something else")],
  ["an edge-triggered condition before the markers that follow from it", "RVN220", marked("nothing"), tested],
])("reports %s", (_what, code, later, first) => {
  expect(refuse(later, first).code).toBe(code);
});

it("prefers a send to its done marker only if both have the same kind of blocker", () => {
  const { span } = SENT;
  expect(refuse(once, { ...once, span }).span).toBe(span);
  expect(refuse(once, { ...ofKey, span })).toMatchObject({ code: "RVN222", span: once.span });
});

it("gives timers and random draws different codes", () => {
  const one = { ...at, other: undefined };
  expect(refuse({ ...one, kind: "timer" }).code).toBe("RVN201");
  expect(refuse({ ...one, kind: "random" }).code).toBe("RVN220");
});

it.each(["payload", "destination", "key", "value", "timer"] as const)(
  "names the %s as the place where state is exposed",
  (place) => {
    const { label } = refuse({ ...at, kind: "state-in-output", cell: votes, in: place });
    expect(label).toContain(`this ${place} depends on`);
  },
);
