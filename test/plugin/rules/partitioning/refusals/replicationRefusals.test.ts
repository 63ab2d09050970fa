import type { StatePlacement } from "../../../../../plugin/analysis/replication/placeState.ts";
import type { PlacementBlocker } from "../../../../../plugin/analysis/replication/placementBlockers.ts";
import type { ReplicationProblem } from "../../../../../plugin/analysis/replication/replicatedHandler.ts";
import {
  refusePlacement,
  refuseReplication,
} from "../../../../../plugin/rules/partitioning/refusals/replicationRefusals.ts";
import { handler, mapField, read, role, freshSpan, write } from "../../../../support/model.ts";
import { partitioningStep } from "../../steps.ts";

const span = freshSpan();
const raise = handler("raise", { writes: [write("epoch")] });
const trim = handler("trim", { reads: [read("epoch"), read("rows")] });
const node = role([mapField("epoch", 0), mapField("rows", 1)], [raise, trim]);

const placement = (...replicated: StatePlacement["replicated"]): StatePlacement => ({
  replicas: new Set(["epoch"]),
  state: { role: node, fields: new Set(["rows"]) },
  replicated,
  others: [],
});

it.each<[string, ReplicationProblem, string, string]>([
  [
    "raise",
    { kind: "throws", site: { why: "it may", span, after: 0, follows: [] } },
    "RVN337",
    "because it writes `epoch`",
  ],
  [
    "trim",
    { kind: "throws", site: { why: "it may", span, after: 0, follows: [] } },
    "RVN337",
    "because it uses a whole collection",
  ],
  ["trim", { kind: "not-a-union" }, "RVN302", "is not a plain collection"],
  ["trim", { kind: "timer" }, "RVN338", "must happen once"],
])("explains why `%s` cannot be replicated: %j", (name, reason, code, text) => {
  const refusal = refuseReplication(partitioningStep(node), placement(raise, trim), { handler: name, span, reason });
  expect(refusal.code).toBe(code);
  expect([refusal.label, ...refusal.scenario].join("\n")).toContain(text);
});

it.each<[PlacementBlocker, StatePlacement, string, string]>([
  [
    { kind: "initial-entries", field: "rows", isKnown: true, span },
    placement(trim),
    "RVN340",
    "`trim` must run on all",
  ],
  [
    { kind: "initial-entries", field: "rows", isKnown: false, span },
    placement(raise, trim),
    "RVN340",
    "`raise` and `trim` must run on all",
  ],
  [
    { kind: "recovery", handler: trim, span },
    placement(raise),
    "RVN334",
    "does not belong to a single partitioned entry",
  ],
  [{ kind: "one-shot", handler: raise, span }, placement(raise), "RVN338", "fires on one partition only"],
  [{ kind: "start", handler: raise, span }, placement(raise), "RVN338", "must run before any message"],
])("explains why a placement is refused: %j", (blocker, divided, code, text) => {
  const refusal = refusePlacement(partitioningStep(node), divided, blocker);
  expect(refusal.code).toBe(code);
  expect([refusal.label, ...refusal.scenario].join("\n")).toContain(text);
});
