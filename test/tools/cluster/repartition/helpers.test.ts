import { replayFields } from "../../../../runtime/parts/durable/durability/durableReplay.ts";
import { partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";
import type { ComponentRoute } from "../../../../runtime/wire/routing/routingTable.ts";
import { compareComponents, type ComponentLayout } from "../../../../runtime/parts/durable/storage/layout.ts";
import type { LogExchange } from "../../../../runtime/index.ts";
import {
  mergeComponent,
  separatesAliases,
  stageComponent,
} from "../../../../tools/cluster/repartition/componentState.ts";
import { isSameValue, withPartOf } from "../../../../tools/cluster/repartition/partitionField.ts";
import { encodePartitionState } from "../../../../tools/cluster/repartition/partitionState.ts";

class Rack {
  readonly limit = 3;
  readonly coats = new Map(["a", "b", "c", "d"].map((guest) => [guest, new Date(guest.charCodeAt(0))]));

  has(guest: string): boolean {
    return this.coats.has(guest);
  }
}

const ROUTE: ComponentRoute = {
  partitions: 3,
  partitioned: true,
  durable: ["rack"],
  owners: { "rack.coats": (keys: readonly [string]) => keys[0] },
  state: { "rack.coats": { at: [0] } },
};

it("splits the map of a durable helper, and gives every partition its class and its other properties", () => {
  const fields = replayFields(encodePartitionState({ fields: new Map([["rack", new Rack()]]), journals: [] }));
  const staged: ReadonlyMap<string, unknown>[] = [];
  const stage = (_: unknown, records: readonly Uint8Array[]): void => void staged.push(replayFields(records));
  const exchange = { isDryRun: true, stage } as unknown as LogExchange;
  stageComponent(exchange, { role: "Cloakroom", id: "a", component: "main" }, ROUTE, { fields, journals: [] });
  const racks = staged.map((share) => share.get("rack") as Rack);
  expect(racks.map(({ constructor, limit, coats }) => [constructor.name, limit, [...coats.keys()]])).toEqual(
    [0, 1, 2].map((partition) => ["Rack", 3, ["a", "b", "c", "d"].filter((key) => partitionOf(key, 3) === partition)]),
  );
  const merged = mergeComponent(
    [],
    staged.map((share) => ({ fields: share, journals: [] })),
  );
  expect(isSameValue(merged.fields, fields)).toBe(true);
});

it("copies a replicated property to a helper that lacks it, and removes one that the source lacks", () => {
  expect(withPartOf({ own: 1 }, ["notice"], { own: 2, notice: "new" })).toStrictEqual({ own: 1, notice: "new" });
  expect(withPartOf({ own: 1, notice: "old" }, ["notice"], { own: 2 })).toStrictEqual({ own: 1 });
});

it("refuses to merge helpers whose replicated properties differ", () => {
  const shares = ["a", "b"].map((one) => ({ fields: new Map([["rack", { banned: new Set([one]) }]]), journals: [] }));
  expect(() => mergeComponent(["rack.banned"], shares)).toThrow("The replica of rack.banned on partition 1 differs");
});

it("asks for a repartitioning once a partitioned property has become a constant", () => {
  const layout = (...fields: readonly string[]): ComponentLayout => {
    const owners = Object.fromEntries(fields.map((field) => [field, "digest"]));
    return { partitions: 2, keys: ["guest"], replicates: [], owners };
  };
  const [both, one] = [layout("rack.coats", "rack.hats"), layout("rack.coats")];
  expect(compareComponents("main", both, one)).toBe("main partitioned rack.hats, and no longer does");
  expect(compareComponents("main", one, both)).toBeUndefined();
});

it("finds an object that the entries of two partitions share", () => {
  const separates = (create: () => object): boolean => {
    const coats = new Map(["a", "b", "c", "d"].map((guest) => [guest, { account: create() }]));
    return separatesAliases(ROUTE, { fields: new Map([["rack", { coats, limits: [] }]]), journals: [] });
  };
  const linked = { n: 0 };
  expect([separates(() => linked), separates(() => ({ n: 0 }))]).toEqual([true, false]);
});

it("accepts fewer keys only while every field keeps an owner", () => {
  const before = { partitions: 2, keys: ["m.a", "m.b"], replicates: [], owners: { coats: "x", hats: "x" } };
  const fewer = { ...before, keys: ["m.a"] };
  expect(compareComponents("main", before, fewer)).toBeUndefined();
  expect(compareComponents("main", before, { ...fewer, owners: { coats: "x" } })).toContain("was partitioned by");
  expect(compareComponents("main", before, { ...before, keys: ["m.a", "m.c"] })).toContain("was partitioned by");
});
