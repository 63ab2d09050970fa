/** Takes the HTTP sample from one `riven deploy` to a running cluster, with the commands that its README shows. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readClusterFile } from "../../../runtime/tcp/cluster/clusterFile.ts";
import { readPartitionState } from "../../../tools/cluster/repartition/partitionState.ts";
import { freePort, withFreePorts } from "../../runtime/tcp/process/localCluster.ts";
import { ForeignClient } from "../../runtime/tcp/relay/foreignClient.ts";
import { until } from "../../runtime/tcp/transport/network.ts";
import { typescriptLoaderUrl } from "../../support/loader/typescriptLoader.ts";
import { isNightly } from "../../support/tier.ts";
import { writeFiles } from "../../support/writeFiles.ts";
import { repository, riven, type CommandResult } from "./riven.ts";

const sample = join(repository, "test/fixtures/counter");
const cwd = mkdtempSync(join(tmpdir(), "riven-cli-cluster-"));
const children: ChildProcess[] = [];
const run = (...argv: readonly string[]): Promise<CommandResult> => riven(argv, { cwd });
const read = (path: string): string => readFileSync(join(cwd, path), "utf8");
const OPERATOR = ["--tls", "certs/operator"];
const healthy = (): Promise<void> => until(async () => (await run("status", ...OPERATOR)).exitCode === 0);

function node(args: readonly string[], env = {}): ChildProcess {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env } });
  children.push(child);
  return child;
}

beforeAll(async () => {
  writeFiles(cwd, { "clear.ts": "export default { Counters: () => ({ counts: new Map([['only', 7]]) }) };" });
  const { out } = await run("deploy", sample, "--partitions", "2", "--client", "Client/web");
  expect(out).toMatch(/counters-main-1 +127\.0\.0\.1:7402 +restarts alone[^]*Issued 3 certificates/);
  writeFiles(cwd, { "riven.cluster.json": await withFreePorts(readClusterFile(join(cwd, "riven.cluster.json"))) });
});
afterAll(() => {
  for (const child of children) child.kill("SIGKILL");
  rmSync(cwd, { recursive: true });
});

async function expectHttpService(): Promise<void> {
  const port = String(await freePort());
  const env = { TLS: "certs/Client/web", PORT: port };
  const service = node(["--import", typescriptLoaderUrl(), join(repository, "test/fixtures/counterService.ts")], env);
  await once(service.stdout ?? service, "data");
  const counts = [];
  for (const path of ["a", "b", "c", "a"]) counts.push(await (await fetch(`http://127.0.0.1:${port}/${path}`)).text());
  expect(counts).toEqual(["1\n", "1\n", "1\n", "2\n"]);
}

it("serves through a relay, survives the data commands, and stops with exit code 0", async () => {
  const servers = ["counters-main-0", "counters-main-1"].map((name) =>
    node(["deploy/bundle.mjs", "start", name, "--tls", "certs/Counters/counters", "--data", `data/${name}`]),
  );
  let log = "";
  servers[0]?.stderr?.on("data", (bytes: Buffer) => (log += bytes.toString()));
  await until(async () => (await run("admit", ...OPERATOR)).exitCode === 0);
  await healthy();
  if (isNightly) await expectHttpService();

  const relayPort = await freePort();
  const relay = node(["deploy/bundle.mjs", "relay", "--tls", "certs/Client/web", "--port", String(relayPort)]);
  expect(String(await once(relay.stderr ?? relay, "data"))).toContain("for the ids web~1 to web~16");
  const foreign = await ForeignClient.connect(relayPort);
  await foreign.hello("web~2");
  const to = { role: "Counters", id: "counters" };
  foreign.write({ to, handler: "increment", payload: { name: "relayed" }, request: 7 });
  expect(await foreign.read()).toMatchObject({ request: 7, reply: 1 });
  await foreign.end();

  for (const command of [
    ["backup", "monday"],
    ["restore", "monday", sample],
    ["migrate", sample],
  ]) {
    expect(await run(...command, ...OPERATOR)).toMatchObject({ exitCode: 0 });
    await healthy();
  }

  for (const server of servers) server.kill("SIGTERM");
  for (const end of await Promise.all(servers.map((server) => once(server, "close")))) expect(end).toEqual([0, null]);
  const last: unknown = JSON.parse(log.trim().split("\n").at(-1) ?? "");
  expect(last).toMatchObject({ level: "info", process: "counters-main-0", message: "Stopped cleanly." });
  expect(await run("status", ...OPERATOR)).toMatchObject({
    exitCode: 1,
    out: expect.stringMatching(/counters-main-0 +unreachable +connect ECONNREFUSED/) as unknown,
  });

  expect((await run("deploy", sample, "--migration", "clear.ts")).out).toMatch(/stop everything[^]*migrate --convert/);
  expect((await run("deploy", sample)).err).toContain("The migration of an earlier riven deploy is still due");
  mkdirSync(join(cwd, "fresh"));
  const restoring = node(["deploy/bundle.mjs", "restore", "monday", "--data", "fresh", "--convert"]);
  expect(await once(restoring, "close")).toEqual([0, null]);
  expect(await run("migrate", sample, "--data", "data", "--migration", "clear.ts")).toMatchObject({ exitCode: 0 });
  for (const data of ["fresh", "data"]) {
    const logs = ["0", "1"].map((n) => join(cwd, data, `counters-main-${n}/Counters/counters/main.${n}`));
    expect(logs.map((path) => readPartitionState(path)?.fields.get("counts"))).toContainEqual(new Map([["only", 7]]));
  }
  rmSync(join(cwd, "deploy/due.json"));
});

it("leaves nothing behind when a backup is interrupted", async () => {
  const parent = mkdtempSync(join(cwd, "interrupted-"));
  const args = ["backup", join(parent, "backup"), ...OPERATOR, "--wait", "60"];
  const child = node(["deploy/bundle.mjs", ...args], { TMPDIR: parent });
  await until(() => readdirSync(parent).some((name) => name.includes(".partial-")));
  child.kill("SIGINT");
  expect([await once(child, "close"), readdirSync(parent)]).toEqual([[130, null], []]);
});

it("writes a bundle without the compiler, and keys that only their owner can read", () => {
  expect(read("deploy/bundle.mjs").match(/^\/\/ .*(\/plugin\/|ts-morph|esbuild|x509).*/gm)).toBeNull();
  for (const key of ["certs/ca.key", "certs/operator/tls.key"]) expect(statSync(join(cwd, key)).mode & 0o077).toBe(0);
  const args = ["deploy/bundle.mjs", "start", "nine", "--data", "d", "--insecure-loopback"];
  expect(spawnSync(process.execPath, args, { cwd, encoding: "utf8" })).toMatchObject({
    status: 2,
    stderr: "error: The cluster counter has no process nine. It has: counters-main-0, counters-main-1.\n",
  });
});

it("tells in a dry run that other partitions need a full stop", async () => {
  const before = [read("riven.cluster.json"), read("deploy/version.json")];
  const { exitCode, out } = await run("deploy", sample, "--partitions", "3", "--dry-run");
  expect([exitCode, out]).toEqual([1, expect.stringMatching(/: stop everything\n[^]*needs migrate/)]);
  expect([read("riven.cluster.json"), read("deploy/version.json")]).toEqual(before);
});

it("deploys to Kubernetes, and keeps the identity, the certificates and the edits when it is repeated", async () => {
  const deploy = (...options: readonly string[]): Promise<CommandResult> =>
    run("deploy", sample, "--cluster", "shop/riven.cluster.json", "--out", "shop/deploy", ...options);
  const first = await deploy("--image", "registry.example:5000/counter");
  expect(first.out).toMatch(
    /docker build .* --tag registry\.example:5000\/counter:\w{16} .*\n +sh shop.deploy.cluster\.sh apply\n$/,
  );
  expect(readdirSync(join(cwd, "shop/deploy")).sort()).toEqual([
    ...["Containerfile", "backups.yaml", "bundle.mjs", "bundle.mjs.map", "cluster.sh", "cluster.yaml", "jobs", "nodes"],
    ...["service.yaml", "version.json"],
  ]);

  const file = readClusterFile(join(cwd, "shop/riven.cluster.json"));
  const edited = { ...file, kubernetes: { ...file.kubernetes, cpu: "250m" } };
  writeFiles(cwd, { "shop/riven.cluster.json": edited, "shop/deploy/Containerfile": "FROM mine\n" });
  const key = read("shop/certs/operator/tls.key");
  expect((await deploy()).out).toMatch(
    /: node by node\n.*Kubernetes differ[^]*Kept your .*Containerfile[^]*Kept all certificates/,
  );
  expect(JSON.parse(read("shop/riven.cluster.json"))).toEqual(edited);
  expect([read("shop/certs/operator/tls.key"), read("shop/deploy/Containerfile")]).toEqual([key, "FROM mine\n"]);
  expect(read("shop/deploy/nodes/counters.yaml")).toContain('cpu: "250m"');

  const manifest = read("shop/deploy/nodes/counters.yaml");
  writeFiles(cwd, { "shop/deploy/nodes/counters.yaml": manifest.replace("250m", "500m") });
  expect((await deploy()).err).toContain("shop/deploy/nodes/counters.yaml, or someone has edited it");
  expect(read("shop/deploy/nodes/counters.yaml")).toContain("500m");
  writeFiles(cwd, { "shop/deploy/nodes/counters.yaml": manifest });

  rmSync(join(cwd, "shop/certs"), { recursive: true });
  expect((await deploy()).out).toMatch(/last completed upgrade: node by node\n[^]*Issued no certificates/);
  expect(existsSync(join(cwd, "shop/certs"))).toBe(false);
});

it("does not start a temporary cluster in a folder with the user's files", async () => {
  writeFiles(cwd, { ".riven-local/notes.txt": "mine" });
  expect((await run("up", sample)).err).toContain("did not write .riven-local");
  expect(read(".riven-local/notes.txt")).toBe("mine");
  rmSync(join(cwd, ".riven-local"), { recursive: true });
});

it("writes nothing if a file of the user is in the way", async () => {
  writeFiles(cwd, { "mine/bundle.mjs": "mine", "mine/service.yaml": "mine" });
  const options = ["--cluster", "mine/riven.cluster.json", "--out", "mine", "--image", "counter"];
  const { exitCode, err } = await run("deploy", sample, ...options);
  expect([exitCode, err]).toEqual([2, expect.stringMatching(/did not write .*bundle\.mjs, .*service\.yaml/)]);
  expect(readdirSync(join(cwd, "mine")).sort()).toEqual(["bundle.mjs", "service.yaml"]);
});

it.each([
  [["deploy", sample, "--client", "Server/x", "--out", "unwritten"], "The cluster admits no client Server/x"],
  [["status", "--cluster", "none.json", "--insecure-loopback"], "does not exist; riven deploy writes one"],
  [["migrate", sample, ...OPERATOR, "--convert"], "Only the new bundle can convert"],
  [["migrate", sample, ...OPERATOR, "--partitions", "3"], "pass them to riven deploy"],
  [["run", sample, "--transport", "tcp", "--data", "unwritten"], "--data requires --transport memory"],
])("answers %j with one usage error", async (argv, message) => {
  expect(await run(...argv)).toMatchObject({ exitCode: 2, out: "", err: expect.stringContaining(message) as unknown });
  expect(existsSync(join(cwd, "unwritten"))).toBe(false);
});
