/**
 * Measures etcd on this machine as a reference point. It is not a like-for-like comparison: etcd uses Raft and gRPC,
 * and has features that the samples lack.
 *
 * `npm run bench -- etcd` starts three members on loopback, puts 16-byte values at increasing loads, prints the table
 * and writes bench/results/etcd.json. It needs `etcd` (`apt-get install etcd-server`). BENCH_DATA sets the log
 * directory, which defaults to /dev/shm as for the samples.
 */
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from "node:http2";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { measureCpu } from "../tools/bench/cpuTime.ts";
import { describeMachine } from "../tools/bench/machine.ts";

const DATA = process.env["BENCH_DATA"] ?? "/dev/shm";
const SECONDS = Number(process.env["BENCH_SECONDS"] ?? 5);
const IN_FLIGHT = (process.env["BENCH_IN_FLIGHT"] ?? "1,16,64,256,1024").split(",").map(Number);
const FIRST_PORT = Number(process.env["BENCH_PORT"] ?? 23790);
const MEMBERS = ["one", "two", "three"];
const STARTUP_TIMEOUT_MILLISECONDS = 30_000;
const KEYS = 6400;
const VALUE = Buffer.from("sixteen bytes...");

interface Row {
  readonly inFlight: number;
  readonly putsPerSecond: number;
  /** CPU time per put. */
  readonly busiestMicroseconds: number;
  readonly allMicroseconds: number;
}

function versionOfEtcd(): string {
  try {
    return execFileSync("etcd", ["--version"], { encoding: "utf8" }).split("\n")[0] ?? "";
  } catch {
    process.stderr.write("etcd is not installed. On Debian: apt-get install etcd-server\n");
    process.exit(2);
  }
}

function startMember(name: string, index: number, directory: string): ChildProcess {
  const url = (port: number): string => `http://127.0.0.1:${String(port)}`;
  const [client, peer] = [FIRST_PORT + 2 * index, FIRST_PORT + 2 * index + 1];
  const cluster = MEMBERS.map((member, i) => `${member}=${url(FIRST_PORT + 2 * i + 1)}`).join(",");
  const options = {
    name,
    "data-dir": join(directory, name),
    "listen-client-urls": url(client),
    "advertise-client-urls": url(client),
    "listen-peer-urls": url(peer),
    "initial-advertise-peer-urls": url(peer),
    "initial-cluster": cluster,
  };
  const given = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
  return spawn("etcd", [...given, "--logger=zap", "--log-level=error"], { stdio: ["ignore", "ignore", "inherit"] });
}

/** Encodes a gRPC frame: the compression flag, the length, and `PutRequest { key = 1, value = 2 }`. */
function putRequest(n: number): Buffer {
  const key = Buffer.from(`key/${String(n % KEYS)}`);
  const body = Buffer.concat([Buffer.from([0x0a, key.length]), key, Buffer.from([0x12, VALUE.length]), VALUE]);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(body.length, 1);
  return Buffer.concat([head, body]);
}

/** @throws Error if etcd rejects the put. */
async function put(session: ClientHttp2Session, n: number): Promise<void> {
  const stream = session.request({
    ":method": "POST",
    ":path": "/etcdserverpb.KV/Put",
    "content-type": "application/grpc",
    te: "trailers",
  });
  let status: unknown;
  stream.on("trailers", (trailers: IncomingHttpHeaders) => (status = trailers["grpc-status"]));
  stream.on("response", (headers) => (status ??= headers["grpc-status"]));
  stream.resume();
  stream.end(putRequest(n));
  await once(stream, "end");
  if (status !== "0") throw new Error(`etcd refused a put: gRPC status ${String(status)}.`);
}

async function measure(session: ClientHttp2Session, pids: ReadonlyMap<string, number>, inFlight: number): Promise<Row> {
  let [completed, going] = [0, true];
  const client = async (): Promise<void> => {
    while (going) {
      await put(session, completed);
      completed++;
    }
  };
  const clients = Promise.all(Array.from({ length: inFlight }, client));
  await Promise.race([elapse(1000), clients]);
  const [before, begun, cpu] = [completed, performance.now(), measureCpu(pids)];
  await Promise.race([elapse(SECONDS * 1000), clients]);
  const putsPerSecond = ((completed - before) * 1000) / (performance.now() - begun);
  const costs = [...cpu().values()].map((share) => (share * 1e6) / putsPerSecond);
  going = false;
  await clients;
  return {
    inFlight,
    putsPerSecond: Math.round(putsPerSecond),
    busiestMicroseconds: Math.max(...costs),
    allMicroseconds: costs.reduce((sum, cost) => sum + cost, 0),
  };
}

/** Connects to the first member once the cluster accepts writes. */
async function connectWhenReady(): Promise<ClientHttp2Session> {
  const deadline = performance.now() + STARTUP_TIMEOUT_MILLISECONDS;
  for (;;) {
    const session = connect(`http://127.0.0.1:${String(FIRST_PORT)}`);
    try {
      await once(session, "connect");
      await put(session, 0);
      return session;
    } catch (error) {
      session.destroy();
      if (performance.now() > deadline) throw error;
      await elapse(200);
    }
  }
}

const version = versionOfEtcd();
const directory = mkdtempSync(join(DATA, "riven-etcd-"));
const members = MEMBERS.map((name, index) => startMember(name, index, directory));
const rows: Row[] = [];
try {
  const session = await connectWhenReady();
  const pids = new Map(members.map(({ pid }, index) => [MEMBERS[index] ?? "", pid ?? 0]));
  for (const inFlight of IN_FLIGHT) rows.push(await measure(session, pids, inFlight));
  session.close();
} finally {
  const ended = members.filter(({ exitCode }) => exitCode === null).map((member) => once(member, "exit"));
  for (const member of members) member.kill("SIGKILL");
  await Promise.all(ended);
  rmSync(directory, { recursive: true });
}
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "etcd, three members",
  version,
  ...describeMachine("npm run bench -- etcd"),
  data: DATA,
  rows,
};
writeFileSync(new URL("etcd.json", folder), `${JSON.stringify(result, null, 2)}\n`);
for (const { inFlight, putsPerSecond, busiestMicroseconds, allMicroseconds } of rows) {
  process.stdout.write(
    `${String(inFlight).padStart(5)} in flight: ${String(putsPerSecond)} puts per second, ` +
      `${busiestMicroseconds.toFixed(0)} µs CPU in the busiest member, ${allMicroseconds.toFixed(0)} µs in all\n`,
  );
}
