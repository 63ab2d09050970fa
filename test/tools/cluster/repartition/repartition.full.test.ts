import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Deployment } from "../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { readJournal } from "../../../../runtime/parts/durable/durability/readJournal.ts";
import { MaintenanceRefusal } from "../../../../tools/cluster/repartition/refusal.ts";
import { migrateDirectory } from "../../../../tools/cluster/data/migrateDirectory.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { readPartitionState } from "../../../../tools/cluster/repartition/partitionState.ts";
import { partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";
import { takeDataDirectory } from "../../../../runtime/parts/durable/durability/dataDirectory.ts";
import { instanceDirectory } from "../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { readLayout } from "../../../../runtime/parts/durable/storage/layout.ts";
import { segmentName } from "../../../../runtime/parts/durable/storage/logManifest.ts";
import { contentsOf, killedAt, start } from "../../../runtime/parts/durable/storage/dataFiles.ts";
import {
  coordinatedLibrary,
  deployLibrary,
  EXAMPLE,
  library,
  overwrite,
  quickFiles,
  read,
  store,
  type Content,
} from "./library.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-repartition-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
let stores = 0;
function stored(content = EXAMPLE): string {
  const data = join(folder, String(++stores));
  store(data, content);
  return data;
}
const desk = (data: string, id: string, partition: number): string =>
  instanceDirectory(data, { role: "Library", id, component: "desk", partition });

describe("repartitioning", () => {
  it("moves every entry to its owner, and copies replicated fields to all partitions", async () => {
    const data = stored();
    const { moves, backup } = await repartition({ deployment: deployLibrary(3), data });
    expect(moves.map(({ component, from, to, journalRecords }) => [component, from, to, journalRecords])).toEqual([
      ["Library/east#desk", 1, 3, 2],
      ["Library/west#desk", 1, 3, 2],
    ]);
    for (const [partition, fields] of read(data, "west", 3).entries()) {
      const isMine = (key: string | number): boolean => partitionOf(key, 3) === partition;
      expect(fields.get("lent")).toEqual(new Map([...EXAMPLE.lent].filter(([title]) => isMine(title))));
      expect(fields.get("reserved")).toEqual(new Set([...EXAMPLE.reserved].filter(isMine)));
      expect(fields.get("byInitial")).toEqual(
        new Map([...EXAMPLE.byInitial].filter(([title]) => isMine(title.slice(0, 1)))),
      );
      const shelves = [...EXAMPLE.shelves].map(
        ([shelf, titles]) => [shelf, new Map([...titles].filter(([title]) => isMine(title)))] as const,
      );
      expect(fields.get("shelves")).toEqual(new Map(shelves));
      expect(fields.get("motto")).toBe("read");
      expect(fields.get("rules")).toEqual(EXAMPLE.rules);
    }
    const address = { role: "Library", id: "east", component: "desk" };
    expect(readJournal(data, { ...address, partition: 0 }, "ledger")).toEqual(EXAMPLE.journal);
    expect(readJournal(data, { ...address, partition: 1 }, "ledger")).toEqual([]);
    expect(backup).toBe(join(data, "backup-1"));
    expect(readdirSync(data).sort()).toEqual(["Library", "backup-1", "layout.json"]);
    expect(read(join(data, "backup-1"), "east", 1)[0]?.get("lent")).toEqual(EXAMPLE.lent);
    await start(deployLibrary(3), data);
    await expect(start(deployLibrary(1), data)).rejects.toThrow(/in 3 partitions, and now has one partition/);
    await start(deployLibrary(1), join(data, "backup-1"));
  });

  it("changes nothing when the partition count is the same", async () => {
    const data = stored();
    expect(await repartition({ deployment: deployLibrary(1), data })).toEqual({
      moves: [],
      backup: undefined,
      finished: undefined,
    });
    expect(readdirSync(data).sort()).toEqual(["Library", "layout.json"]);
  });

  it("reports the moves of a dry run, and changes nothing", async () => {
    const data = stored();
    const before = contentsOf(data);
    const { moves, backup } = await repartition({ deployment: deployLibrary(2), data, dryRun: true });
    expect(moves).toHaveLength(2);
    expect(moves[0]?.entries.reduce((sum, entries) => sum + entries)).toBe(4 + 3 + 5 + 3);
    expect(backup).toBeUndefined();
    expect(contentsOf(data)).toEqual(before);
  });

  it("keeps every backup", async () => {
    const data = stored();
    for (const partitions of [2, 4]) await repartition({ deployment: deployLibrary(partitions), data });
    expect(readdirSync(data).sort()).toEqual(["Library", "backup-1", "backup-2", "layout.json"]);
    expect(readLayout(join(data, "backup-2"))?.components["Library/east#desk"]?.partitions).toBe(2);
  });
});

describe("repartitioning of a component with a coordinator", () => {
  const address = { role: "Library", component: "director", partition: 0 };
  const deployCoordinated = (partitions: number): Deployment =>
    deploy(library, { rewritten: coordinatedLibrary, partitions });
  /** Creates the data that a run with a coordinator leaves. */
  async function coordinated(decided: number, done: readonly number[]): Promise<string> {
    const data = stored();
    await repartition({ deployment: deployCoordinated(done.length), data, files: quickFiles });
    for (const id of ["east", "west"]) {
      const director = instanceDirectory(data, { ...address, id });
      const decisions = { [String(decided)]: ["teach", "Reader", "reader-1", new Uint8Array()] };
      const fields = new Map<string, unknown>([
        ["#decisions", decisions],
        ["#round", decided],
      ]);
      overwrite(director, { fields, journals: [] });
      for (const [partition, content] of read(data, id, done.length).entries()) {
        const withRound = { fields: new Map([...content, ["#round", done[partition]]]), journals: [] };
        overwrite(desk(data, id, partition), withRound);
      }
    }
    return data;
  }

  it("resets the round when every partition has applied every decision", async () => {
    const data = await coordinated(7, [7, 7]);
    const { backup } = await repartition({ deployment: deployCoordinated(3), data });
    for (const fields of read(data, "east", 3)) expect(fields.has("#round")).toBe(false);
    const director = readPartitionState(instanceDirectory(data, { ...address, id: "east" }));
    expect(director).toEqual({ fields: new Map(), journals: [] });
    expect(existsSync(instanceDirectory(backup ?? "", { ...address, id: "east" }))).toBe(true);
  });

  it("is refused when a partition has not applied a decision", async () => {
    const data = await coordinated(8, [8, 7]);
    await expect(repartition({ deployment: deployCoordinated(3), data })).rejects.toThrow(
      /^Library\/east#desk: Its coordinator has decided 8 rounds, and partition 1 has applied 7 of them\./,
    );
  });

  it("is required after a coordinator is added, even with one partition", async () => {
    const data = stored();
    await repartition({ deployment: deployLibrary(1), data, files: quickFiles });
    await expect(start(deployCoordinated(1), data)).rejects.toThrow(/had no coordinator, and now has the coord/);
    await repartition({ deployment: deployCoordinated(1), data, files: quickFiles });
    await start(deployCoordinated(1), data);
    expect(readPartitionState(instanceDirectory(data, { ...address, id: "west" }))).toBeDefined();
  });

  it("is required after the coordinator is removed", async () => {
    const data = await coordinated(7, [7, 7]);
    await expect(start(deployLibrary(2), data)).rejects.toThrow(
      /had the coordinator director, and now has no coordinator/,
    );
    expect((await repartition({ deployment: deployLibrary(2), data })).moves).toHaveLength(2);
    await start(deployLibrary(2), data);
  });
});

describe("repartitioning changes nothing, and refuses", () => {
  async function expectRefusal(data: string, message: RegExp, partitions = 2): Promise<void> {
    const before = contentsOf(data);
    let thrown: unknown;
    try {
      await repartition({ deployment: deployLibrary(partitions), data });
    } catch (error) {
      thrown = error;
    }
    expect(thrown).toBeInstanceOf(MaintenanceRefusal);
    expect((thrown as Error).message).toMatch(message);
    expect(contentsOf(data)).toEqual(before);
  }

  it("data that a run is using", async () => {
    const data = stored();
    const run = await takeDataDirectory(deployLibrary(1), data);
    await expect(repartition({ deployment: deployLibrary(2), data })).rejects.toThrow(/Another run uses/);
    run.release();
  });

  it("a missing data directory", async () => {
    await expect(repartition({ deployment: deployLibrary(2), data: join(folder, "nowhere") })).rejects.toThrow(
      /There is no data directory/,
    );
  });

  it("replicas that differ", async () => {
    const data = stored();
    await repartition({ deployment: deployLibrary(2), data });
    const [, second] = read(data, "east", 2);
    const fields = new Map([...(second ?? []), ["motto", "write"]]);
    overwrite(desk(data, "east", 1), { fields, journals: [] });
    await expectRefusal(data, /^Library\/east#desk: The replica of motto on partition 1 differs/, 3);
  });

  it("an entry that two partitions have", async () => {
    const data = stored();
    await repartition({ deployment: deployLibrary(2), data });
    const stray = partitionOf("Emma", 2) === 0 ? 1 : 0;
    const fields = new Map([...(read(data, "east", 2)[stray] ?? []), ["reserved", new Set(["Emma"])]]);
    overwrite(desk(data, "east", stray), { fields, journals: [] });
    await expectRefusal(data, /reserved has the entry Emma on two partitions/, 3);
    for (const dryRun of [true, false]) {
      const { text } = await migrateDirectory(deployLibrary(2), { data, acceptDataLoss: true, dryRun });
      expect(text).toContain("Library/east#desk: duplicate of reserved[Emma] discarded");
    }
    const holders = read(data, "east", 2).map((one) => (one.get("reserved") as Set<string>).has("Emma"));
    expect(holders).toEqual([0, 1].map((partition) => partition !== stray));
  });

  it("a log that is damaged, or missing", async () => {
    const data = stored();
    await repartition({ deployment: deployLibrary(2), data });
    const file = join(desk(data, "west", 1), segmentName(1));
    const bytes = readFileSync(file);
    bytes[40] = (bytes[40] ?? 0) ^ 1;
    writeFileSync(file, bytes);
    await expectRefusal(data, /Library\/west#desk\.1 cannot be read: .* is damaged at byte/, 3);
    rmSync(file);
    await expectRefusal(data, /desk\.1 cannot be read: .*1\.log is missing/, 3);
  });

  it("records and arrays with ambiguous key types", async () => {
    await expectRefusal(
      stored({ ...EXAMPLE, lent: JSON.parse('{"1":2,"2":3,"3":4}') as Content["lent"] }),
      /lent is a record or an array, which does not say whether the key \d is a string or a number/,
    );
    await expectRefusal(
      stored({ ...EXAMPLE, lent: [1, 2, 3, 4] as unknown as Content["lent"] }),
      /lent is a record or an array/,
    );
  });
});

describe("a killed riven migrate", () => {
  const template = join(folder, "template");
  beforeAll(async () => {
    store(template, EXAMPLE);
    await repartition({ deployment: deployLibrary(2), data: template });
  });

  it("is atomic at every step, and the next command finishes it", async () => {
    const whole = join(folder, "whole");
    cpSync(template, whole, { recursive: true });
    const undisturbed = killedAt(Infinity);
    await migrateDirectory(deployLibrary(3), { data: whole, files: undisturbed });
    const expected = contentsOf(whole);
    let unchanged = 0;
    for (let step = 0; step < undisturbed.steps(); step++) {
      const data = join(folder, `killed ${String(step)}`);
      cpSync(template, data, { recursive: true });
      await expect(migrateDirectory(deployLibrary(3), { data, files: killedAt(step) })).rejects.toThrow("killed");
      // A run finds either the old data or the new data.
      const copy = `${data} for a run`;
      cpSync(data, copy, { recursive: true });
      const isOld = await isTakenBy(copy, 2);
      expect(await isTakenBy(copy, 3)).toBe(!isOld);
      expect(read(copy, "east", isOld ? 2 : 3)).toEqual(read(isOld ? template : whole, "east", isOld ? 2 : 3));
      if (isOld) unchanged++;
      // Repeating the command gives the same result as an uninterrupted one.
      await migrateDirectory(deployLibrary(3), { data, files: quickFiles });
      expect(contentsOf(data)).toEqual(expected);
    }
    expect(unchanged).toBeGreaterThan(0);
    expect(unchanged).toBeLessThan(undisturbed.steps());
  });
});

async function isTakenBy(data: string, partitions: number): Promise<boolean> {
  try {
    await start(deployLibrary(partitions), data);
    return true;
  } catch {
    return false;
  }
}
