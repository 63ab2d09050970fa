/** These terms have 2^60 paths, so an analysis that visits a shared term twice never ends. */
import { inferFootprint } from "../../../plugin/analysis/footprints/inferFootprints.ts";
import { inferKeys } from "../../../plugin/analysis/keys/inferKeys.ts";
import { findRecoveryBlocker } from "../../../plugin/analysis/replication/recoveryBlockers.ts";
import { inferOrderSensitivity } from "../../../plugin/analysis/monotonicity/inferOrderSensitivity.ts";
import { checkReplicated } from "../../../plugin/analysis/replication/replicatedHandler.ts";
import { findOrderDependence } from "../../../plugin/analysis/replication/sealConsumers.ts";
import { printEffect, type Effect } from "../../../plugin/model/effect.ts";
import type { Term } from "../../../plugin/model/term.ts";
import { termSignature } from "../../../plugin/model/printTerm.ts";
import { cell, column, freshSpan, handler, mapField, opaque, protocolOf, pure, role } from "../../support/model.ts";

const ALL: Term = { kind: "read", cell: cell("rows", [], "order") };
const KEY: Term = { kind: "element", loop: 0, of: ALL };

describe.each<[string, (inner: Term) => Term]>([
  ["opaque terms", (inner) => opaque([inner, inner])],
  ["keys", (inner) => ({ kind: "read", cell: cell("grid", [inner, inner]) })],
  ["conditions", (inner) => pure("?:", inner, column("a"), column("b"))],
])("60 nested %s", (_, wrap) => {
  const term = Array.from({ length: 60 }).reduce(wrap, pure("+", KEY, column("list", "length")));
  const span = freshSpan();
  const guard = [{ term: ALL, negated: false, ofLoop: true, span } as const, { term, negated: false, span }];
  const effects = [[KEY], [KEY, term]].map((keys, id): Effect => ({
    kind: "write",
    id,
    span,
    guard,
    reads: [],
    operation: "set",
    cell: cell("rows", keys),
    value: term,
  }));
  const empty = handler("h", { columns: ["a", "b"] });
  const h = { ...empty, body: empty.body && { ...empty.body, effects } };
  const node = role([mapField("rows", 2), mapField("grid", 2)], [h]);

  it("are printed in bounded length", () => {
    for (const effect of effects) expect(printEffect(effect).length).toBeLessThan(30_000);
    expect(termSignature(term).length).toBeLessThan(10_000);
  });

  it("are analysed", () => {
    expect(inferFootprint(node, h).accesses.length).toBeLessThan(100);
    expect(inferKeys(node, ["h"]).groups).toMatchObject([{ policies: [] }]);
    expect(inferOrderSensitivity(node, { forwarded: [] }).blockers).not.toEqual([]);
    expect(checkReplicated(h, { role: node, fields: new Set(["rows"]) }).blockers).toEqual([]);
    expect(findRecoveryBlocker(node, h, { rows: [0], grid: [1] })?.reason.kind).not.toBe("opaque");
    const seal = { column: { path: ["list"] }, isList: true, isKey: () => false };
    expect(findOrderDependence(protocolOf(node), node, h, seal)).toBeDefined();
  });
});
