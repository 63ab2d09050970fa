/** Keeps one client running while its cluster changes. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { NotSent, type Client } from "riven/runtime";
import { initCluster } from "../../../../runtime/tcp/process/operator.ts";
import { compareVersions, describeVersion } from "../../../../tools/cluster/deploy/diff.ts";
import { planCluster, type PlanOptions } from "../../../../tools/cluster/deploy/planCluster.ts";
import { serveRelay } from "../../../../tools/cluster/process/processCommands.ts";
import { ForeignClient } from "../relay/foreignClient.ts";
import { until } from "../transport/network.ts";
import { freePort, LocalCluster, withFreePorts } from "./localCluster.ts";
import { addToAll, release, type Listener, type Release } from "./release.ts";

const first = release();
let cluster: LocalCluster;
let client: Client<Listener>;
let lines: string[];
const log = (line: string): void => void lines.push(line);

beforeEach(async () => {
  lines = [];
  cluster = await LocalCluster.plan(first.program());
  await cluster.up();
  // With the content instead of the path, the client can learn only from the servers.
  client = await cluster.connect(first.Client, { cluster: cluster.file, log });
  expect(await addToAll(client, first)).toEqual([1]);
});
afterEach(() => cluster.close());

const stopAll = (): Promise<void> => cluster.stop(...cluster.nodes.keys());

async function restartAs(next: Release, ...values: readonly unknown[]): Promise<void> {
  await stopAll();
  for (const { name } of cluster.file.processes) await cluster.start(name, next.program(...values));
  await initCluster(cluster.operator);
}

/** Plans the cluster again, with empty directories. Processes that keep their names keep their addresses. */
async function replan(next: Release, options: PlanOptions = {}): Promise<void> {
  await stopAll();
  const { id, processes: old } = cluster.file;
  const file = await withFreePorts(planCluster(next.program(), { id, ...options }));
  cluster.file = { ...file, processes: file.processes.map((one) => old.find(({ name }) => name === one.name) ?? one) };
  rmSync(cluster.dataOf(""), { recursive: true });
}

function diff(next: Release, old = first): string {
  const { file } = cluster;
  const describe = ({ program }: Release) => ({ ...describeVersion(program(), file, ""), file });
  const { verdict, reasons } = compareVersions(describe(old), describe(next));
  return [verdict, ...reasons].join();
}

describe("an upgrade", () => {
  it("adds handlers and messages beside an old client, and a new client loses only those in a rollback", async () => {
    const next = release({
      "// messages": "abstract about(m: { key: string }): void;",
      "from.added(": "from.about({ key: m.key }); from.added(",
      "// members": `@Ask() has(m: { key: string }): boolean { return this.counts.has(m.key); }
        @On() watch(m: { key: string }, from: Ref<Client>): void { if (this.counts.has(m.key)) from.about(m); }`,
    });
    expect(diff(next)).toMatch(/^node by node,upgrade Store before Client/);
    await restartAs(next);
    const heard = jest.fn();
    client.on("added", heard);
    expect(await addToAll(client, first)).toEqual([2]);
    expect(heard).toHaveBeenCalledTimes(8);
    const modern = await cluster.connect(next.Client, next.program());
    const store = modern.at(next.Store, "store", { deadline: 60_000 });
    expect(await store.has({ key: "a" })).toBe(true);
    await stopAll();
    const waiting = store.has({ key: "a" }).catch((error: unknown) => error);
    await restartAs(first);
    expect(await waiting).toBeInstanceOf(NotSent);
    await expect(store.watch({ key: "a" })).rejects.toThrow(/Store\.watch .* no such handler/);
    expect(await addToAll(modern, next)).toEqual([3]);
    await restartAs(next);
    expect(await store.has({ key: "a" })).toBe(true);
  });

  const lookingUp = (key: string, body = "name.toLowerCase()"): Release =>
    release({
      'by: "key",': "",
      "@Role()": `export function normal(name: string): string { return ${body}; }\n@Role()`,
      "// members": `@Ask() has(m: { name: string }): boolean { return this.counts.has(${key}); }`,
    });

  it.each(["m.name", "m.name.toLowerCase()", "normal(m.name)"])(
    "adds and removes a handler with the key %s",
    async (key) => {
      const next = lookingUp(key);
      expect(diff(next)).toMatch(/^node by node/);
      await restartAs(next);
      expect(await addToAll(client, first)).toEqual([2]);
      const store = (await cluster.connect(next.Client, next.program())).at(next.Store, "store", { deadline: 60_000 });
      for (const name of "abcdefgh") expect(await store.has({ name })).toBe(true);
      await restartAs(first);
      expect(await addToAll(client, first)).toEqual([3]);
    },
  );

  it("stops everything when the code behind an existing key changes", () => {
    const [old, next] = [lookingUp("normal(m.name)"), lookingUp("normal(m.name)", "name.trim()")];
    expect(diff(next, old)).toMatch(/^stop everything,.*for the message has differ.*needs migrate/);
  });

  it("relaxes one payload, and names the other that it breaks", async () => {
    const next = release({
      "n: number": "n?: number",
      "+ m.n": "+ (m.n ?? 1)",
      "count(m: { key: string": "count(m: { key: string; since: number",
    });
    const named = /Store\.count from Client.* payload\.since/;
    expect(diff(next)).toMatch(named);
    await restartAs(next);
    expect(await addToAll(client, first)).toEqual([2]);
    await expect(client.at(first.Store, "store").count({ key: "a" })).rejects.toThrow(named);
  });

  it("refuses a client that would misread a message, and its calls say why", async () => {
    await restartAs(release({ "added(m: { key: string": "added(m: { key: string | null" }));
    await until(() => lines.filter((line) => line.includes("Client.added")).length >= 2);
    const store = client.at(first.Store, "store", { deadline: 10 });
    await expect(store.count({ key: "a" })).rejects.toThrow(/refused this client .*Client\.added .*payload\.key/);
    await expect(cluster.connect(first.Client)).rejects.toThrow("Client.added");
  });

  it("changes the configuration and a secret", async () => {
    const next = release({ "// members": "constructor(readonly limit: number, readonly secret: string) {}" });
    const reader = await cluster.connect(first.Client, { log });
    cluster.file = { ...cluster.file, roles: { Store: { nodes: ["store"], configuration: [2] } } };
    await until(() => lines.some((line) => line.startsWith("Adopted the changes")));
    await restartAs(next, 1, "old");
    expect(await addToAll(client, first)).toEqual([2]);
    await restartAs(next, 1, "new");
    expect(await addToAll(reader, first)).toEqual([3]);
  });
});

describe("a client follows", () => {
  it("from two partitions to four with its waiting calls, and back to a backup", async () => {
    await stopAll();
    const [backup, { file }] = [join(cluster.root, "backup"), cluster];
    cpSync(cluster.dataOf(""), backup, { recursive: true });
    await replan(first, { partitions: 4 });
    const onReset = jest.fn();
    client.onReset(onReset);
    const waiting = Promise.all([addToAll(client, first), addToAll(client, first)]);
    await cluster.up();
    expect(await waiting).toEqual([[1], [2]]);
    expect(onReset).toHaveBeenCalledWith({ role: "Store", id: "store" }, "restarted");
    expect(await addToAll(await cluster.connect(first.Client, { cluster: file }), first)).toEqual([3]);
    await replan(first);
    cpSync(backup, cluster.dataOf(""), { recursive: true });
    await cluster.up();
    expect(await addToAll(client, first)).toEqual([2]);
  });

  it("a plan with another count, and a coordinator that its build lacks", async () => {
    const next = release({ "into: 2": "into: 3", "// members": "@Ask() all(): void { this.counts.clear(); }" });
    await replan(next);
    expect(cluster.file.processes).toHaveLength(4);
    await restartAs(next);
    expect(await addToAll(client, first)).toEqual([1]);
  });

  it("instances to a process that it has never heard of", async () => {
    await replan(first);
    const { file } = cluster;
    const moved = { name: "extra", address: `127.0.0.1:${String(await freePort())}` };
    cluster.file = {
      ...file,
      processes: file.processes.map((one, index) => (index === 1 ? { ...one, ...moved } : one)),
    };
    await cluster.up();
    expect(await addToAll(client, first)).toEqual([1]);
  });

  it("its cluster file to new addresses, but only when the old servers have stopped", async () => {
    const reader = await cluster.connect(first.Client, { log });
    cluster.file = await withFreePorts(planCluster(first.program(), { id: cluster.file.id, partitions: 3 }));
    await until(() => lines.some((line) => line.startsWith("The running servers have other instances")));
    expect(await addToAll(reader, first)).toEqual([2]);
    await replan(first, { partitions: 3 });
    await cluster.up();
    expect(await addToAll(reader, first)).toEqual([1]);
  });

  it("through a relay, on one connection", async () => {
    const [port, tls] = [await freePort(), join(cluster.root, "certs/Client/web")];
    let interrupt = (): void => undefined;
    const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
    const served = serveRelay({ ...first.program(), cluster: cluster.file, tls, port, clients: 1, log }, interrupted);
    await client.close();
    await until(() => lines.some((line) => line.startsWith("The relay is listening")));
    const foreign = await ForeignClient.connect(port);
    await foreign.hello("web~1");
    const queued = { to: { role: "Store", id: "store" }, handler: "add", payload: { key: "queued", n: 1 } };
    const count = async (key: string): Promise<unknown> => {
      foreign.write({ to: { role: "Store", id: "store" }, handler: "count", payload: { key }, request: key });
      for (;;) {
        const line = (await foreign.read()) as object;
        if ("request" in line) return line;
      }
    };
    await replan(first, { partitions: 4 });
    const waiting = count("waiting");
    foreign.write(queued);
    await cluster.up();
    expect(await waiting).toMatchObject({ reply: 0 });
    for (const key of "abcdefgh") expect(await count(key)).toMatchObject({ reply: 0 });
    expect(await count("queued")).toMatchObject({ reply: 1 });
    await foreign.end();
    interrupt();
    await served;
  });
});
