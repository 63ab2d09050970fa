import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { SIZE_LIMITS } from "../../../../../runtime/parts/durable/durability/durableState.ts";
import type { Deployment } from "../../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { takeDataDirectory } from "../../../../../runtime/parts/durable/durability/dataDirectory.ts";
import { diskFiles } from "../../../../../runtime/parts/durable/storage/fileOperations.ts";
import { readLayout, writeLayout } from "../../../../../runtime/parts/durable/storage/layout.ts";
import { instanceDirectory } from "../../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { migrateDirectory } from "../../../../../tools/cluster/data/migrateDirectory.ts";
import { readJournal } from "../../../../../runtime/parts/durable/durability/readJournal.ts";
import { runInMemory } from "../../../../../tools/cluster/load/runInMemory.ts";
import { deployVersion, mapOf } from "../../../../tools/cluster/data/counts.ts";
import { partitionedSaving, saving } from "./vault.ts";
import { contentsOf, start } from "../storage/dataFiles.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-directory-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const deployment = deploy(saving);

describe("a data directory", () => {
  it("is temporary without a path, and is removed on release", async () => {
    const data = await takeDataDirectory(deployment, undefined);
    expect(existsSync(data.path)).toBe(true);
    data.release();
    expect(existsSync(data.path)).toBe(false);
  });

  it("refuses a durable type whose change it could not notice", async () => {
    const unresolved = deployVersion({ type: mapOf({ kind: "opaque", type: "Count" }) });
    const path = join(folder, "unresolved");
    await expect(takeDataDirectory(unresolved, path)).rejects.toThrow("contains Count, which Riven cannot describe");
    expect(existsSync(path)).toBe(false);
  });

  it("admits one run at a time", async () => {
    const path = join(folder, "one");
    const data = await takeDataDirectory(deployment, path);
    await expect(start(deployment, path)).rejects.toThrow(/Another run uses the data in/);
    data.release();
    await start(deployment, path);
    expect(readdirSync(path)).toEqual(["layout.json"]);
  });

  it("refuses another layout, and is unlocked after the refusal", async () => {
    const path = join(folder, "layout");
    await start(deployment, path);
    const partitioned = deploy(saving, { rewritten: partitionedSaving });
    for (let i = 0; i < 2; i++) {
      await expect(start(partitioned, path)).rejects.toThrow(
        /Vault\/vault#main stored its state in one partition, and now has 2 partitions\. Nothing was changed\..*riven migrate <folder of the protocol> --data \S+ --partitions 2$/,
      );
    }
    await start(deployment, path);
  });

  it("is refused when the state was partitioned by another key", async () => {
    const path = join(folder, "other keys");
    await start(deploy(saving, { rewritten: partitionedSaving }), path);
    const layout = readLayout(path);
    const [[name, component] = []] = Object.entries(layout?.components ?? {});
    if (layout === undefined || name === undefined || component === undefined) throw new Error("There is no layout.");
    writeLayout(diskFiles, path, { ...layout, components: { [name]: { ...component, keys: ["m.shoe"] } } });
    await expect(start(deploy(saving, { rewritten: partitionedSaving }), path)).rejects.toThrow(
      /was partitioned by m\.shoe, and is now partitioned by /,
    );
  });

  it("does not compare the name of a generated system, which is that of its folder", async () => {
    const path = join(folder, "generated");
    const named = (name: string): Deployment => {
      const spec = { name, schema: { roles: {}, definitions: {} }, nodes: {}, strings: [], numbers: [] };
      return deploy({ ...saving, name, generated: { spec, style: "load" } });
    };
    await start(named("bank"), path);
    await start(named("ledger"), path);
    await start(deployment, path);
  });

  it("reports that no command resolves a renamed node", async () => {
    const path = join(folder, "renamed");
    await start(deployment, path);
    const roles = saving.roles.map((role) => ({ ...role, ids: ["safe"] }));
    await expect(start(deploy({ ...saving, roles }), path)).rejects.toThrow(
      /Vault has no node vault now\..*No command renames.*Restore the name or the node in the source/,
    );
  });

  it.each<[readonly string[], RegExp]>([
    [["east", "East"], /Vault\/east and Vault\/East would share a directory/],
    [[""], /a name is empty or reserved/],
  ])("refuses the node ids %j", async (ids, reason) => {
    const colliding = deploy({ ...saving, roles: saving.roles.map((role) => ({ ...role, ids })) });
    await expect(start(colliding, join(folder, "colliding"))).rejects.toThrow(reason);
    await expect(takeDataDirectory(colliding, undefined)).rejects.toThrow(reason);
  });

  it("has a separate directory for every instance, whatever its id", () => {
    const place = (id: string): string =>
      instanceDirectory("/data", { role: "Vault", id, component: "main", partition: 2 }).replaceAll(sep, "/");
    expect(["a/b", "..", ".", "é", "a b"].map(place)).toEqual([
      "/data/Vault/a%2Fb/main.2",
      "/data/Vault/%2E%2E/main.2",
      "/data/Vault/%2E/main.2",
      "/data/Vault/%C3%A9/main.2",
      "/data/Vault/a%20b/main.2",
    ]);
  });
});

describe("a data directory after two clean runs", () => {
  const template = join(folder, "template");
  const vault = { role: "Vault", id: "vault", component: "main", partition: 0 };
  const run = (data: string): Promise<unknown> =>
    runInMemory(saving, { data, seconds: 0, warmUpSeconds: 0.02, clients: 1, inflight: 1 });
  beforeAll(async () => {
    // Snapshots give the log several segments.
    const limits = { ...SIZE_LIMITS };
    Object.assign(SIZE_LIMITS, { dueBytes: 0 });
    await run(template);
    await run(template);
    Object.assign(SIZE_LIMITS, limits);
  });

  let copies = 0;
  function copy(): { readonly data: string; readonly log: string; readonly segments: readonly string[] } {
    const data = join(folder, `copy-${String(++copies)}`);
    cpSync(template, data, { recursive: true });
    const log = instanceDirectory(data, vault);
    const segments = readdirSync(log).filter((name) => name.endsWith(".log"));
    return { data, log, segments: segments.map((name) => join(log, name)) };
  }
  const remove = (...paths: readonly string[]): void => {
    for (const path of paths) rmSync(path, { recursive: true });
  };
  const dropSegments = (file: string): void => {
    writeFileSync(file, readFileSync(file, "utf8").replace(/\[.*]/, "[]"));
  };
  const flipLastBit = (file = ""): void => {
    const bytes = readFileSync(file);
    bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 1;
    writeFileSync(file, bytes);
  };

  it.each<[string, (files: ReturnType<typeof copy>) => void, RegExp]>([
    ["the role's directory is gone", ({ data }) => remove(join(data, "Vault")), /main\.0 is missing/],
    [
      "the log's directory is empty",
      ({ log, segments }) => remove(join(log, "manifest.json"), ...segments),
      /is missing/,
    ],
    ["all segments are gone", ({ segments }) => remove(...segments), /1\.log is missing/],
    ["the last segment is gone", ({ segments }) => remove(...segments.slice(-1)), /\.log is missing/],
    ["the manifest is damaged", ({ log }) => truncateSync(join(log, "manifest.json"), 5), /manifest\.json is damaged/],
    ["the manifest is an empty list", ({ log }) => writeFileSync(join(log, "manifest.json"), "[]"), /json is damaged/],
    ["the manifest lists no segments", ({ log }) => dropSegments(join(log, "manifest.json")), /json is damaged/],
    ["the last record is damaged", ({ segments }) => flipLastBit(segments.at(-1)), /\.log is damaged at byte \d+/],
    ["an old journal record is damaged", ({ segments }) => flipLastBit(segments[0]), /01\.log is damaged at byte \d+/],
    ["the last segment is empty", ({ segments }) => truncateSync(segments.at(-1) ?? "", 0), /damaged at byte 0/],
  ])("is refused and unchanged when %s", async (_, harm, reason) => {
    const files = copy();
    harm(files);
    const before = contentsOf(files.data);
    const refusal = String(await run(files.data).catch((error: unknown) => error));
    expect(refusal).toMatch(reason);
    expect(refusal).toContain(`riven migrate <folder of the protocol> --data ${files.data} --base --accept-data-loss`);
    expect(contentsOf(files.data)).toEqual(before);
    cpSync(template, files.data, { recursive: true });
    await start(deployment, files.data);
  });

  it("is refused without its layout, and with an altered one", async () => {
    const { data } = copy();
    const file = join(data, "layout.json");
    writeFileSync(file, readFileSync(file, "utf8").replace("Vault/vault/main.0", "Vault/vault/main.1"));
    await expect(start(deployment, data)).rejects.toThrow(/layout\.json is damaged/);
    remove(file);
    await expect(start(deployment, data)).rejects.toThrow(/layout\.json is missing/);
  });

  it("is refused when its layout has an unknown format", async () => {
    const { data } = copy();
    writeFileSync(join(data, "layout.json"), '{"riven":1}');
    await expect(start(deployment, data)).rejects.toThrow(/has format 1, but this version of Riven reads only format/);
  });

  it("starts again once the loss of a log is accepted, and only then", async () => {
    const { data, segments } = copy();
    const options = { data, acceptDataLoss: true };
    expect((await migrateDirectory(deployment, options)).text).toBe("The data fits already.");
    remove(...segments.slice(-1));
    await expect(migrateDirectory(deployment, { data })).rejects.toThrow(`--data ${data} --base --accept-data-loss`);
    await migrateDirectory(deployment, options);
    const backup = join(data, "backup-1");
    expect(readdirSync(instanceDirectory(backup, vault))).toContain("000000000000001.log");
    expect(readJournal(data, vault, "ledger")).toEqual([]);
    await run(data);
    expect(readJournal(data, vault, "ledger")[0]).toEqual({ id: "saver-1:0", amount: 1 });
  });
});
