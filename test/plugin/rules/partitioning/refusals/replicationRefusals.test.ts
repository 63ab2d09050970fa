/** What is said where all partitions would have to do something together, and cannot. */
import type { Division } from "../../../../../plugin/analysis/replication/divideState.ts";
import type { DivisionBlocker } from "../../../../../plugin/analysis/replication/divisionBlockers.ts";
import type { ReplicationProblem } from "../../../../../plugin/analysis/replication/replicatedHandler.ts";
import type { Effect, SendEffect } from "../../../../../plugin/model/effect.ts";
import {
  refuseDivision,
  refuseReplication,
} from "../../../../../plugin/rules/partitioning/refusals/replicationRefusals.ts";
import { handler, mapField, read, role, freshSpan, write } from "../../../../support/model.ts";
import { spreading } from "../../steps.ts";

const span = freshSpan();
const raise = handler("raise", { writes: [write("epoch")] });
const trim = handler("trim", { reads: [read("epoch"), read("rows")] });
const node = role([mapField("epoch", 0), mapField("rows", 1)], [raise, trim]);

const division = (...replicated: Division["replicated"]): Division => ({
  replicas: new Set(["epoch"]),
  state: { role: node, fields: new Set(["rows"]) },
  replicated,
  others: [],
});

const base = { id: 0, span, guard: [], reads: [] };
const SEND: SendEffect = {
  ...base,
  kind: "send",
  destination: { kind: "reply" },
  roles: ["Client"],
  message: "told",
  ordinal: 1,
  payload: undefined,
};
const ARM: Effect = {
  ...base,
  kind: "timer",
  operation: "set",
  field: "timers",
  timer: "due",
  key: undefined,
  milliseconds: undefined,
};

it.each<[string, ReplicationProblem, string, string]>([
  ["raise", { kind: "throws", site: { why: "it may", span } }, "RVN337", "`raise` changes `epoch`, of which every"],
  ["trim", { kind: "throws", site: { why: "it may", span } }, "RVN337", "`trim` concerns all entries, so every"],
  ["trim", { kind: "not-a-union", effect: SEND, column: [] }, "RVN332", "and the payload of `told` is no list"],
  ["trim", { kind: "not-a-union", effect: SEND, column: ["a", "b"] }, "RVN332", "and `a.b` of `told` is no list"],
  ["trim", { kind: "timer", effect: ARM }, "RVN338", "happens once on one node"],
])("tells what is wrong with `%s`: %j", (name, reason, code, text) => {
  const refusal = refuseReplication(spreading(node), division(raise, trim), { handler: name, span, reason });
  expect(refusal.code).toBe(code);
  expect(refusal.message).toContain(text);
});

it.each<[DivisionBlocker, Division, string, string]>([
  [{ kind: "initial-entries", field: "rows", span }, division(trim), "RVN340", "and `trim` goes through"],
  [{ kind: "initial-entries", field: "rows", span }, division(raise, trim), "RVN340", "and `raise` and `trim` go through"],
  [{ kind: "recovery", handler: trim, effect: SEND, span }, division(raise), "RVN318", "belongs to no entry"],
  [{ kind: "one-shot", handler: raise, span }, division(raise), "RVN338", "its timer fires on one of them"],
  [{ kind: "start", handler: raise, span }, division(raise), "RVN338", "one node runs it before anything else"],
])("tells why state cannot be divided: %j", (blocker, divided, code, text) => {
  const refusal = refuseDivision(spreading(node), divided, blocker);
  expect(refusal.code).toBe(code);
  expect(refusal.message).toContain(text);
});
