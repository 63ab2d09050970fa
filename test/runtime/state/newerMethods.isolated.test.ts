/** The engine's own methods use a collection's internal slots, past any override. So do the stand-ins here. */
import type { RoleRoutes } from "../../../runtime/wire/routing/routingTable.ts";
import type * as Probes from "../host/probe.ts";

type Entry = { n: number };
interface Newer<V> {
  getOrInsert(key: unknown, value: V): V;
  getOrInsertComputed(key: unknown, compute: (key: unknown) => V): V;
  union(other: ReadonlySet<unknown>): Set<unknown>;
  future(key: unknown): unknown;
}
const newer = <V = Entry>(collection: object): Newer<V> => collection as Newer<V>;

function provide(prototype: object, methods: object): void {
  for (const [name, value] of Object.entries(methods) as [string, unknown][])
    if (!(name in prototype)) Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
}

function upsert(map: Map<unknown, unknown>, key: unknown, compute: (key: unknown) => unknown): unknown {
  if (!Map.prototype.has.call(map, key)) Map.prototype.set.call(map, key, compute(key));
  return Map.prototype.get.call(map, key);
}

let Stage: typeof Probes.Stage;
let fault: () => unknown;
let mine: string, theirs: string;

beforeAll(async () => {
  provide(Map.prototype, {
    future(this: Map<unknown, unknown>, key: unknown): void {
      upsert(this, key, () => ({ n: 0 }));
    },
  });
  provide(Set.prototype, {
    future(this: Set<unknown>, member: unknown): void {
      Set.prototype.add.call(this, member);
    },
  });
  ({ Stage } = await import("../host/probe.ts"));
  ({ fault } = await import("../../support/fault.ts"));
  const { partitionOf } = await import("../../../runtime/wire/routing/partitionOf.ts");
  [mine = "", theirs = ""] = [0, 1].map((own) => ["a", "b", "c", "d", "e"].find((key) => partitionOf(key, 2) === own));
});

const UPSERTS: readonly (readonly [string, (map: object, key: string) => Entry])[] = [
  ["getOrInsert", (map, key) => newer(map).getOrInsert(key, { n: 0 })],
  ["getOrInsertComputed", (map, key) => newer(map).getOrInsertComputed(key, () => ({ n: 0 }))],
];

const routes = (durable: readonly string[]): RoleRoutes => ({
  components: { main: { partitions: 2, partitioned: true, durable, state: { map: { at: [0] }, set: { at: [0] } } } },
  handlers: { keyed: { component: "main", key: (m: { key: string }) => m.key, by: "m.key" } },
  timers: { tick: { component: "main" }, due: { component: "main" }, other: { component: "main" } },
});
const STATES = [
  ["tracked", ["map", "record"]],
  ["untracked", []],
] as const;

describe.each(UPSERTS)("%s", (_, entryOf) => {
  it("is logged, and so are the changes to its result", () => {
    const stage = new Stage();
    stage.ask((node) => entryOf(node.map, "a").n++);
    stage.ask((node) => entryOf(node.map, "a").n++);
    expect(new Stage(undefined, {}, stage.records).ask((node) => [...node.map])).toEqual([["a", { n: 2 }]]);
  });

  it("is undone after a fault", () => {
    const stage = new Stage();
    stage.ask((node) => entryOf(node.map, "a").n++);
    stage.ask((node) => [entryOf(node.map, "a").n++, node.map.delete("a"), entryOf(node.map, "b"), fault()]);
    expect([stage.ask((node) => [...node.map]), stage.failures.length]).toEqual([[["a", { n: 1 }]], 1]);
  });

  it.each(STATES)("is checked for ownership in %s state", (state, durable) => {
    const stage = new Stage(routes(durable));
    expect(stage.host.membrane.canUndo).toBe(state === "tracked");
    expect(stage.ask((node) => entryOf(node.map, mine).n, mine)).toBe(0);
    stage.ask((node) => entryOf(node.map, theirs).n, mine);
    expect(stage.violations).toMatchObject([{ access: { field: "map", keys: [theirs] } }]);
  });
});

describe("a set operation", () => {
  it("sees the changes of its activation, in both operands", () => {
    const stage = new Stage();
    stage.ask((node) => void node.set.add(1).add(2));
    const unions = stage.ask(({ set }) => {
      set.delete(1);
      set.add(3);
      return [newer(set).union(new Set([4])), newer(new Set([4])).union(set)].map((union) => [...union]);
    });
    expect(unions).toEqual([
      [2, 3, 4],
      [4, 2, 3],
    ]);
  });

  it.each(STATES)("is a use of the whole set in %s state", (_, durable) => {
    const stage = new Stage(routes(durable));
    stage.ask((node) => newer(node.set).union(new Set()).size, mine);
    expect(stage.violations).toMatchObject([{ access: { field: "set" } }]);
  });
});

it.each(STATES)("an unknown method throws in %s state", (_, durable) => {
  const attempt = (collection: object): string => {
    try {
      return typeof newer(collection).future(theirs);
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(new Stage(routes(durable)).ask((node) => [attempt(node.map), attempt(node.set)], mine)).toEqual([
    expect.stringContaining("A Map in the state does not support future"),
    expect.stringContaining("A Set in the state does not support future"),
  ]);
});

it("neither a newer nor an unknown method changes a received collection or a constant", async () => {
  const { frozenMap, frozenSet } = await import("../../../runtime/wire/codec/frozenCollections.ts");
  const { freeze } = await import("../../../runtime/state/constants/freeze.ts");
  const constants = { map: new Map(), set: new Set() };
  for (const object of Object.values(constants)) freeze({ object, onlyMethods: false, nameOf: () => "TABLE" });
  for (const { map, set } of [constants, { map: frozenMap([]), set: frozenSet([]) }]) {
    for (const [, entryOf] of UPSERTS) expect(() => entryOf(map, "a")).toThrow(/frozen|must not be changed/);
    for (const collection of [map, set])
      expect(() => newer(collection).future("a")).toThrow(/frozen|must not be changed/);
    expect([map.size, set.size]).toEqual([0, 0]);
  }
});

it("recognises an error behind a view", async () => {
  const { HOSTED_GLOBALS } = await import("../../../runtime/host/scope/hostedGlobals.ts");
  const stage = new Stage();
  stage.ask((node) => void node.set.add(new Error("a")).add({}));
  expect(stage.ask((node) => [...node.set].map((member) => HOSTED_GLOBALS.Error.isError(member)))).toEqual([
    true,
    false,
  ]);
});
