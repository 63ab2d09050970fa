import { existsSync } from "node:fs";
import { join } from "node:path";
import { service, stop } from "riven/runtime";
import { exchangeLogs } from "../../../runtime/parts/durable/storage/exchange.ts";
import { diskFiles } from "../../../runtime/parts/durable/storage/fileOperations.ts";
import { addressOfLog } from "../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { readLayout, writeLayout, type Layout } from "../../../runtime/parts/durable/storage/layout.ts";
import { StoredLog } from "../../../runtime/parts/durable/storage/storedLog.ts";
import { temporaryDirectory } from "../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { contentsOf } from "../parts/durable/storage/dataFiles.ts";
import { Bank } from "./bank/services.ts";

const ACCOUNTS = Array.from({ length: 12 }, (_, n) => `account-${String(n)}`);
const parent = temporaryDirectory("riven-restart-");
afterAll(() => parent.release());
afterEach(() => jest.restoreAllMocks());

/** Runs the bank, adds a cent to each account, and returns the balances with the last line of the log. */
async function run(data: string, threads: number): Promise<{ balances: ReadonlySet<number>; line: string }> {
  let line = "";
  const bank = await service(Bank, { data, threads, log: (text) => void (line = text) });
  const balances = new Set(await Promise.all(ACCOUNTS.map((account) => bank.deposit(account))));
  await stop(bank);
  return { balances, line };
}

it("builds the stored state only on the threads that serve it", async () => {
  const data = join(parent.path, "once");
  await run(data, 2);
  const reads = [jest.spyOn(StoredLog.prototype, "transient"), jest.spyOn(StoredLog.prototype, Symbol.iterator)];
  expect((await run(data, 2)).balances).toEqual(new Set([2]));
  for (const read of reads) expect(read).not.toHaveBeenCalled();
});

it("changes no log when a thread finds entries of another partition in its own", async () => {
  const data = join(parent.path, "swapped");
  await run(data, 2);
  const layout = readLayout(data) as Layout;
  const [first = "", second = ""] = layout.logs.filter((path) => addressOfLog(path).component === "main");
  diskFiles.rename(join(data, first), join(data, "spare"));
  diskFiles.rename(join(data, second), join(data, first));
  diskFiles.rename(join(data, "spare"), join(data, second));
  writeLayout(diskFiles, data, { ...layout, marks: { ...layout.marks, [first]: "any", [second]: "any" } });
  const before = contentsOf(data);
  await expect(run(data, 2)).rejects.toThrow(/holds the entry account-\d+ of balances, which now belongs to/);
  expect(contentsOf(data)).toEqual(before);
});

it("starts with the partitions of a migration that was killed", async () => {
  const [data, migrated] = [join(parent.path, "killed"), join(parent.path, "migrated")];
  await run(data, 2);
  await run(migrated, 5);
  const layout = readLayout(migrated) as Layout;
  const rename = (from: string, to: string): void => {
    if (existsSync(join(data, "backup-1"))) throw new Error("killed");
    diskFiles.rename(from, to);
  };
  const migration = exchangeLogs({ data, files: { ...diskFiles, rename } }, (exchange) => {
    for (const path of layout.logs) exchange.stage(addressOfLog(path), [...new StoredLog(join(migrated, path))]);
    return { layout, result: {} };
  });
  await expect(migration).rejects.toThrow("killed");
  expect(await run(data, 2)).toEqual({
    balances: new Set([2]),
    line: "Bank runs as 5 partitions on 2 threads, by account.",
  });
});
