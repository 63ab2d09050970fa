import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, cpSync, readdirSync, readFileSync, statSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { Duplex, PassThrough } from "node:stream";
import { connect as connectTls } from "node:tls";
import { NotSent, type Program } from "riven/runtime";
import { digestOf } from "../../../../runtime/state/constants/digests.ts";
import { checkClusterFile, parseAddress, requireProcess } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import { siblingDigest } from "../../../../runtime/tcp/cluster/siblings.ts";
import { initCluster } from "../../../../runtime/tcp/process/operator.ts";
import { Connection, HANDSHAKE_LIMITS } from "../../../../runtime/tcp/transport/connection.ts";
import { greetingOf } from "../../../../runtime/tcp/transport/handshake.ts";
import { Credentials } from "../../../../runtime/tcp/transport/security.ts";
import { issueCertificates } from "../../../../tools/cluster/deploy/issueCertificates.ts";
import { describeVersion } from "../../../../tools/cluster/deploy/diff.ts";
import { status } from "../../../../tools/cluster/process/processCommands.ts";
import { jsonFrame, until } from "../transport/network.ts";
import { LocalCluster } from "./localCluster.ts";
import { addToAll, FIRST, release, SECOND } from "./release.ts";

const gate = release({
  "// members": `constructor(private readonly limit: number, private readonly secret: string | Uint8Array) {}
    @Ask() check(m: { key: string }): number { return m.key === this.secret ? this.limit : (this.counts.get(m.key) ?? 0); }`,
});
const DAY = 86_400_000;
let cluster: LocalCluster;
afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.close();
});

async function startWith(first: Program, second = first): Promise<void> {
  await cluster.start(FIRST, first);
  await cluster.start(SECOND, second);
  await initCluster(cluster.operator);
}

const logged = (text: string): Promise<void> => until(() => cluster.log.some((line) => line.includes(text)));
const certs = (...path: readonly string[]): string => join(cluster.root, "certs", ...path);

describe("a secret argument", () => {
  it("is the server's own, and neither it nor its plain digest reaches a file or a handshake", async () => {
    const written = jest.spyOn(Connection.prototype, "writeJson");
    cluster = await LocalCluster.plan(gate.program(1, "of the planner"));
    await startWith(gate.program(1, "of the server"));
    await cluster.up();
    const store = (await cluster.connect(gate.Client, gate.program(1, undefined))).at(gate.Store, "store");
    expect([await store.check({ key: "of the planner" }), await store.check({ key: "of the server" })]).toEqual([0, 1]);
    const paths = readdirSync(cluster.root, { recursive: true }).map((path) => join(cluster.root, String(path)));
    const files = paths.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path, "latin1"));
    const seen = JSON.stringify([files, written.mock.calls, cluster.log]);
    expect(seen).toContain("the argument secret");
    for (const secret of ["of the planner", "of the server"])
      expect([seen.includes(secret), seen.includes(digestOf(secret))]).toEqual([false, false]);
  });

  it("is needed only by its servers, and follows the arguments of the cluster file", async () => {
    const without = gate.program(1, undefined);
    cluster = await LocalCluster.plan(without);
    const digest = (): string => siblingDigest(cluster.file, requireProcess(cluster.file, FIRST));
    const before = digest();
    cluster.file = { ...cluster.file, roles: { Store: { nodes: ["store"], configuration: [7] } } };
    expect(digest()).not.toBe(before);
    expect(() => describeVersion(without, cluster.file, "")).not.toThrow();
    await expect(cluster.start(FIRST)).rejects.toThrow("Store cannot be constructed: secret is");
    await startWith(gate.program(1, "open"));
    await cluster.up();
    expect(await (await cluster.connect(gate.Client)).at(gate.Store, "store").check({ key: "open" })).toBe(7);
  });

  it.each([
    ["text", () => randomBytes(32).toString("hex")],
    ["Buffer", () => randomBytes(32)],
  ])("that is a random %s keeps siblings from running, and the status names it", async (_, draw) => {
    cluster = await LocalCluster.plan(gate.program(1, draw()));
    await startWith(gate.program(1, draw()), gate.program(1, draw()));
    await until(async () => (await status(cluster.operator)).text.includes("differ in the argument secret of Store"));
    expect([...cluster.nodes.values()].map(({ isReady }) => isReady)).toEqual([false, false]);
  });
});

it("keeps a durable partition with a rotated secret from serving beside a sibling with the old one", async () => {
  const [old, next] = ["old", "next"].map((secret) => {
    process.env["STORE_SECRET"] = secret;
    return release({
      "@Role() export": 'const SECRET = process.env["STORE_SECRET"] ?? ""; @Role() export',
      "// members": "@Ask() check(m: { key: string }): boolean { return this.counts.has(m.key) || m.key === SECRET; }",
    }).program();
  }) as [Program, Program];
  cluster = await LocalCluster.plan(old);
  await cluster.up();
  await cluster.stop(SECOND);
  await cluster.start(SECOND, next);
  await until(async () => (await status(cluster.operator)).text.includes("differ in SECRET"));
  expect([...cluster.nodes.values()].map(({ isReady }) => isReady)).toEqual([true, false]);
  await cluster.stop(FIRST);
  await until(() => cluster.nodes.get(SECOND)?.isReady);
});

describe("a certificate", () => {
  const program = gate.program(1, "");

  it("never permits the id of another", async () => {
    cluster = await LocalCluster.plan(program, { clients: ["Client/ann", "Client/ann.lee"] });
    await cluster.up();
    await expect(cluster.connect(gate.Client, { tls: certs("Client/ann"), id: "ann.lee" })).rejects.toThrow("permit");
    expect((await cluster.connect(gate.Client, { tls: certs("Client/ann.lee") })).id).toBe("ann.lee");
    expect(() => checkClusterFile({ ...cluster.file, clients: { Client: ["ann~lee"] } }, "")).toThrow('have "~"');
    const open = { ...cluster.file, clients: { Client: "any" } } as const;
    await expect(issueCertificates(open, { directory: certs(), clients: ["Client/a~b"] })).rejects.toThrow('have "~"');
  });

  it("ends its connections when it expires, and its process warns before that", async () => {
    cluster = await LocalCluster.plan(program);
    await issueCertificates(cluster.file, { directory: certs(), clients: ["Client/brief"], days: 1 });
    await cluster.up();
    await cluster.connect(gate.Client, { tls: certs("Client/brief"), id: "brief" });
    await cluster.connect(gate.Client, { id: "web" });
    const later = Date.now() + 350 * DAY;
    jest.spyOn(Date, "now").mockReturnValue(later);
    await logged("The connection to Client/brief is closed: its certificate has expired");
    await logged(`${certs("Store/store")} expires at`);
    expect(cluster.log.filter((line) => line.includes("Client/web is closed"))).toEqual([]);
  });

  it("ends its connections when its authority is removed, while renewed peers continue", async () => {
    cluster = await LocalCluster.plan(program);
    await cluster.up();
    const [old, next] = [join(cluster.root, "old"), join(cluster.root, "next")];
    await issueCertificates(cluster.file, { directory: next, clients: ["Client/web"] });
    cpSync(certs("Client/web"), old, { recursive: true });
    appendFileSync(join(old, "ca.crt"), readFileSync(join(next, "ca.crt")));
    const lines: string[] = [];
    const distrusted = await cluster.connect(gate.Client, { tls: old, log: (line) => void lines.push(line) });
    const renewed = await cluster.connect(gate.Client);
    cpSync(next, certs(), { recursive: true });
    await until(() => [FIRST, SECOND].every((name) => lines.some((line) => line.includes(`connect to ${name}`))));
    await expect(distrusted.at(gate.Store, "store", { deadline: 100 }).count({ key: "a" })).rejects.toThrow(NotSent);
    expect(await addToAll(renewed, gate)).toEqual([1]);
  });

  it("completes a slow handshake during a flood of silent sockets", async () => {
    cluster = await LocalCluster.plan(program);
    await cluster.up();
    const address = parseAddress(requireProcess(cluster.file, FIRST).address);
    // This peer's opening is answered, but its certificate stays on the way until the flood has passed.
    const wire = connect(address);
    const outgoing = new PassThrough();
    const { context } = new Credentials(certs("operator"), cluster.file.name);
    // Node documents a pair of streams, but its types lack it.
    const socket = Duplex.from({ readable: wire, writable: outgoing } as unknown as Duplex);
    const peer = connectTls({ socket, secureContext: context, checkServerIdentity: () => undefined });
    await once(outgoing, "readable");
    wire.write(outgoing.read() as Buffer);
    await once(
      peer.on("error", () => undefined),
      "secureConnect",
    );
    const flood = [];
    for (let n = 0; n <= HANDSHAKE_LIMITS.connections; n++) {
      const silent = connect(address).on("error", () => undefined);
      flood.push(silent);
      await once(silent, "connect");
    }
    await logged("too many handshakes");
    outgoing.pipe(wire);
    peer.write(jsonFrame({ ...greetingOf(cluster.file.id), command: { kind: "status", process: FIRST } }));
    expect(String(await once(peer, "data"))).toContain('"state":"running"');
    for (const one of flood) one.destroy();
  });
});
