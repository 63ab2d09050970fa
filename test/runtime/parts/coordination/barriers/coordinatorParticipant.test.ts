/** Restarts of a coordinated component whose stored decisions name a client or a handler that is gone. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { encodePayload } from "../../../../../runtime/wire/codec/payloadEncoder.ts";
import { runInMemory } from "../../../../../tools/cluster/load/runInMemory.ts";
import { readPartitionState } from "../../../../../tools/cluster/repartition/partitionState.ts";
import { overwrite } from "../../../../tools/cluster/repartition/library.ts";
import { start } from "../../durable/storage/dataFiles.ts";
import { register, rewrittenRegister } from "./register.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-decisions-"));
afterAll(() => rmSync(folder, { recursive: true }));

const rewritten = rewrittenRegister({ durable: true, partitions: 2 });
const logOf = (data: string, instance: string): string => join(data, "Register/register", instance);
const coordinatorFields = (data: string) => readPartitionState(logOf(data, "coordinator.0"))?.fields;

/** Runs the register until it has decided a round, and returns the lines that it logged. */
async function run(data: string, clients: number): Promise<readonly string[]> {
  const lines: string[] = [];
  const round = (): number => Number(coordinatorFields(data)?.get("#round") ?? 0);
  const before = round();
  const options = { rewritten, data, clients, seconds: 0, warmUpSeconds: 0.1 };
  do await runInMemory(register, { ...options, log: (line) => lines.push(line) });
  while (round() === before);
  return lines;
}

/** Creates the data of a crash after round 1 was decided. The second partition has applied `applied` rounds. */
async function crashed(handler: string, sender: string, applied: number): Promise<string> {
  const data = mkdtempSync(join(folder, "data-"));
  await start(deploy(register, { rewritten }), data);
  const store = (instance: string, fields: object): void =>
    overwrite(logOf(data, instance), { fields: new Map(Object.entries(fields)), journals: [] });
  const decision = [handler, "Editor", sender, encodePayload({ id: "o", epoch: 1 })];
  store("coordinator.0", { "#decisions": { 1: decision }, "#round": 1 });
  store("main.0", { "#round": 1 });
  store("main.1", { "#round": applied });
  return data;
}

it("stores no decision after a clean stop, and restarts with fewer clients", async () => {
  const data = mkdtempSync(join(folder, "data-"));
  await run(data, 4);
  expect(coordinatorFields(data)?.get("#decisions")).toEqual({});
  expect(await run(data, 1)).toEqual([]);
});

describe.each([
  ["sender", "open", "editor-4", /its sender Editor\/editor-4 is not part of this run/],
  ["handler", "bump", "editor-1", /Register\.bump is no longer a replicated handler of main/],
])("a stored decision whose %s is gone", (_, handler, sender, reason) => {
  it("is dropped when every partition has applied it", async () => {
    const data = await crashed(handler, sender, 1);
    expect(await run(data, 1)).toEqual([]);
    expect(coordinatorFields(data)?.get("#decisions")).toEqual({});
  });

  it("is refused at start when a partition has not applied it", async () => {
    await expect(run(await crashed(handler, sender, 0), 1)).rejects.toThrow(reason);
  });
});
