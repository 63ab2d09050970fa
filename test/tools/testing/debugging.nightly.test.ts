/** Debugs a rewritten role over the inspector protocol, and reads its stack traces. */
import { spawn, spawnSync, type SpawnSyncReturns } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readClusterFile } from "../../../runtime/index.ts";
import { withFreePorts } from "../../runtime/tcp/process/localCluster.ts";
import { until } from "../../runtime/tcp/transport/network.ts";
import { riven } from "../cli/riven.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const cwd = join(process.cwd(), "test/.tmp", `debugging-${String(process.pid)}`);
const LOADERS = ["--import", "tsx", "--import", pathToFileURL("plugin/loader/register.ts").href];
const PRELUDE = `
import { connect, start } from "riven/runtime";
import { Client, Locks } from "./locks/protocol.ts";
import rewritten from "./locks/rewritten/index.ts";
import system from "./locks/run.ts";`;

const SERVICE = `${PRELUDE}
const app = await start({ system, rewritten, clients: { Webhook: ["hook"] } });
const locks = app.connect(Client).at(Locks, "locks", { deadline: Infinity });
debugger;
console.log(await locks.acquire({ key: "a" }), await locks.acquire({ key: "a" }));
await locks.acquire({ key: "" }).catch((error) => console.error(error.stack));
await app.stop();`;

const CALLER = `${PRELUDE}
const cluster = ${JSON.stringify(join(cwd, "riven.cluster.json"))};
const client = await connect(Client, { system, rewritten, cluster, insecureLoopback: true });
await client.at(Locks, "locks", { deadline: 60_000 }).acquire({ key: "" }).catch((error) => console.log(error.message));
await client.close();`;

function lineOf(code: string, text = readFileSync(join(__dirname, "locks/protocol.ts"), "utf8")): string {
  return String(text.split("\n").findIndex((line) => line.includes(code)) + 1);
}

function node(...args: readonly string[]): SpawnSyncReturns<string> {
  const env = { ...process.env, TSX_TSCONFIG_PATH: join(cwd, "tsconfig.json") };
  return spawnSync(process.execPath, args, { encoding: "utf8", env, timeout: 120_000 });
}

function debug(file: string, ...program: readonly string[]): SpawnSyncReturns<string> {
  const breakpoint = [file, lineOf("this.held.has"), "this.held.size"];
  return node("--experimental-websocket", join(__dirname, "debugger.mjs"), ...breakpoint, ...program);
}

beforeAll(async () => {
  cpSync(join(__dirname, "locks"), join(cwd, "locks"), { recursive: true });
  writeFiles(cwd, {
    "tsconfig.json": { extends: "../../../tsconfig.json", include: ["."] },
    "service.ts": SERVICE,
    "caller.ts": CALLER,
    "locks/riven.plan.ts": `import { plan } from "riven";
      import { Locks } from "./protocol.ts";
      export default plan(Locks, { main: { by: "key", into: 2 } });`,
  });
  expect(await riven(["build", "locks", "--no-verify"], { cwd })).toMatchObject({ exitCode: 0 });
});
afterAll(() => rmSync(cwd, { recursive: true }));

it("stops in the author's file, survives a watch expression, and names the handler's line and the caller's", () => {
  const result = debug(join(cwd, "locks/protocol.ts"), ...LOADERS, join(cwd, "service.ts"));
  expect(result.stderr).toContain(`locks/protocol.ts:${lineOf("throw new")}:`);
  expect(result.stderr).toContain(`service.ts:${lineOf('key: ""', SERVICE)}:`);
  expect(result).toMatchObject({ status: 0, stdout: "watch: 0\nwatch: 1\ntrue false\n" });
});

it("tells a pause from a running program, so that an attached debugger hides no violation", () => {
  const probe = `import { isPausedInDebugger } from "../../../runtime/host/debugger.ts";
    console.log(isPausedInDebugger());`;
  writeFiles(cwd, { "probe.ts": probe });
  expect(debug("none", "--import", "tsx", join(cwd, "probe.ts")).stdout).toBe("false\n");
});

it("names the author's file in the log of a bundle", async () => {
  const planned = await riven(["deploy", "locks", "--partitions", "1", "--listed-client", "Webhook/hook"], { cwd });
  expect(planned).toMatchObject({ err: "", exitCode: 0 });
  writeFiles(cwd, { "riven.cluster.json": await withFreePorts(readClusterFile(join(cwd, "riven.cluster.json"))) });
  const command = ["deploy/bundle.mjs", "start", "locks", "--data", "data", "--insecure-loopback"];
  const server = spawn(process.execPath, command, { cwd });
  let log = "";
  server.stderr.on("data", (bytes: Buffer) => (log += bytes.toString()));
  try {
    await until(async () => {
      if (server.exitCode !== null) throw new Error(log);
      return (await riven(["admit", "--insecure-loopback"], { cwd })).exitCode === 0;
    });
    expect(node(...LOADERS, join(cwd, "caller.ts"))).toMatchObject({ stdout: "The key is empty.\n", stderr: "" });
  } finally {
    server.kill();
  }
  await once(server, "close");
  expect(log).toContain(`acquire (protocol.ts:${lineOf("throw new")}:`);
  expect(log).toContain("bundle.mjs:");
});
