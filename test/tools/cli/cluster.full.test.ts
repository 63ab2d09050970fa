/** Takes the HTTP sample from a plan to a running cluster, with the commands that its README shows. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readClusterFile } from "../../../runtime/network/cluster/clusterFile.ts";
import { readPartitionState } from "../../../tools/cluster/repartition/partitionState.ts";
import { freePort, withFreePorts } from "../../runtime/network/process/localCluster.ts";
import { ForeignClient } from "../../runtime/network/relay/foreignClient.ts";
import { until } from "../../runtime/network/transport/network.ts";
import { typescriptLoaderUrl } from "../../support/loader/typescriptLoader.ts";
import { repository, riven, type CommandResult } from "./riven.ts";

const sample = join(repository, "samples/counter-service/counter");
const cwd = mkdtempSync(join(tmpdir(), "riven-cli-cluster-"));
const children: ChildProcess[] = [];
const run = (...argv: readonly string[]): Promise<CommandResult> => riven(argv, { cwd });
const read = (path: string): string => readFileSync(join(cwd, path), "utf8");

function node(args: readonly string[], env = {}): ChildProcess {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env } });
  children.push(child);
  return child;
}

beforeAll(async () => {
  expect((await run("cluster", "plan", sample, "--partitions", "2")).out).toMatch(
    /counters-main-1 +127\.0\.0\.1:7402 +restarts alone/,
  );
  const file = await withFreePorts(readClusterFile(join(cwd, "riven.cluster.json")));
  writeFileSync(join(cwd, "riven.cluster.json"), JSON.stringify(file));
  expect((await run("cluster", "certs", "--client", "Client/web")).out).toContain("Issued 3 certificates.");
  expect((await run("bundle", sample)).out).toMatch(/^Wrote deploy\/bundle\.mjs: \d+ kB/);
});
afterAll(() => {
  for (const child of children) child.kill("SIGKILL");
  rmSync(cwd, { recursive: true });
});

it("serves HTTP and a relay from a bundle and from riven start, and stops with exit code 0", async () => {
  const common = ["--tls", "certs/Counters/counters", "--data"];
  const bundled = node(["deploy/bundle.mjs", "start", "counters-main-0", ...common, "data/0"]);
  let [log, interrupt] = ["", (): void => undefined];
  bundled.stderr?.on("data", (bytes: Buffer) => (log += bytes.toString()));
  const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
  const started = riven(["start", "counters-main-1", sample, ...common, "data/1"], {
    cwd,
    interrupted: () => interrupted,
  });
  await until(async () => (await run("cluster", "init", "--tls", "certs/operator")).exitCode === 0);
  await until(async () => (await run("cluster", "status", "--tls", "certs/operator")).exitCode === 0);

  const port = String(await freePort());
  const service = node(["--import", typescriptLoaderUrl(), join(sample, "../service.ts")], {
    TLS: "certs/Client/web",
    PORT: port,
  });
  await once(service.stdout ?? service, "data");
  const counts = [];
  for (const path of ["a", "b", "c", "a"]) counts.push(await (await fetch(`http://127.0.0.1:${port}/${path}`)).text());
  expect(counts).toEqual(["1\n", "1\n", "1\n", "2\n"]);

  const relayPort = await freePort();
  const relay = node(["deploy/bundle.mjs", "relay", "--tls", "certs/Client/web", "--port", String(relayPort)]);
  expect(String(await once(relay.stderr ?? relay, "data"))).toContain("for the ids web~1 to web~16");
  const foreign = await ForeignClient.connect(relayPort);
  await foreign.hello("web~2");
  foreign.write({
    to: { role: "Counters", id: "counters" },
    handler: "increment",
    payload: { name: "/a" },
    request: 7,
  });
  expect(await foreign.read()).toMatchObject({ request: 7, reply: 3 });
  await foreign.end();

  for (const command of [
    ["backup", "monday"],
    ["restore", "monday", sample],
    ["reshard", sample],
  ]) {
    expect(await run("cluster", ...command, "--tls", "certs/operator")).toMatchObject({ exitCode: 0 });
    await until(async () => (await run("cluster", "status", "--tls", "certs/operator")).exitCode === 0);
  }

  bundled.kill("SIGTERM");
  interrupt();
  expect([await once(bundled, "close"), (await started).exitCode]).toEqual([[0, null], 0]);
  expect(
    log
      .trim()
      .split("\n")
      .map((line): unknown => JSON.parse(line))
      .at(-1),
  ).toMatchObject({ level: "info", process: "counters-main-0", message: "Stopped cleanly." });
  const status = await run("cluster", "status", "--tls", "certs/operator");
  expect([status.exitCode, status.out]).toEqual([
    1,
    expect.stringMatching(/counters-main-0 +unreachable +connect ECONNREFUSED/),
  ]);

  writeFileSync(join(cwd, "clear.mjs"), "export default { Counters: () => ({ counts: new Map([['only', 7]]) }) };");
  await run("bundle", sample, "--migration", "clear.mjs", "--out", "migrating.mjs");
  mkdirSync(join(cwd, "fresh"));
  const restoring = node(["migrating.mjs", "cluster", "restore", "monday", "--data", "fresh", "--migrate"]);
  expect(await once(restoring, "close")).toEqual([0, null]);
  const logs = ["0", "1"].map((n) => join(cwd, `fresh/counters-main-${n}/Counters/counters/main.${n}`));
  expect(logs.map((path) => readPartitionState(path)?.fields.get("counts"))).toContainEqual(new Map([["only", 7]]));
});

it("leaves nothing behind when a backup is interrupted", async () => {
  const parent = mkdtempSync(join(cwd, "interrupted-"));
  const args = ["cluster", "backup", join(parent, "backup"), "--tls", "certs/operator", "--wait", "60"];
  const child = node(["deploy/bundle.mjs", ...args], { TMPDIR: parent });
  await until(() => readdirSync(parent).some((name) => name.includes(".partial-")));
  child.kill("SIGINT");
  expect([await once(child, "close"), readdirSync(parent)]).toEqual([[130, null], []]);
});

it("writes a bundle without the compiler, and keys that only their owner can read", () => {
  expect(read("deploy/bundle.mjs").match(/^\/\/ .*(\/plugin\/|ts-morph|esbuild|x509).*/gm)).toBeNull();
  for (const key of ["certs/ca.key", "certs/operator/tls.key"]) expect(statSync(join(cwd, key)).mode & 0o077).toBe(0);
  const { status, stderr } = spawnSync(
    process.execPath,
    ["deploy/bundle.mjs", "start", "nine", "--data", "d", "--insecure-loopback"],
    { cwd, encoding: "utf8" },
  );
  expect([status, stderr]).toEqual([
    2,
    "error: The cluster counter has no process nine. It has: counters-main-0, counters-main-1.\n",
  ]);
});

it("tells how to upgrade", async () => {
  const bundle = read("deploy/bundle.mjs");
  const diff = async (changed: string): Promise<string> => {
    writeFileSync(join(cwd, "next.mjs"), changed);
    return (await run("cluster", "diff", "deploy/bundle.mjs", "next.mjs")).out;
  };
  expect(await diff(bundle)).toBe("no change\n");
  expect(await diff(bundle.replace(/build: "\w{16}"/, 'build: "next"'))).toMatch(/^node by node\n {2}the code differs/);
  expect(
    await diff(
      bundle
        .replaceAll('"kind":"number"', '"kind":"bigint"')
        .replace(/if \(current\d* === void 0 \|\| built/, "if (true || built"),
    ),
  ).toMatch(/^stop everything\n/);
});

it.each([
  [["cluster", "plan", sample], "riven.cluster.json exists already"],
  [["cluster", "certs", "--client", "Server/x"], "The cluster admits no client Server/x"],
  [
    ["cluster", "status", "--cluster", "none.json", "--insecure-loopback"],
    "does not exist; riven cluster plan writes one",
  ],
  [["deploy", "kubernetes", "--out", "unwritten"], "Run riven cluster plan --for kubernetes --force"],
])("answers %j with one usage error", async (argv, message) => {
  expect(await run(...argv)).toMatchObject({ exitCode: 2, out: "", err: expect.stringContaining(message) as unknown });
  expect(existsSync(join(cwd, "unwritten"))).toBe(false);
});

it.each([
  ["kubernetes", [], ["Containerfile", "backups.yaml", "cluster.sh", "cluster.yaml", "jobs", "nodes", "service.yaml"]],
  ["compose", [], ["Containerfile", "cluster", "compose.yaml"]],
  ["systemd", ["--hosts", "a.example"], ["a.example"]],
])("writes the files for %s", async (target, options, files) => {
  const cluster = ["--cluster", `${target}.json`];
  await run("cluster", "plan", sample, "--for", target, ...cluster, ...options);
  expect((await run("deploy", target, "--out", target, ...cluster)).exitCode).toBe(0);
  expect(readdirSync(join(cwd, target)).sort()).toEqual(files);
});
