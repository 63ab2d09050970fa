/** Runs a bundle as a real process, and troubles it through its log, its descriptors and its port. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client as Connected, connect } from "riven/runtime";
import { type ClusterFile, parseAddress, requireProcess } from "../../../../runtime/index.ts";
import { createBundle } from "../../../../plugin/link/linkServer.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { admit, status } from "../../../../tools/cluster/process/processCommands.ts";
import { withFreePorts } from "../../../runtime/tcp/process/localCluster.ts";
import { until } from "../../../runtime/tcp/transport/network.ts";
import { Client, Front, Store } from "./store/protocol.ts";
import { compile } from "../../../../plugin/internal.ts";
import troubled from "./troubled.run.ts";

const system = { ...troubled, schema: compile(join(__dirname, "store")).schema };
const onLinux = process.platform === "linux" ? it : it.skip;
let root: string;
let file: ClusterFile;
let children: ChildProcess[] = [];
let clients: Connected<Client>[] = [];
let log = "";

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "riven-surroundings-"));
  const modulePath = join(__dirname, "troubled.run.ts");
  const { text } = await createBundle({
    modulePath,
    rewrittenPath: undefined,
    schema: system.schema,
    tsconfig: undefined,
  });
  writeFileSync(join(root, "bundle.mjs"), text);
});
afterEach(async () => {
  for (const child of children) child.kill("SIGKILL");
  await Promise.all(clients.map((client) => client.close()));
  [children, clients, log] = [[], [], ""];
});
afterAll(() => {
  rmSync(root, { recursive: true });
});

/** Starts a cluster with the one process of a role, which may open 128 files. */
async function start(role: typeof Store | typeof Front, stderr: "pipe" | number = "pipe"): Promise<ChildProcess> {
  const name = role.name.toLowerCase();
  const other = role === Store ? "front" : "store";
  file = await withFreePorts(planCluster({ system }, {}));
  writeFileSync(join(root, "riven.cluster.json"), JSON.stringify(file));
  const launch = (process: string, output: "pipe" | "ignore" | number): ChildProcess => {
    const command = `ulimit -n 128; exec "$0" bundle.mjs start ${process} --data ${file.id}/${process} --insecure-loopback`;
    return spawn("sh", ["-c", command, globalThis.process.execPath], {
      cwd: root,
      stdio: ["ignore", "ignore", output],
    });
  };
  const child = launch(name, stderr);
  children = [child, launch(other, "ignore")];
  child.stderr?.on("data", (text: Buffer) => (log += text.toString()));
  const hasEnded = await Promise.race([
    admit({ cluster: file, insecureLoopback: true, wait: 60 }, []).then(() => false),
    once(child, "close").then(() => true),
  ]);
  if (hasEnded) throw new Error(`The process did not start: ${log}`);
  await until(isHealthy);
  return child;
}

async function isHealthy(): Promise<boolean> {
  return !(await status({ cluster: file, insecureLoopback: true })).failed;
}

async function open(): Promise<Connected<Client>> {
  const client = await connect(Client, { system, cluster: file, insecureLoopback: true });
  clients.push(client);
  return client;
}

async function stop(child: ChildProcess): Promise<unknown> {
  child.kill("SIGTERM");
  const [code] = (await once(child, "exit")) as readonly unknown[];
  return code;
}

async function logAndServe(client: Connected<Client>): Promise<void> {
  for (const key of ["a", "b", "c"])
    await expect(client.ask(Store, "store", "take", { key })).rejects.toThrow("no row");
  expect(await client.ask(Store, "store", "put", { key: "a", value: "1" })).toBe(true);
}

it("serves and stops after the reader of its log has exited", async () => {
  const child = await start(Store);
  child.stderr?.destroy();
  await logAndServe(await open());
  expect(await stop(child)).toBe(0);
});

onLinux("serves and stops with its log on a full disk", async () => {
  const full = openSync("/dev/full", "w");
  const child = await start(Store, full);
  closeSync(full);
  await logAndServe(await open());
  expect(await stop(child)).toBe(0);
});

it("serves with a bounded backlog, and stops, while its log is not read", async () => {
  const child = await start(Front);
  child.stderr?.pause();
  const client = await open();
  for (let round = 0; round < 2; round++) expect(await client.ask(Front, "front", "mail", { how: "print" })).toBe(true);
  expect(await stop(child)).toBe(0);
});

onLinux("refuses clients before its descriptors run out, and serves the connected ones and the operator", async () => {
  const child = await start(Store);
  const first = await open();
  const openMany = async (): Promise<void> => {
    for (let count = 0; count < 128; count++) await open();
  };
  await expect(openMany()).rejects.toThrow("short of file descriptors");
  await until(() => log.includes("short of file descriptors"));
  const { address, monitor = 0 } = requireProcess(file, "store");
  const idle = [parseAddress(address).port, monitor].flatMap((port) =>
    Array.from({ length: 100 }, () => createConnection(port, "127.0.0.1").on("error", () => undefined)),
  );
  await Promise.all(idle.map((socket) => once(socket, "connect")));
  await logAndServe(first);
  await until(isHealthy);
  for (const socket of idle) socket.destroy();
  expect(await stop(child)).toBe(0);
});

it("survives while a port holds every descriptor", async () => {
  const child = await start(Front);
  const client = await open();
  await client.ask(Front, "front", "mail", { how: "leak" });
  await open().catch(() => undefined);
  await client.ask(Front, "front", "mail", { how: "release" });
  expect(await (await open()).ask(Front, "front", "mail", { how: "plain" })).toBe(true);
  expect(await stop(child)).toBe(0);
});

it.each([
  ["stray-rejection", "an unhandled rejection: Error: a forgotten promise of the driver"],
  ["error-event", "an uncaught exception: Error: idle connection lost"],
])("ends after a port's %s with one JSON line and code 3", async (how, cause) => {
  const child = await start(Front);
  const closed = once(child, "close");
  void (await open()).ask(Front, "front", "mail", { how }).catch(() => undefined);
  expect(await closed).toEqual([3, null]);
  const lines = log.trimEnd().split("\n");
  const errors = lines.map((line) => JSON.parse(line) as { level: string }).filter(({ level }) => level === "error");
  expect(errors).toMatchObject([{ process: "front", message: expect.stringContaining(cause) as unknown }]);
});
