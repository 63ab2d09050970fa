/** Three etcd members on loopback, and a gRPC client of their leader. */
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from "node:http2";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { stopAll } from "../localCluster.ts";
import { VALUE, type Store } from "./store.ts";

const FIRST_PORT = Number(process.env["BENCH_PORT"] ?? 23790);
const MEMBERS = ["one", "two", "three"];
const STARTUP_TIMEOUT_MILLISECONDS = 30_000;

const url = (port: number): string => `http://127.0.0.1:${String(port)}`;

export function versionOfEtcd(): string {
  try {
    return execFileSync("etcd", ["--version"], { encoding: "utf8" }).split("\n")[0] ?? "";
  } catch {
    process.stderr.write("etcd is not installed. On Debian: apt-get install etcd-server\n");
    process.exit(2);
  }
}

export async function startEtcd(directory: string): Promise<Store> {
  const servers = MEMBERS.map((name, index) => startMember(name, index, directory));
  try {
    const session = connect(await findLeader());
    return { servers, put: (key) => put(session, key), close: () => (session.destroy(), stopAll(servers)) };
  } catch (error) {
    await stopAll(servers);
    throw error;
  }
}

function startMember(name: string, index: number, directory: string): ChildProcess {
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
function putRequest(name: string): Buffer {
  const [key, value] = [Buffer.from(name), Buffer.from(VALUE)];
  const body = Buffer.concat([Buffer.from([0x0a, key.length]), key, Buffer.from([0x12, value.length]), value]);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(body.length, 1);
  return Buffer.concat([head, body]);
}

/** @throws Error if etcd rejects the put. */
async function put(session: ClientHttp2Session, key: string): Promise<void> {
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
  stream.end(putRequest(key));
  await once(stream, "end");
  if (status !== "0") throw new Error(`etcd refused a put: gRPC status ${String(status)}.`);
}

/** Returns the leader's address. A follower would forward each put, which costs a hop. */
async function findLeader(): Promise<string> {
  const deadline = performance.now() + STARTUP_TIMEOUT_MILLISECONDS;
  while (performance.now() < deadline) {
    for (const address of MEMBERS.map((_, i) => url(FIRST_PORT + 2 * i))) {
      const metrics = await fetch(`${address}/metrics`).then((response) => response.text(), String);
      if (metrics.includes("\netcd_server_is_leader 1")) return address;
    }
    await elapse(200);
  }
  throw new Error("etcd has elected no leader.");
}
