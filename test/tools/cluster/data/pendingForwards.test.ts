/** Leaves logged forwards unapplied, as a crash does, and then starts, migrates or repairs the directory. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { ForwardLog } from "../../../../runtime/parts/coordination/channels/forwardLog.ts";
import { HostChannels } from "../../../../runtime/parts/coordination/channels/hostChannels.ts";
import { FileLog } from "../../../../runtime/parts/durable/storage/fileLog.ts";
import { instanceDirectory } from "../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { temporaryDirectory } from "../../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { FORWARDS, type StoredStreams } from "../../../../runtime/state/loggedForwards.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import type { RewrittenSystem } from "../../../../runtime/system/system.ts";
import { partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";
import { fitData, type FitOptions } from "../../../../tools/cluster/data/fitData.ts";
import { readPartitionState } from "../../../../tools/cluster/repartition/partitionState.ts";
import { Client, Replica } from "../../../faults/credits/protocol.ts";
import built from "../../../faults/credits/rewritten/index.ts";
import system from "../../../faults/credits/run.ts";
import { start } from "../../../support/start.ts";

const ACCOUNTS = ["a", "b", "c", "d", "e", "f", "g"];
const parent = temporaryDirectory("riven-forwards-");
afterAll(() => parent.release());
afterEach(() => jest.restoreAllMocks());

interface Run {
  readonly partitions?: number;
  readonly rewritten?: RewrittenSystem;
}

let directories = 0;

async function withReplica<T>(
  data: string,
  { partitions = 2, rewritten = built }: Run,
  work: (replica: ReturnType<typeof replicaOf>) => Promise<T>,
): Promise<T> {
  const running = await start({ system, rewritten, data, partitions });
  try {
    return await work(replicaOf(running));
  } finally {
    await running.stop();
  }
}

function replicaOf(running: Awaited<ReturnType<typeof start>>) {
  return running.connect(Client).at(Replica, "replica-1");
}

function balancesIn(data: string, run: Run = {}): Promise<readonly number[]> {
  return withReplica(data, run, (replica) => Promise.all(ACCOUNTS.map((account) => replica.balance({ account }))));
}

/** Credits each account three times. The second partition misses the last two, and no acknowledgement follows. */
async function crashedDirectory(): Promise<string> {
  const data = join(parent.path, String(++directories));
  await withReplica(data, {}, async (replica) => {
    await replica.append({ accounts: ACCOUNTS });
    await replica.commit();
  });
  await withReplica(data, {}, async (replica) => {
    await Promise.all(ACCOUNTS.map((account) => replica.balance({ account })));
    const accept = Reflect.get(HostChannels.prototype, "accept");
    jest.spyOn(HostChannels.prototype, "accept").mockImplementation(function (this: HostChannels, message) {
      const isLost = message.destination.partition === 1 || message.handler === "(acknowledgement)";
      return isLost ? undefined : accept.call(this, message);
    });
    jest.spyOn(ForwardLog.prototype, "settle").mockImplementation((done) => done());
    await replica.append({ accounts: [...ACCOUNTS, ...ACCOUNTS] });
    await replica.commit();
    await replica.balance({ account: ACCOUNTS.find((account) => partitionOf(account, 2) === 0) ?? "" });
  });
  jest.restoreAllMocks();
  return data;
}

function logOf(data: string, component: string, partition = 0): string {
  return instanceDirectory(data, { role: "Replica", id: "replica-1", component, partition });
}

function retainedBlocks(data: string): number {
  const streams = readPartitionState(logOf(data, "main"))?.fields.get(FORWARDS) as StoredStreams;
  return streams.values().reduce((sum, { blocks }) => sum + blocks.size, 0);
}

function migrate(data: string, { partitions = 2, rewritten = built }: Run, options: FitOptions = {}) {
  return fitData(deploy(system, { rewritten, partitions }), data, options);
}

/** Returns a build whose forwards have other types. */
function changed(): RewrittenSystem {
  const { Replica: routes } = built.routing.roles;
  if (routes?.components["executor"] === undefined) throw new Error("There is no executor.");
  const executor = { ...routes.components["executor"], logged: { by: "main", types: "other" } };
  const roles = { Replica: { ...routes, components: { ...routes.components, executor } } };
  return { ...built, routing: { ...built.routing, roles } };
}

const THRICE = ACCOUNTS.map(() => 3);

it("applies each forward once at the next start, and retains none after a clean stop", async () => {
  const data = await crashedDirectory();
  expect(retainedBlocks(data)).toBe(2);
  expect(await balancesIn(data)).toEqual(THRICE);
  expect(retainedBlocks(data)).toBe(0);
  expect(await balancesIn(data, { rewritten: changed() })).toEqual(THRICE);
});

it.each([1, 3])("moves the pending forwards to %i partitions", async (partitions) => {
  const data = await crashedDirectory();
  await migrate(data, { partitions });
  expect(await balancesIn(data, { partitions })).toEqual(THRICE);
});

it("refuses a version whose types have the same names, but another structure", async () => {
  const text = JSON.stringify(built.schema);
  const schema = JSON.parse(text.replace('"name":"accounts"', '"name":"owners"')) as typeof built.schema & object;
  expect(JSON.stringify(schema)).not.toBe(text);
  const data = await crashedDirectory();
  await expect(balancesIn(data, { rewritten: { ...built, schema } })).rejects.toThrow(/forwards other values/);
});

it("refuses a version or a conversion that cannot apply them, until the previous version has", async () => {
  const data = await crashedDirectory();
  const convert = {
    migration: { name: "same", digest: "", roles: new Map([["Replica", (fields: object) => fields]]) },
  };
  const refusal =
    /executor\.1 may have yet to apply a logged forward, but this version forwards other values.*Start the/;
  await expect(balancesIn(data, { rewritten: changed() })).rejects.toThrow(refusal);
  await expect(migrate(data, { rewritten: changed(), partitions: 3 })).rejects.toThrow(refusal);
  await expect(migrate(data, {}, { convert })).rejects.toThrow(
    /has yet to apply \d+ of its logged forwards. Start the/,
  );
  await balancesIn(data);
  await migrate(data, {}, { convert });
  expect(await balancesIn(data)).toEqual(THRICE);
});

it("converts the directory for the original, and back", async () => {
  const data = await crashedDirectory();
  await balancesIn(data);
  const convert = { migration: undefined };
  await fitData(deploy({ ...system, schema: built.schema }, {}), data, { convert });
  expect(readPartitionState(logOf(data, "main"))?.fields.has("balances")).toBe(true);
  await migrate(data, {}, { convert });
  expect(await balancesIn(data)).toEqual(THRICE);
});

it.each([
  ["executor", 1, [2, 3]],
  ["main", 0, [1, 3]],
])("keeps what remains after the log of %s is lost", async (component, partition, balances) => {
  const data = await crashedDirectory();
  rmSync(logOf(data, component, partition), { recursive: true });
  await migrate(data, {}, { acceptDataLoss: true });
  expect(new Set(await balancesIn(data))).toEqual(new Set(balances));
});

it("keeps the pending forwards through a snapshot, and drops the others", async () => {
  const data = join(parent.path, "snapshots");
  const accounts = ACCOUNTS.map((account) => account.repeat(100_000));
  const accept = Reflect.get(HostChannels.prototype, "accept");
  jest.spyOn(HostChannels.prototype, "accept").mockImplementation(function (this: HostChannels, message) {
    return message.destination.partition === 1 ? undefined : accept.call(this, message);
  });
  jest.spyOn(ForwardLog.prototype, "settle").mockImplementation((done) => done());
  const pieces = jest.spyOn(FileLog.prototype, "piece");
  await withReplica(data, {}, async (replica) => {
    for (let n = 0; n < 12; n++) await replica.append({ accounts }).then(() => replica.commit());
  });
  expect(pieces.mock.calls.map(([, kind]) => kind)).toContain("last piece");
  jest.restoreAllMocks();
  const streams = readPartitionState(logOf(data, "main"))?.fields.get(FORWARDS) as StoredStreams;
  expect(streams.get("executor.0")?.blocks.size).toBeLessThan(streams.get("executor.0")?.sent ?? 0);
  const balances = await withReplica(data, {}, (replica) =>
    Promise.all(accounts.map((account) => replica.balance({ account }))),
  );
  expect(balances).toEqual(accounts.map(() => 12));
});
