import type { StatePlacement } from "../../../../plugin/analysis/replication/placeState.ts";
import {
  findStartingEntries,
  findPlacementBlockers,
} from "../../../../plugin/analysis/replication/placementBlockers.ts";
import type { Partitioning } from "../../../../plugin/model/component.ts";
import { handlerOf, readSource, roleOf, type SourceModel } from "../../../support/protocolInMemory.ts";

/** `epoch` is replicated, and the other fields are partitioned. */
const store = (recovery: string): SourceModel =>
  readSource(`
@Role({ external: true }) export abstract class Client { abstract told(m: { value: number }): void; }

@Role()
export class Store {
  private readonly clients = peers(() => Client);
  private readonly timers = timers<"due">();
  private epoch = 5;
  private readonly rows = new Map<string, number>();
  private readonly tags = new Set<string>();
  private readonly full = new Set<string>(["a"]);

  @On() put(m: { key: string }): void { this.rows.set(m.key, 1); this.tags.add(m.key); this.full.add(m.key); }
  @On() raise(m: { value: number }): void { this.epoch = m.value; }
  @On() wipeRows(): void { this.rows.clear(); }
  @On() wipeBoth(): void { this.rows.clear(); this.tags.clear(); }
  @On() join(): void { for (const key of this.rows.keys()) this.tags.delete(key); }
  @On() wipeFull(): void { this.full.clear(); }
  @On() drainFull(): void { for (const key of this.full) this.full.delete(key); }
  @After("due") due(key: string): void { this.rows.delete(key); }
  @OnRecover() back(): void { ${recovery} }
}`);

function placementOf(
  { protocol }: SourceModel,
  replicated: readonly string[],
  others: readonly string[],
): StatePlacement {
  const role = roleOf(protocol, "Store");
  return {
    replicas: new Set(["epoch"]),
    state: { role, fields: new Set(["rows", "tags", "full", "timers.due"]) },
    replicated: replicated.map((name) => handlerOf(role, name)),
    others: others.map((name) => handlerOf(role, name)),
  };
}

const FIRST = { rows: [0], tags: [0], full: [0] };
const ARM = "for (const key of this.rows.keys()) this.timers.due.set(5, key);";

describe("fields that are used together must be partitioned by their first key", () => {
  const part = [{ kind: "column", path: ["0", "part"] }] as const;
  const shard = [{ kind: "column", path: ["0", "shard"] }] as const;

  it.each<
    [string, readonly string[], readonly string[], Partitioning["positions"], Partitioning["owners"], readonly string[]]
  >([
    ["by first keys", ["raise", "wipeBoth"], ["put"], FIRST, undefined, []],
    ["by second keys", ["wipeRows", "wipeBoth"], [], { ...FIRST, rows: [1] }, undefined, ["deeper-key"]],
    ["by both", ["wipeRows"], [], { rows: [0, 1] }, undefined, ["deeper-key"]],
    ["not at all", ["wipeRows"], [], {}, undefined, ["deeper-key"]],
    ["by second keys, but one by one", ["raise"], ["put"], { rows: [1] }, undefined, []],
    ["by second keys, in recovery", ["raise"], ["back"], { rows: [1] }, undefined, ["deeper-key"]],
    ["in two ways, one after the other", ["wipeBoth"], [], FIRST, { tags: part }, []],
    ["in two ways", ["join"], [], FIRST, { tags: part }, ["two-ways"]],
    ["in two ways, neither of them by keys", ["join"], [], FIRST, { tags: part, rows: shard }, ["two-ways"]],
    ["in one way, which is not by keys", ["join"], [], FIRST, { tags: part, rows: part }, []],
    ["in two ways, one by one", ["wipeRows"], ["put"], FIRST, { tags: part }, []],
  ])("%s", (_what, replicated, others, positions, owners, expected) => {
    const placement = placementOf(store("for (const _ of this.rows) this.rows.clear();"), replicated, others);
    const areTogether = (a: string, b: string): boolean => owners?.[a] === owners?.[b];
    const found = findPlacementBlockers(placement, positions, areTogether).map(({ kind }) => kind);
    expect(found).toEqual(expected);
  });
});

describe("a recovery handler may act only on the partition's own entries", () => {
  it.each([
    ["arms a timer for each", ARM, []],
    ["arms a timer for some", ARM.replace("this.timers", "if (this.epoch > 0) this.timers"), []],
    ["sends a message", 'this.clients.at("a").told({ value: 1 });', ["recovery"]],
    [
      "sends a message depending on a replica",
      'if (this.epoch > 0) this.clients.at("a").told({ value: 1 });',
      ["recovery"],
    ],
    [
      "sends a message if there are no entries",
      'for (const _ of this.rows) return; this.clients.at("a").told({ value: 1 });',
      ["recovery"],
    ],
    ["changes a replica for each entry", "for (const key of this.rows.keys()) this.epoch = key.length;", ["recovery"]],
  ])("%s", (_what, recovery, expected) => {
    const positions = { ...FIRST, "timers.due": [0] };
    const found = findPlacementBlockers(placementOf(store(recovery), [], ["back", "put"]), positions, () => true);
    expect(found.map(({ kind }) => kind)).toEqual(expected);
  });
});

it.each([
  ["refused if a replicated handler uses all entries", ["drainFull"], [], ["full"]],
  ["accepted if a replicated handler only clears them", ["wipeFull"], [], []],
  ["refused if a recovery handler uses all entries", ["raise"], ["back"], ["full"]],
  ["accepted if each message uses one entry", ["raise", "wipeBoth"], ["put"], []],
])("checks for initial entries: %s", (_what, replicated, others, expected) => {
  const read = store("this.full.clear();");
  const found = findStartingEntries(placementOf(read, replicated, others)).blockers;
  expect(found.map((one) => "field" in one && one.field)).toEqual(expected);
});
