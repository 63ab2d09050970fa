/** Runs clusters over TLS on loopback. `npm run test:nightly -- faults` does the same with real processes and network faults. */
import { once } from "node:events";
import { createConnection } from "node:net";
import { Gauge } from "prom-client";
import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { NotSent, type Client } from "riven/runtime";
import { start } from "../../../../runtime/embedded/start.ts";
import { parseAddress, requireProcess } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import { contractOf, WIRE_VERSION } from "../../../../runtime/tcp/cluster/contract.ts";
import { deployMembership } from "../../../../runtime/system/membership.ts";
import { inspectData } from "../../../../runtime/parts/durable/durability/inspectData.ts";
import { readLayout } from "../../../../runtime/parts/durable/storage/layout.ts";
import { initCluster, queryCluster, replaceProcesses } from "../../../../runtime/tcp/process/operator.ts";
import * as counter from "../../../fixtures/counter/protocol.ts";
import counterRewrite from "../../../fixtures/counter/rewritten/index.ts";
import counterSystem from "../../../fixtures/counter/run.ts";
import { createAuthority, writeCertificate } from "../../../../tools/cluster/deploy/certificates.ts";
import { issueCertificates } from "../../../../tools/cluster/deploy/issueCertificates.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { migrateCluster } from "../../../../tools/cluster/data/dataCommands.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { historyInvariants } from "../../../../runtime/system/invariants.ts";
import { runWorker, Session, WORKLOADS } from "../../../faults/workloads.ts";
import { closed, jsonFrame, until } from "../transport/network.ts";
import { LocalCluster, withFreePorts } from "./localCluster.ts";

const program = { system: counterSystem, rewritten: counterRewrite };
const NAMES = ["a", "b", "c", "d", "e", "f", "g", "h"];
const [FIRST, SECOND] = ["counters-main-0", "counters-main-1"];
let cluster: LocalCluster;
afterEach(() => cluster.close());

async function increment(client: Client<counter.Client>, name: string, deadline = 60_000): Promise<number> {
  return client.ask(counter.Counters, "counters", "increment", { name }, { deadline });
}

async function expectCounts(client: Client<counter.Client>, count: number): Promise<void> {
  expect(await Promise.all(NAMES.map((name) => increment(client, name)))).toEqual(NAMES.map(() => count));
}

describe("a partitioned, durable node", () => {
  beforeEach(async () => {
    cluster = await LocalCluster.plan(program, { partitions: 2 });
  });

  it("answers its liveness probe although idle connections fill the monitor", async () => {
    await cluster.start(FIRST);
    const port = cluster.file.processes.find(({ name }) => name === FIRST)?.monitor ?? 0;
    const idle = Array.from({ length: 100 }, () => createConnection(port, "127.0.0.1"));
    await Promise.race(idle.map((socket) => once(socket, "close")));
    expect((await cluster.get(FIRST, "/livez")).status).toBe(200);
    for (const socket of idle) socket.destroy();
  });

  it("serves only after riven admit, and reports that on its monitor", async () => {
    await cluster.start(FIRST);
    await expect(initCluster(cluster.operator)).rejects.toThrow(
      /counters-main-1 does not answer: .*\nNothing was changed/,
    );
    expect([(await cluster.get(FIRST, "/livez")).status, (await cluster.get(FIRST, "/readyz")).status]).toEqual([
      200, 503,
    ]);
    expect(readdirSync(cluster.dataOf(FIRST))).toEqual(["@lock"]);
    expect(cluster.log).toEqual([expect.stringMatching(/is empty, so this process does not serve\. Run riven admit/)]);
    await cluster.up();
    expect(await initCluster(cluster.operator)).toEqual([]);
    await expectCounts(await cluster.connect(counter.Client), 1);
    expect((await cluster.get(FIRST, "/readyz")).status).toBe(200);
    new Gauge({ name: "of_the_author", help: "A metric of the default registry." }).set(7);
    const { text } = await cluster.get(FIRST, "/metrics");
    for (const line of [
      /^of_the_author 7$/m,
      /^riven_activations_total\{handler="increment"\} [1-7]$/m,
      /^riven_process_incarnation 1$/m,
      /^riven_sync_seconds_count [1-9]/m,
      /^riven_peer_connections\{peer="clients"\} 1$/m,
    ])
      expect(text).toMatch(line);
  });

  it("keeps serving the other partitions while one is down, and sends nothing to that one", async () => {
    await cluster.up();
    const lost: string[] = [];
    const client = await cluster.connect(counter.Client, { log: (line) => void lost.push(line) });
    await cluster.stop(SECOND);
    await until(() => lost.some((line) => line.startsWith(`Cannot connect to ${SECOND}`)));
    const outcomes = await Promise.all(
      NAMES.map((name) => increment(client, name, 1500).catch((error: unknown) => error)),
    );
    expect(new Set(outcomes.map((outcome) => (outcome instanceof NotSent ? "not sent" : outcome)))).toEqual(
      new Set([1, "not sent"]),
    );
    await cluster.up();
    expect(await Promise.all(NAMES.map((name) => increment(client, name)))).toEqual(
      outcomes.map((outcome) => (outcome === 1 ? 2 : 1)),
    );
    expect([await cluster.status(FIRST), await cluster.status(SECOND)]).toMatchObject([
      { incarnation: 1 },
      { incarnation: 2 },
    ]);
  });

  it("readmits a process that lost its disk only on request, above its earlier incarnations", async () => {
    await cluster.up();
    await until(async () => JSON.stringify(await cluster.status(FIRST)).includes(`"${SECOND}":1`));
    await cluster.stop(SECOND);
    rmSync(cluster.dataOf(SECOND), { recursive: true });
    await cluster.start(SECOND);
    await expect(initCluster(cluster.operator)).rejects.toThrow(`Restore them, or run riven admit ${SECOND}.`);
    await expect(replaceProcesses(cluster.operator, [SECOND], false)).rejects.toThrow("add --accept-data-loss");
    await expect(replaceProcesses(cluster.operator, [FIRST], true)).rejects.toThrow("has its data");
    expect(await cluster.status(SECOND)).toMatchObject({ state: "empty" });
    await replaceProcesses(cluster.operator, [SECOND], true);
    expect(await cluster.status(SECOND)).toMatchObject({ state: "running", incarnation: 2 });
  });

  it("refuses bad input with one error, and changes nothing", async () => {
    await cluster.up();
    await cluster.stop(FIRST);
    const snapshot = (): string => readFileSync(join(cluster.dataOf(FIRST), "process.json"), "utf8");
    const [before, { file, root }] = [snapshot(), cluster];
    const authority = {
      cluster: file.name,
      certificate: readFileSync(join(root, "certs/ca.crt"), "utf8"),
      key: readFileSync(join(root, "certs/ca.key"), "utf8"),
    };
    await writeCertificate(authority, ["Counters/counters"], join(root, "expired"), -1);
    await writeCertificate(await createAuthority("other"), ["Counters/counters"], join(root, "foreign"));
    const [first, second] = [requireProcess(file, FIRST), requireProcess(file, SECOND)];
    const placing = (...processes: typeof file.processes) => ({ cluster: { ...file, processes } });
    for (const [changes, error] of [
      [{ tls: join(root, "expired") }, /expired on/],
      [{ tls: join(root, "foreign") }, /does not belong to the cluster counter/],
      [{ tls: join(root, "certs/operator") }, /is for operator, not for Counters\/counters/],
      [{ tls: join(root, "none") }, /ca\.crt cannot be read \(ENOENT\)/],
      [{ tls: undefined }, /Give either the directory of the TLS files/],
      [{ cluster: { ...file, id: "other" } }, /belongs to the cluster with the id/],
      [{ cluster: { ...file, partitions: 3 } }, /places Counters\/counters#main\.2 in no process/],
      [{ cluster: { ...file, partitions: "3" as never } }, /cluster\.partitions is "3", but must be a number/],
      [{ data: cluster.dataOf(SECOND) }, /Another run uses the data/],
      [placing({ ...first, address: second.address }, { ...second, address: first.address }), /is in use/],
      [
        placing({ ...first, instances: second.instances }, { ...second, instances: first.instances }),
        /riven migrate makes all data fit/,
      ],
      [
        { ...placing(first, { ...second, address: "db.example:1" }), tls: undefined, insecureLoopback: true },
        /only on loopback/,
      ],
    ] as const)
      await expect(cluster.start(FIRST, changes)).rejects.toThrow(error);
    expect(snapshot()).toBe(before);
    rmSync(join(cluster.dataOf(FIRST), "Counters"), { recursive: true });
    await expect(cluster.start(FIRST)).rejects.toThrow(/The log of Counters\/counters#main\.0 cannot be read/);
  });

  it("admits only what a certificate names", async () => {
    await cluster.up();
    const { root, file } = cluster;
    await expect(cluster.connect(counter.Client, { id: "webmaster" })).rejects.toThrow(
      "does not permit the id Client/webmaster",
    );
    await cluster.connect(counter.Client, { id: "web~1" });
    await expect(cluster.connect(counter.Client, { id: "web~1" })).rejects.toThrow(
      "is already connected with the same id",
    );
    expect(() => queryCluster({ ...cluster.operator, tls: join(root, "certs/Client/web") })).toThrow(
      "not for operator",
    );
    await writeCertificate(await createAuthority(file.name), ["operator"], join(root, "forged"));
    const speak = async (tls: string | undefined, ...frames: readonly object[]): Promise<string> => {
      const read = (name: string): Buffer | undefined =>
        tls === undefined ? undefined : readFileSync(join(root, tls, name));
      const socket = connectTls({
        ...parseAddress(requireProcess(file, FIRST).address),
        rejectUnauthorized: false,
        cert: read("tls.crt"),
        key: read("tls.key"),
      });
      let answer = "";
      socket.on("error", () => undefined).on("data", (bytes: Buffer) => (answer += bytes.toString()));
      socket.write(Buffer.concat(frames.map(jsonFrame)));
      await closed(socket);
      return answer;
    };
    const greeting = { riven: WIRE_VERSION, cluster: file.id };
    const command = { ...greeting, command: { kind: "status", process: FIRST } };
    expect([await speak(undefined, command), await speak("forged", command)]).toEqual(["", ""]);
    expect(await speak("certs/Client/web", command)).toContain("only an operator may send commands");
    const contract = contractOf(deployMembership(program, file), "");
    const hello = { name: SECOND, incarnation: 9, token: "t", instances: [1], clients: [], contract };
    expect(await speak("certs/Client/web", greeting, hello)).toContain(
      `the certificate for Client/web does not permit ${SECOND}`,
    );
    const admin = { ...hello, instances: [], clients: [{ role: "Client", id: "admin" }] };
    expect(await speak("certs/Client/web", greeting, admin)).toContain("its certificate does not permit Client/admin");
  });

  it.each(["timeZone", "locale"] as const)("refuses a sibling with another %s", async (setting) => {
    await cluster.up();
    await cluster.stop(SECOND);
    const here = Intl.DateTimeFormat().resolvedOptions();
    const elsewhere = jest
      .spyOn(Intl.DateTimeFormat.prototype, "resolvedOptions")
      .mockReturnValue({ ...here, [setting]: `not ${here[setting]}` });
    await cluster.start(SECOND).finally(() => elsewhere.mockRestore());
    await until(() =>
      cluster.log.some((line) => line.includes(`differ in the ${setting === "locale" ? setting : "time zone"}`)),
    );
  });

  it("adopts a new certificate authority without a restart", async () => {
    await cluster.up();
    await issueCertificates(cluster.file, { directory: join(cluster.root, "next"), clients: ["Client/web"] });
    cpSync(join(cluster.root, "next"), join(cluster.root, "certs"), { recursive: true });
    await until(async () => (await queryCluster(cluster.operator)).every(({ state }) => state === "running"));
    await expectCounts(await cluster.connect(counter.Client), 1);
  });
});

it("spreads the instances over more processes, and then reshards, without losing a count", async () => {
  cluster = await LocalCluster.plan(program, { processes: 1 });
  await cluster.up();
  const client = await cluster.connect(counter.Client);
  await expectCounts(client, 1);
  const data = join(cluster.root, "data");
  const stopped = { cluster: cluster.path, data };
  cluster.file = await withFreePorts(planCluster(program, { before: cluster.file, processes: 2 }));
  await expect(migrateCluster(program, stopped)).rejects.toThrow("Another run uses the data");
  await cluster.stop("counters");
  await migrateCluster(program, stopped);
  await cluster.up();
  await expectCounts(await cluster.connect(counter.Client), 2);

  await cluster.stop("counters-0", "counters-1");
  const counters = counterRewrite.routing.roles["Counters"];
  const main = { ...counters?.components["main"], owners: { counts: ([key]: [string]) => key.toUpperCase() } };
  const routing = { ...counterRewrite.routing, roles: { Counters: { ...counters, components: { main } } } };
  const rekeyed = deployMembership(
    { ...program, rewritten: { ...counterRewrite, routing } as typeof counterRewrite },
    cluster.file,
  );
  const stored = readLayout(cluster.dataOf("counters-1"));
  expect(stored && inspectData(rekeyed, cluster.dataOf("counters-1"), stored).at(-1)?.text).toMatch(
    "the key function of",
  );
  expect(contractOf(rekeyed, "").layout).not.toEqual(contractOf(deployMembership(program, cluster.file), "").layout);
  const ofOneProcess = { data: cluster.dataOf("counters-1"), deployment: deployMembership(program, cluster.file) };
  await expect(repartition(ofOneProcess)).rejects.toThrow("holds only one process of a cluster");
  await expect(start({ ...program, data: ofOneProcess.data })).rejects.toThrow("holds only one process of a cluster");
  await expect(start({ ...program, data })).rejects.toThrow("holds the directories of the processes");
  cluster.file = await withFreePorts(planCluster(program, { partitions: 2, id: cluster.file.id }));
  await migrateCluster(program, stopped);
  await cluster.up();
  await expectCounts(await cluster.connect(counter.Client), 3);
});

it("elects another leader of Multi-Paxos when only the leader's collector is down, and stays linearizable", async () => {
  const workload = WORKLOADS.paxos;
  cluster = await LocalCluster.plan(workload.program, { partitions: 1 });
  await cluster.up();
  const session = new Session();
  const worker = runWorker(workload, await cluster.connect(workload.role), session);
  const progress = (goal = session.completed + 5): Promise<void> => until(() => session.completed >= goal);
  await progress();
  const metrics = await Promise.all([1, 2].map((n) => cluster.get(`proposer-${String(n)}-collector-0`, "/metrics")));
  const [first = 0, second = 0] = metrics.map(({ text }) =>
    Number(/activations_total\{handler="p2b"\} (\d+)/.exec(text)?.[1] ?? 0),
  );
  const leader = first > second ? "proposer-1" : "proposer-2";
  await cluster.stop(`${leader}-collector-0`);
  await progress();
  await until(async () => (await cluster.status(`${leader}-main-0`))?.state === "suspended");
  expect((await cluster.get(`${leader}-main-0`, "/readyz")).status).toBe(503);

  await cluster.start(`${leader}-collector-0`, { build: "another" });
  await until(() => cluster.log.some((line) => line.includes("belong to one node, but have different builds")));
  await cluster.stop(`${leader}-collector-0`);
  await cluster.up();
  session.isOver = true;
  await worker;
  expect(historyInvariants(workload.program.system).filter(({ holds }) => !holds(session.history))).toEqual([]);
});
