/** Intact logs in the wrong place, and the legitimate restarts that must not be taken for them. */
import { cpSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { convertFields } from "../../../../../tools/cluster/data/convertFields.ts";
import { migrateDirectory } from "../../../../../tools/cluster/data/migrateDirectory.ts";
import { reconcile } from "../../../../../tools/cluster/repartition/reconcile.ts";
import { repartition } from "../../../../../tools/cluster/repartition/repartition.ts";
import { takeDataDirectory } from "../../../../../runtime/parts/durable/durability/dataDirectory.ts";
import { FileLog } from "../../../../../runtime/parts/durable/storage/fileLog.ts";
import { deployVersion, runVersion, storedPartitions } from "../../../../tools/cluster/data/counts.ts";
import { quickFiles } from "../../../../tools/cluster/repartition/library.ts";
import { contentsOf, start } from "./dataFiles.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-marks-"));
const template = join(folder, "template");
const deployment = deployVersion({});
const run = (data: string): Promise<void> => runVersion({}, data);
beforeAll(() => run(template));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function copyOf(source: string): string {
  const data = mkdtempSync(join(folder, "data-"));
  cpSync(source, data, { recursive: true });
  return data;
}

const logOf = (data: string, partition: number): string => join(data, "Store/store", `main.${String(partition)}`);
const processOf = (partition: number): string => `Store/store#main.${String(partition)}`;

function putBack(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true });
}

function migrateUnchanged(data: string): Promise<unknown> {
  const roles = new Map([["Store", (fields: unknown) => fields]]);
  return convertFields({ deployment, data, files: quickFiles, migration: { name: "unchanged", digest: "1", roles } });
}

function openLog(data: string): FileLog {
  return new FileLog(logOf(data, 1), {
    onFailure: (error) => {
      throw error;
    },
  });
}

it.each<[string, (data: string) => Promise<void> | void, readonly number[], RegExp]>([
  [
    "a log from before a migration",
    async (data) => {
      await migrateUnchanged(data);
      putBack(logOf(join(data, "backup-1"), 1), logOf(data, 1));
    },
    [1],
    /is not the log that layout\.json records/,
  ],
  [
    "two exchanged logs",
    (data) => {
      renameSync(logOf(data, 0), logOf(data, 9));
      renameSync(logOf(data, 1), logOf(data, 0));
      renameSync(logOf(data, 9), logOf(data, 1));
    },
    [0, 1],
    /main\.0 holds the log of Store\/store#main\.1/,
  ],
  [
    "a log from an earlier run",
    async (data) => {
      await run(data);
      putBack(logOf(template, 1), logOf(data, 1));
    },
    [1],
    /is not the log/,
  ],
  [
    "a log from earlier in the last run",
    async (data) => {
      const directory = await takeDataDirectory(deployment, data);
      const log = openLog(data);
      const [snapshot = new Uint8Array()] = log.recover();
      directory.recordLogs();
      const earlier = copyOf(logOf(data, 1));
      log.snapshot(snapshot, { keepEarlier: false });
      await log.close();
      directory.release();
      putBack(earlier, logOf(data, 1));
    },
    [1],
    /is an older copy/,
  ],
  [
    "a log that was continued in a copy of the directory",
    async (data) => {
      const other = copyOf(data);
      await run(other);
      putBack(logOf(other, 1), logOf(data, 1));
    },
    [1],
    /is not the log/,
  ],
  ["a log that was never there", (data) => putBack(logOf(data, 1), logOf(data, 3)), [3], /holds the log of/],
])("refuses %s until the named command has run", async (_, harm, partitions, reason) => {
  const data = copyOf(template);
  await harm(data);
  const before = contentsOf(data);
  const refusal = String(await run(data).catch((error: unknown) => error));
  const processes = partitions.map(processOf);
  expect(refusal).toMatch(reason);
  for (const process of processes) expect(refusal).toContain(`The log of ${process} cannot be read`);
  expect(refusal).toMatch(/riven migrate .* --accept-data-loss$/);
  expect(contentsOf(data)).toEqual(before);
  await migrateDirectory(deployment, { data, acceptDataLoss: true, files: quickFiles });
  await run(data);
});

it("starts after any number of runs that were killed between opening a log and recording it", async () => {
  let data = copyOf(template);
  for (let crashes = 0; crashes < 3; crashes++) {
    const directory = await takeDataDirectory(deployment, data);
    await openLog(data).close();
    const crashed = mkdtempSync(join(folder, "crashed-"));
    for (const name of ["layout.json", "Store"]) putBack(join(data, name), join(crashed, name));
    directory.release();
    data = crashed;
  }
  await run(data);
  expect(storedPartitions({}, data)).toEqual(storedPartitions({}, template));
});

it("accepts an undone command after the logs that it did not replace have been used", async () => {
  const data = copyOf(template);
  rmSync(join(logOf(data, 1), "manifest.json"));
  await reconcile({ data, files: quickFiles });
  await run(data);
  putBack(join(data, "backup-1/layout.json"), join(data, "layout.json"));
  putBack(logOf(template, 1), logOf(data, 1));
  await run(data);
  expect(storedPartitions({}, data)).toEqual(storedPartitions({}, template));
});

describe("a replaced log", () => {
  async function withoutFirstPartition(): Promise<string> {
    const data = copyOf(template);
    rmSync(logOf(data, 0), { recursive: true });
    await reconcile({ data, files: quickFiles });
    return data;
  }
  const survivors = (): readonly unknown[] => storedPartitions({}, template).slice(1);

  it("is empty for a migration", async () => {
    const data = await withoutFirstPartition();
    await migrateUnchanged(data);
    await run(data);
    expect(storedPartitions({}, data)).toEqual([new Map(), ...survivors()]);
  });

  it("is empty for a repartitioning", async () => {
    const data = await withoutFirstPartition();
    const single = deployVersion({}, 1);
    await repartition({ deployment: single, data, files: quickFiles });
    await start(single, data);
    const entries = survivors().flatMap((partition) => [...(partition as Map<string, number>)]);
    expect(storedPartitions({}, data)[0]).toEqual(new Map(entries));
  });
});
