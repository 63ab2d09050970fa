import { inspect, types } from "node:util";
import { clone } from "../../../runtime/state/plainView.ts";
import { OwnershipError } from "../../../runtime/host/ownershipError.ts";
import { partitionOf } from "../../../runtime/wire/routing/partitionOf.ts";
import type { ComponentRoute, KeyValue, RoleRoutes } from "../../../runtime/wire/routing/routingTable.ts";
import { Stage, type Action, type Probe } from "./probe.ts";

const BY_KEY = { at: [0] };

function routes(main: Partial<ComponentRoute> = {}): RoleRoutes {
  return {
    components: {
      main: {
        partitions: 2,
        partitioned: true,
        durable: ["map", "record"],
        replicates: ["epoch", "members"],
        state: {
          map: BY_KEY,
          record: BY_KEY,
          set: BY_KEY,
          array: BY_KEY,
          slots: BY_KEY,
          grown: BY_KEY,
          "rack.coats": BY_KEY,
          nested: { at: [1] },
          votes: { at: [1] },
          prefixed: { at: [0], owner: (keys: readonly [string]) => keys[0].split("/")[0] },
          declared: { at: [0], owner: "unknown" },
          ticks: "first",
        },
        timers: { due: BY_KEY },
        ...main,
      },
      side: { partitions: 1, partitioned: false, state: { elsewhere: "whole", "rack.hats": "whole" } },
    },
    handlers: { keyed: { component: "main", key: (m: { key: KeyValue }) => m.key, by: "m.key" } },
    timers: { tick: { component: "main" }, due: { component: "main" }, other: { component: "side" } },
  };
}

function keysOf<T extends KeyValue>(partition: number, candidates: readonly T[]): readonly T[] {
  return candidates.filter((key) => partitionOf(key, 2) === partition);
}

const LETTERS = ["a", "b", "c", "d", "e", "f", "g", "h"];
const [MINE = "", ALSO_MINE = ""] = keysOf(0, LETTERS);
const [THEIRS = ""] = keysOf(1, LETTERS);
const DIGITS = [0, 1, 2, 3, 4, 5, 6, 7];
/** As a property name, this number would hash to the other partition. */
const MY_NUMBER = keysOf(0, DIGITS).find((n) => partitionOf(String(n), 2) === 1) ?? Number.NaN;
const [THEIR_NUMBER = Number.NaN] = keysOf(1, DIGITS);

const KEYED: readonly (readonly [string, string, (key: string) => Action])[] = [
  ["Map.get", "map", (key) => (node) => node.map.get(key)],
  ["Map.has", "map", (key) => (node) => node.map.has(key)],
  ["Map.set", "map", (key) => (node) => void node.map.set(key, { n: 1 })],
  ["Map.delete", "map", (key) => (node) => node.map.delete(key)],
  ["Set.add", "set", (key) => (node) => void node.set.add(key)],
  ["a read of a property", "record", (key) => (node) => node.record[key]],
  ["a write to a property", "record", (key) => (node) => (node.record[key] = {})],
  ["in", "record", (key) => (node) => key in node.record],
  ["hasOwn", "record", (key) => (node) => Object.hasOwn(node.record, key)],
  ["delete", "record", (key) => (node) => Reflect.deleteProperty(node.record, key)],
  ["a lattice", "grown", (key) => (node) => void node.grown.add(key)],
  ["the second key of a new entry of a lattice", "votes", (key) => (node) => node.votes.add(THEIRS, key)],
  ["a container in a record", "rack.coats", (key) => (node) => node.rack.coats.get(key)],
  ["a function of the key", "prefixed", (key) => (node) => node.prefixed.get(`${key}/${THEIRS}`)],
  ["a timer", "the timer due", (key) => (node) => node.timers.due.set(1, key)],
  [
    "a container that is filled after it was stored",
    "nested",
    (key) => (node) => {
      const inner = new Map<string, number>();
      node.nested.set("x", inner);
      inner.set(key, 1);
    },
  ],
];

const VOLATILE = { durable: [] };

describe.each([
  ["tracked state", {}, false],
  ["tracked state that compares routing keys", {}, true],
  ["untracked state", VOLATILE, false],
])("with %s", (_, main, comparesRoutingKeys) => {
  it.each(KEYED)("%s is allowed for an own key, and stops the instance for another", (_, field, act) => {
    const stage = new Stage(routes(main), { comparesRoutingKeys });
    expect(stage.host.membrane.canUndo).toBe(main !== VOLATILE);
    stage.ask(act(MINE), MINE);
    expect(stage).toMatchObject({ violations: [], failures: [], answers: { length: 2 } });
    // The second stage has no entries yet, and the first has.
    for (const one of [new Stage(routes(main), { comparesRoutingKeys }), ...(field === "nested" ? [] : [stage])]) {
      one.ask(act(THEIRS), MINE);
      expect(one).toMatchObject({ violations: [{ access: { handler: "keyed", field } }], failures: [], answers: [] });
      expect(String(one.violations[0]?.access.keys.at(-1))).toContain(THEIRS);
    }
  });

  it("accepts a number as an index and as a property name", () => {
    const stage = new Stage(routes(main), { comparesRoutingKeys });
    stage.ask((node) => [(node.array[MY_NUMBER] = 1), (node.record[MY_NUMBER] = {})], MY_NUMBER);
    expect(stage.violations).toEqual([]);
    stage.ask((node) => node.array[THEIR_NUMBER], MY_NUMBER);
    expect(stage.violations).toMatchObject([{ access: { field: "array", keys: [THEIR_NUMBER] } }]);
  });
});

it("finds another key of the same partition only by comparing routing keys", () => {
  const [lax, exact] = [false, true].map((comparesRoutingKeys) => {
    const stage = new Stage(routes(), { comparesRoutingKeys });
    stage.ask((node) => node.prefixed.has(ALSO_MINE), ALSO_MINE);
    stage.ask((node) => node.prefixed.has(ALSO_MINE), MINE);
    return stage.violations.map(({ summary }) => summary);
  });
  expect(lax).toEqual([]);
  expect(exact).toEqual([expect.stringContaining(`although its message is routed by the key "${MINE}"`)]);
});

const VIOLATIONS: readonly (readonly [string, string, Action])[] = [
  ["size", "map as a whole", (node) => node.map.size],
  ["iteration", "set as a whole", (node) => [...node.set]],
  ["clear", "map as a whole", (node) => node.map.clear()],
  ["sending a container", "map as a whole", (node) => node.map],
  ["replacing a container", "map as a whole", (node) => void (node.map = new Map())],
  ["Object.keys", "record as a whole", (node) => Object.keys(node.record)],
  ["push", "array as a whole", (node) => node.array.push(1)],
  ["size under an unknown owner", "declared as a whole", (node) => node.declared.size],
  ["the size of an inner container", 'votes["x"] as a whole', (node) => node.votes.count("x")],
  ["deleting an inner container", 'nested["x"] as a whole', (node) => node.nested.delete("x")],
  ["replacing an inner container", 'nested["x"] as a whole', (node) => void node.nested.set("x", new Map())],
  ["an object as a key", "which no routing key owns", (node) => node.map.get({})],
  ["assigning a constant", "wrote to limit, which is constant", (node) => node.limit++],
  ["assigning a replica", "wrote to the replica of epoch", (node) => node.epoch++],
  ["an entry of a replica", "wrote to the replica of members", (node) => void node.members.set(MINE, { weight: 1 })],
  ["the state of timers", "ticks, which is not partitioned by a key", (node) => node.ticks],
  ["another component's field", "elsewhere, which belongs to the component side", (node) => node.elsewhere.has(MINE)],
  ["another component's property", "rack.hats, which belongs to the component side", (node) => node.rack.hats],
  [
    "another component's timer",
    "timer other, which belongs to the component side",
    (node) => node.timers.other.clear(),
  ],
];

const WRITES_INSIDE_CONSTANTS: typeof VIOLATIONS = [
  ["a constant array", "wrote to settings, which is constant", (node) => node.settings.tags.push("b")],
  ["constant bytes", "wrote to settings, which is constant", (node) => (node.settings.bytes[0] = 1)],
  ["a removal from a constant", "wrote to settings, which is constant", (node) => node.settings.known.delete("a")],
  ["a constant property", "wrote to rack, which is constant", (node) => (node.rack.label = "")],
  [
    "a constant that is stored in an own entry",
    "wrote to settings, which is constant",
    (node) => (node.record[MINE]?.["tags"] as string[]).push("b"),
  ],
];

it.each([
  ...[...VIOLATIONS, ...WRITES_INSIDE_CONSTANTS].map((violation) => ["tracked", ...violation] as const),
  ...VIOLATIONS.map((violation) => ["untracked", ...violation] as const),
])("in %s state, %s is a violation, even inside try", (mode, _, message, act) => {
  const stage = new Stage(routes(mode === "tracked" ? {} : VOLATILE));
  stage.ask((node) => {
    node.record[MINE] = { tags: node.settings.tags };
    node.nested.set("x", new Map([[MINE, node.limit + node.epoch + node.members.size]]));
    node.votes.add("x", MINE);
    return node.declared.has(THEIRS);
  });
  expect(stage).toMatchObject({ violations: [], failures: [] });
  stage.ask((node) => {
    try {
      return act(node);
    } catch {
      return "swallowed";
    }
  });
  expect(stage).toMatchObject({
    answers: [],
    failures: [],
    violations: [{ summary: expect.stringContaining(message) as unknown }],
  });
});

it("lets a handler read an object that initial entries share, but not change it", () => {
  const stage = new Stage(routes());
  stage.ask((node) => [node.slots[MY_NUMBER]?.shared.length, Object.assign(node.slots[MY_NUMBER] ?? {}, { n: 1 }).n]);
  expect(stage).toMatchObject({ violations: [], failures: [] });
  stage.ask((node) => node.slots[MY_NUMBER]?.shared.push("x"));
  expect(stage.violations[0]?.summary).toContain("wrote to an object that several entries of slots share");
});

it("names the instance, the handler, the field and the key, keeps the log unchanged, and runs nothing afterwards", () => {
  const stage = new Stage(routes());
  const logged = stage.records.length;
  stage.ask((node) => node.map.set(MINE, { n: 1 }).get(THEIRS));
  const later = jest.fn();
  stage.ask(later);
  stage.tick(later);
  expect(later).not.toHaveBeenCalled();
  expect(stage.records).toHaveLength(logged);
  expect(stage.violations.map(({ summary }) => summary)).toEqual([
    `Probe/p#main.0 stopped, because its handler keyed accessed map["${THEIRS}"], which belongs to partition 1.`,
  ]);
});

it("throws if the host has no listener", () => {
  const stage = new Stage(routes(), { onViolation: undefined });
  expect(() => stage.ask((node) => node.map.size)).toThrow(OwnershipError);
});

it.each([{}, VOLATILE])("reserves unpartitioned state for the timers of the first partition (%j)", (main) => {
  const violations = [0, 1].map((partition) => {
    const stage = new Stage(routes(main), { partition });
    stage.tick((node) => node.ticks++);
    return stage.violations.length;
  });
  expect(violations).toEqual([0, 1]);
});

it.each([{}, VOLATILE])("exempts only the listed handlers and fields, and still checks their keys (%j)", (main) => {
  const table = routes({ ...main, iterates: { tick: ["map"] }, unchecked: { keyed: ["set"] } });
  const violates = (run: (stage: Stage) => unknown): boolean => {
    const stage = new Stage(table);
    stage.ask((node) => void node.map.set(MINE, { n: 1 }));
    run(stage);
    return stage.violations.length > 0;
  };
  expect(violates((stage) => stage.tick((node) => node.map.forEach(() => node.map.clear())))).toBe(false);
  expect(violates((stage) => stage.ask((node) => node.set.add(THEIRS).size))).toBe(false);
  expect(violates((stage) => stage.tick((node) => node.map.get(THEIRS)))).toBe(true);
  expect(violates((stage) => stage.tick((node) => node.set.size))).toBe(true);
  expect(violates((stage) => stage.ask((node) => node.map.size))).toBe(true);
});

describe("a partitioned Map of untracked state", () => {
  const create = (main: Partial<ComponentRoute> = {}): Stage => new Stage(routes({ ...VOLATILE, ...main }));

  it("is the object that the class has created, and so are its entries and its helper", () => {
    const stage = create({ iterates: { tick: ["map", "rack.coats"] } });
    const entry = { n: 1 };
    stage.ask((node) => {
      node.map.set(MINE, entry);
      node.rack.coats.set(MINE, 1);
    });
    let seen: readonly unknown[] = [];
    stage.tick((node) => {
      seen = [Map.prototype.get.call(node.map, MINE), types.isProxy(node.rack), clone(node.rack.coats)];
    });
    expect(seen[0]).toBe(entry);
    expect([seen.slice(1), stage.violations, stage.failures]).toEqual([[false, new Map([[MINE, 1]])], [], []]);
  });

  it("is checked under a name that has not passed its field", () => {
    const stage = create();
    const { coats } = stage.host.fields.find(({ name }) => name === "rack")?.value as Probe["rack"];
    expect(coats.size).toBe(0);
    stage.ask(() => coats.get(THEIRS));
    expect(stage.violations).toMatchObject([{ access: { field: "rack.coats", keys: [THEIRS] } }]);
  });

  it("passes the check on to its replacement, also in a helper", () => {
    const stage = create({ iterates: { tick: ["rack.coats"] } });
    let former = new Map<string, number>();
    stage.tick((node) => ([former, node.rack.coats] = [node.rack.coats, new Map([[THEIRS, 1]])]));
    expect([stage.ask(() => former.size), stage.violations]).toEqual([0, []]);
    stage.ask((node) => node.rack.coats.get(THEIRS));
    expect(stage.violations).toHaveLength(1);
  });

  it("finds the use of another partition's entry that an exempt handler has inserted", () => {
    const stage = create({ unchecked: { tick: ["map"] } });
    stage.tick((node) => node.map.set(THEIRS, { n: 1 }));
    stage.ask((node) => node.map.get(THEIRS));
    expect(stage.violations).toMatchObject([{ access: { handler: "keyed", field: "map" } }]);
  });

  it("can be printed without a violation", () => {
    const stage = create();
    expect(stage.ask((node) => inspect(node.map.set(MINE, { n: 1 })))).toBe(inspect(new Map([[MINE, { n: 1 }]])));
  });
});

it("follows the objects that are added to a replica", () => {
  const stage = new Stage(routes({ unchecked: { tick: ["members"] } }));
  stage.tick((node) => node.members.set("a", { weight: 1 }));
  expect(stage.ask((node) => node.members.get("a")?.weight)).toBe(1);
  stage.ask((node) => Object.assign(node.members.get("a") ?? {}, { weight: 2 }));
  expect(stage).toMatchObject({ answers: [], violations: [{ access: { field: "members" } }] });
});

it("checks recovered state", () => {
  const stage = new Stage(routes(), {}, new Stage(routes()).records);
  stage.ask((node) => node.map.get(THEIRS));
  expect([stage.host.recovered, stage.violations.length]).toEqual([true, 1]);
});

it("can be switched off", () => {
  expect(new Stage(routes(), { checkOwnership: false }).ask((node) => node.map.size)).toBe(0);
});
