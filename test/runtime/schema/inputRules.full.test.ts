/** Input validation on every path by which a message can enter a system. */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasGaps } from "../../../tools/cli/verify/renderReach.ts";
import { writeEmitted } from "../../../plugin/emit/output/writeEmitted.ts";
import { compile } from "../../../plugin/compile.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import { planRuns } from "../../../tools/verify/campaign/plannedRun.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { printRunResult } from "../../../tools/cluster/load/printRunResult.ts";
import { runInMemory } from "../../../tools/cluster/load/runInMemory.ts";
import { partitionOf } from "../../../runtime/wire/routing/partitionOf.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import { messageTo } from "../../support/messages.ts";
import { receivedBy, runScript, type ScriptedMessage } from "../../support/scriptedClients.ts";
import { riven } from "../../tools/cli/riven.ts";
import { Network, until } from "../tcp/transport/network.ts";
import { ForeignClient } from "../tcp/relay/foreignClient.ts";
import { startRelayed } from "../tcp/relay/relayedCluster.ts";

let folder: string;
let names: SystemDefinition;
let rewritten: RewrittenSystem;

beforeAll(async () => {
  mkdirSync("test/.tmp", { recursive: true });
  folder = mkdtempSync(join(process.cwd(), "test/.tmp/names-"));
  cpSync("test/fixtures/input/names", folder, { recursive: true });
  const { root, files, diagnostics } = compile(folder);
  expect(diagnostics).toEqual([]);
  writeEmitted(root, join(folder, "rewritten").slice(root.length + 1), files);
  names = ((await import(join(folder, "run.ts"))) as { default: SystemDefinition }).default;
  rewritten = ((await import(join(folder, "rewritten/index.ts"))) as { default: RewrittenSystem }).default;
  names = { ...names, schema: rewritten.schema };
});
afterAll(() => rmSync(folder, { recursive: true }));

const NUMBER_AS_NAME = "payload.name is 1, but must be a string";
const ONLY_NAMES = "only Names may send it";

describe.each(["as written", "rewritten"])("in the simulator, %s", (form) => {
  const run = (...script: readonly ScriptedMessage[]) =>
    runScript(names, form === "rewritten" ? rewritten : undefined, script);

  it.each<readonly [string, unknown, string]>([
    ["Names.claim", { name: 1 }, NUMBER_AS_NAME],
    ["Names.claim", undefined, "payload is missing, but must be an object"],
    ["Names.claim", { name: { toString: 1 } }, "payload.name is an object"],
    [
      "Names.claim",
      { name: JSON.parse(`${"[".repeat(190)}${"]".repeat(190)}`) as unknown },
      "nested more than 184 deep",
    ],
    ["Directory.changed", { name: "1" }, ONLY_NAMES],
    ["Directory.reset", {}, "payload is an object, but must be absent"],
  ])("%s rejects %j before any activation", (target, payload, problem) => {
    const result = run(["a", target, payload]);
    expect(result).toMatchObject({ activations: [], problems: [], rejections: [expect.stringContaining(problem)] });
  });

  it("rejects an undeclared property only for the plan", () => {
    const rejection: unknown = expect.stringContaining("payload.admin is not declared");
    const { rejections } = run(["a", "Names.claim", { name: "1", admin: true }]);
    expect(rejections).toEqual(form === "rewritten" ? [rejection] : []);
  });

  it("accepts optional properties, no payload, and NaN where no proof excludes it", () => {
    const result = run(["a", "Directory.reset"], ["a", "Names.claim", { name: "1", rank: NaN }]);
    expect(result.rejections).toEqual([]);
    expect(receivedBy(result, "a")).toEqual([
      ["claimed", { name: "1", first: true, heard: '{"name":"1","rank":null}' }],
    ]);
  });

  it("reports a server's NaN that a proof compares as a rejection, unless the system runs without the plan", () => {
    const schema = { ...names.schema, plan: { comparedColumns: { "Directory.changed": [["rank"]] } } } as never;
    const result = runScript({ ...names, schema }, form === "rewritten" ? { ...rewritten, schema } : undefined, [
      ["a", "Names.claim", { name: "1", rank: NaN }],
    ]);
    const rejection: unknown = expect.stringMatching(/^Directory.changed rejected .*payload.rank is NaN/);
    expect(result.rejections).toEqual(form === "rewritten" ? [rejection] : []);
  });

  it("fails the activation of a server that the handler does not name", () => {
    const schema = JSON.parse(
      JSON.stringify(names.schema).replaceAll('"senders":["Names"]}', '"senders":["Directory"]}'),
    ) as never;
    const result = runScript({ ...names, schema }, form === "rewritten" ? { ...rewritten, schema } : undefined, [
      ["a", "Names.claim", { name: "1" }],
    ]);
    expect(result.rejections).toEqual([
      expect.stringContaining("Client.claimed rejected a message from Names/n"),
      expect.stringContaining("Directory.changed rejected a message from Names/n"),
    ]);
    const failure = { isRolledBack: false };
    expect(result.activations).toMatchObject([{ handler: "claim", fragments: [{ failure, sent: [] }] }]);
  });
});

test("the verifier gives the original the schema of the rewrite, without the rules of the plan", () => {
  const { original, deployment } = planRuns({ system: { ...names, schema: undefined }, rewritten });
  expect(deployment.schema?.plan).toBeDefined();
  expect(original.schema).toEqual({ ...rewritten.schema, plan: undefined });
});

test("the verifier reports rejected messages", () => {
  const options = { system: names, rewritten, clients: 1, operations: 2 };
  const example = expect.stringContaining(NUMBER_AS_NAME) as unknown;
  const { reach } = verifySystem({ ...options, seeds: 3 });
  expect(reach.rejected).toEqual({ messages: 3, example });
  expect(hasGaps({ ...reach, unreachedHandlers: [], unreachedPartitions: [] })).toBe(true);
});

test("deploy() refuses a rewrite that was built for other types", () => {
  const schema = JSON.parse(JSON.stringify(names.schema).replaceAll('"string"', '"number"')) as never;
  expect(() => deploy({ ...names, schema }, { rewritten })).toThrow(/have changed since .* riven build/);
  expect(() => deploy(names, { rewritten, schema })).toThrow(/riven build/);
});

test("constructor arguments are validated at start", () => {
  const withArguments = (...configuration: readonly unknown[]): SystemDefinition => ({
    ...names,
    roles: names.roles.map((role) => ({ ...role, configuration })),
  });
  expect(() => deploy(withArguments({ announces: "yes" }))).toThrow(
    'settings.announces is "yes", but must be a boolean',
  );
  expect(() => deploy(withArguments())).toThrow("Names cannot be constructed: settings is missing");
});

test("a run in memory reports its rejections, and whether it validated input", async () => {
  const lines: string[] = [];
  const options = { clients: 1, inflight: 2, warmUpSeconds: 0, seconds: 0.01, log: (line: string) => lines.push(line) };
  expect(printRunResult(await runInMemory(names, options))).toMatch(/^rejected +\d+ messages/m);
  expect(lines[0]).toBe(`Names.claim rejected a message from Client/client-1: ${NUMBER_AS_NAME}.`);
  expect(printRunResult(await runInMemory({ ...names, schema: undefined }, options))).toContain("not validated");
});

test("riven run fails when messages are rejected", async () => {
  const { exitCode, err } = await riven(["run", folder, "--warm-up", "0.01", "--seconds", "0.05"]);
  expect([exitCode, err]).toEqual([1, expect.stringContaining(NUMBER_AS_NAME)]);
});

test("a server validates messages from a client process over TCP, and sends back the reason for a rejection", async () => {
  const deployment = deploy(names, { rewritten });
  const servers = deployment.instances.filter(({ role }) => role !== "Client");
  const clients = deployment.instances.filter(({ role }) => role === "Client");
  const network = new Network();
  const home = partitionOf("1", 3);
  const cases = [
    [home, "claim", { name: 1 }, NUMBER_AS_NAME],
    [home, "claim", { name: "1", admin: true }, "payload.admin is not declared"],
    [(home + 1) % 3, "claim", { name: "1" }, "sends it to another instance"],
    [home, "changed", { name: "1" }, "no such message handler"],
    [3, "changed", { name: "1" }, ONLY_NAMES],
  ] as const;
  try {
    const roles = [...new Set(servers.map(({ role }) => role))];
    const started = await Promise.all(roles.map((role) => network.start(deployment, role, { withHosts: true })));
    const client = await network.start(deployment, "Client");
    await network.join();
    for (const [index, handler, payload, reason] of cases) {
      const [destination, from] = [servers[index], clients[0]?.node];
      if (destination && from) client.transport.send([messageTo(destination, handler, from, payload)]);
      client.flush();
      await until(() => client.log.length > 0);
      expect(client.log.splice(0)).toEqual([expect.stringContaining(reason)]);
    }
    expect(started.map(({ runtime }) => runtime?.counters.activations)).toEqual(roles.map(() => 0));
    expect(started.reduce((sum, { runtime }) => sum + (runtime?.counters.rejected ?? 0), 0)).toBe(cases.length);
  } finally {
    await network.close();
  }
});

test("a relay answers wrong input with an error", async () => {
  const running = await startRelayed({ system: names }, { clients: ["Client/client-1"] });
  try {
    const client = await ForeignClient.connect(running.port);
    const ask = (line: object | string): Promise<unknown> => (client.write(line), client.read());
    const claim = (payload: unknown): object => ({ to: { role: "Names", id: "n" }, handler: "claim", payload });
    const error = (text: string): object => ({ error: expect.stringContaining(text) as unknown });
    const refused = await ForeignClient.connect(running.port);
    refused.write(`{"hello":0,"riven":${"[".repeat(1e5)}${"]".repeat(1e5)}}`);
    expect(await refused.read()).toMatchObject(error("the client requested"));
    await expect(refused.read()).rejects.toThrow("closed the connection");
    await client.hello("client-1");
    expect(await ask(claim({ name: 1 }))).toMatchObject(error(NUMBER_AS_NAME));
    expect(await ask(claim({ name: { $bytes: "AAAA".repeat(2e6) } }))).toMatchObject(error("is a Uint8Array"));
    expect(await ask(claim({ name: { $bytes: "AAAA".repeat(3e6) } }))).toMatchObject(error("and the limit is"));
    const changed = { to: { role: "Directory", id: "d" }, handler: "changed", payload: { name: "1" } };
    expect(await ask(changed)).toMatchObject(error(ONLY_NAMES));
    expect(await ask(claim({ name: "1" }))).toMatchObject({ payload: { first: true } });
  } finally {
    await running.stop();
  }
});
