/** Starting a changed protocol on the data of its predecessor, and the commands that make that possible. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NamedSchema, Schema } from "../../../../decorators/schema.ts";
import { convertFields, type Migration, type RoleMigration } from "../../../../tools/cluster/data/convertFields.ts";
import { MaintenanceRefusal } from "../../../../tools/cluster/repartition/refusal.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";
import { quickFiles } from "../repartition/library.ts";
import { contentsOf, killedAt, start } from "../../../runtime/parts/durable/storage/dataFiles.ts";
import {
  COUNTS,
  deployVersion,
  LINK_REFERENCE,
  mapOf,
  NUMBER,
  runVersion,
  storedPartitions,
  type Version,
} from "./counts.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-changed-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

async function writtenBy(version: Version): Promise<string> {
  const data = mkdtempSync(join(folder, "data-"));
  await runVersion(version, data);
  return data;
}

async function expectRefusal(version: Version, data: string, reason: RegExp): Promise<void> {
  const before = contentsOf(data);
  await expect(runVersion(version, data)).rejects.toThrow(reason);
  expect(contentsOf(data)).toEqual(before);
}

function split<T>(whole: ReadonlyMap<string, T>, keyOf = (key: string): string => key): readonly Map<string, T>[] {
  return [0, 1, 2].map((partition) => new Map([...whole].filter(([key]) => partitionOf(keyOf(key), 3) === partition)));
}

const objectOf = (...properties: readonly NamedSchema[]): Schema => ({ kind: "object", properties });
const N: NamedSchema = { name: "n", schema: NUMBER };

describe("a changed key function", () => {
  it("is refused until the state is repartitioned, which loses nothing", async () => {
    let length = 1;
    const version = { owner: ([key]: [string]) => key.slice(0, length) };
    const data = await writtenBy(version);
    expect(storedPartitions(version, data)).toEqual(split(COUNTS, (key) => key.slice(0, 1)));
    length = 2;
    await expectRefusal(version, data, /holds the entry \w+ of counts.*key function.*riven migrate .* --partitions 3$/);
    await repartition({ deployment: deployVersion(version), data, files: quickFiles });
    await runVersion(version, data);
    expect(storedPartitions(version, data)).toEqual(split(COUNTS));
  });

  it.each<[string, unknown, (keys: readonly string[]) => number]>([
    ["a record", { 1: { n: 1 }, 2: { n: 2 }, 3: { n: 3 }, 4: { n: 4 } }, ([key]) => Number(key)],
    ["an array", [1, 2, 3, 4], ([key]) => Number(key)],
    [
      "a Map inside an object",
      { label: "x", byId: new Map([1, 2, 3, 4].map((n) => [n, n])) },
      ([, key]) => Number(key),
    ],
  ])("is noticed and resolved in %s", async (_, initial, keyOf) => {
    const before = { type: null, initial, owner: keyOf };
    const after = { ...before, owner: (keys: readonly string[]) => keyOf(keys) + 1 };
    const data = await writtenBy(before);
    await runVersion(before, data);
    await expectRefusal(after, data, /riven migrate/);
    await repartition({ deployment: deployVersion(after), data, files: quickFiles });
    await runVersion(after, data);
    expect(storedPartitions(after, data)).toEqual(storedPartitions(after, await writtenBy(after)));
  });
});

describe("a changed durable type", () => {
  const old = { type: mapOf(objectOf(N)), initial: new Map([["a", { n: 1, undeclared: "text" }]]) };
  const withOptional = (name: string): Version => ({
    type: mapOf(objectOf(N, { name, schema: NUMBER, optional: true })),
  });

  it("is accepted and recorded when it only adds an optional property", async () => {
    const data = await writtenBy(old);
    await runVersion(withOptional("limit"), data);
    await runVersion({ type: null }, data);
    await expectRefusal(
      withOptional("renamed"),
      data,
      /type of the durable field Store\.counts has changed.*riven migrate/,
    );
  });

  it("is refused when a stored value already has the new property with another type", async () => {
    await expectRefusal(
      withOptional("undeclared"),
      await writtenBy(old),
      /a stored value of Store\.counts.*riven migrate/,
    );
  });

  it("is detected from the stored values when no type was recorded", async () => {
    const data = await writtenBy({ type: null });
    await expectRefusal(old, data, /a stored value of Store\.counts.*riven migrate/);
    await runVersion({}, data);
  });
});

describe("a migration", () => {
  const next = { field: "totals", type: mapOf(objectOf(N)), component: "ledger" };
  const migration = (convert: RoleMigration): Migration => ({
    name: "first",
    digest: "1",
    roles: new Map([["Store", convert]]),
  });
  const wrap = (counts: unknown): Map<string, unknown> =>
    new Map([...(counts as Map<string, number>)].map(([key, n]) => [`new-${key}`, { n }]));
  const rename = migration(({ counts }) => ({ totals: wrap(counts) }));

  it("renames a field, converts its values, and moves entries to their new owners", async () => {
    const data = await writtenBy({});
    await expectRefusal({ field: "totals" }, data, /holds Store\.counts.*riven migrate/);
    await expectRefusal(next, data, /riven migrate/);
    const options = { deployment: deployVersion(next), data, migration: rename, files: quickFiles };
    const before = contentsOf(data);
    await convertFields({ ...options, dryRun: true });
    expect(contentsOf(data)).toEqual(before);
    expect((await convertFields(options)).nodes).toEqual([
      { node: "Store/store", fields: ["totals"], removed: ["counts"] },
    ]);
    await runVersion(next, data);
    expect(storedPartitions(next, data)).toEqual(split(wrap(COUNTS)));
  });

  it.each<[string, Version, RoleMigration, RegExp]>([
    [
      "has the wrong type",
      next,
      ({ counts }) => ({ totals: counts }),
      /Store\/store: totals\[0\]\[1\] is \d, but must be an object/,
    ],
    ["keeps a field that is gone", next, (stored) => stored, /Store has no durable field counts/],
    ["omits a field", {}, () => ({}), /omits counts/],
    ["cannot be stored", {}, () => ({ counts: new URL("a:b") }), /an instance of URL/],
    ["is not an object", {}, () => undefined, /must return an object/],
  ])("changes nothing when its result %s", async (_, version, convert, reason) => {
    const data = await writtenBy({});
    const before = contentsOf(data);
    const outcome = convertFields({ deployment: deployVersion(version), data, migration: migration(convert) });
    await expect(outcome).rejects.toThrow(reason);
    await expect(outcome).rejects.toBeInstanceOf(MaintenanceRefusal);
    expect(contentsOf(data)).toEqual(before);
  });

  it("handles state of any depth", async () => {
    let chain = {};
    for (let i = 0; i < 10_000; i++) chain = { previous: chain };
    const data = await writtenBy({ type: null, initial: new Map([["a", chain]]) });
    const deployment = deployVersion({ type: mapOf(LINK_REFERENCE) });
    await start(deployment, data);
    const { nodes } = await convertFields({
      deployment,
      data,
      migration: migration((stored) => stored),
      files: quickFiles,
    });
    expect(nodes).toHaveLength(1);
  });

  it("finds a wrong value at any depth, and accepts a cycle", async () => {
    const data = await writtenBy({});
    const options = { deployment: deployVersion({ type: mapOf(LINK_REFERENCE) }), data, dryRun: true };
    const migrateTo = (value: unknown): Promise<unknown> =>
      convertFields({ ...options, migration: migration(() => ({ counts: new Map([["a", value]]) })) });
    const chain = Array.from({ length: 10_000 }).reduce((previous) => ({ previous }), null);
    await expect(migrateTo(chain)).rejects.toThrow(/previous is null, but must be/);
    const ring: { previous?: unknown } = {};
    ring.previous = ring;
    await expect(migrateTo(ring)).resolves.toMatchObject({ nodes: [{ node: "Store/store" }] });
  });

  it("is applied exactly once, wherever the command is killed before it is repeated", async () => {
    const template = await writtenBy({});
    const doubled = (counts: unknown): Map<string, number> =>
      new Map([...(counts as Map<string, number>)].map(([key, n]) => [key, 2 * n]));
    const options = {
      deployment: deployVersion({}),
      migration: migration(({ counts }) => ({ counts: doubled(counts) })),
    };
    const outcomes = new Set<boolean>();
    for (let step = 0, isKilled = true; isKilled; step++) {
      const data = join(folder, `killed-${String(step)}`);
      cpSync(template, data, { recursive: true });
      isKilled = await convertFields({ ...options, data, files: killedAt(step) }).then(
        () => false,
        () => true,
      );
      outcomes.add((await convertFields({ ...options, data, files: quickFiles })).nodes.length === 0);
      expect(storedPartitions({}, data)).toEqual(split(doubled(COUNTS)));
    }
    expect([...outcomes]).toEqual([false, true]);
  });
});
