/**
 * `npm run bench -- call` measures the CPU time of one call, at the server and at the client. The same class runs behind a bare
 * socket, behind Fastify and behind Riven, all over plain TCP. The servers share one core and the clients another. They take
 * short turns, and each ratio is the median of the ratios of one round. A complete run writes bench/results/call.json.
 * A run that names some of the classes omits Fastify.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { temporaryDirectory } from "../../runtime/index.ts";
import { answerOf } from "../answerOf.ts";
import { measureCpu } from "../cpuTime.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { chooseCores, nodeOn } from "../../tools/performance/measure/cores.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { startLocalCluster, stopAll, type LocalCluster } from "../localCluster.ts";
import type { RoleName, Target } from "./clients.ts";
import rewritten from "./limiter/rewritten/index.ts";
import system from "./limiter/run.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 21);
const [WARM_UP_MILLISECONDS, WINDOW_MILLISECONDS] = [4000, 400];
const CLASSES = {
  Limiter: "a Map in a field",
  LayeredLimiter: "a Map in a helper object",
  ExpiringLimiter: "a timer for each call",
};
const SELECTED = process.argv.slice(2);
const ROLES = (Object.keys(CLASSES) as RoleName[]).filter((role) => SELECTED.length === 0 || SELECTED.includes(role));
const KINDS: readonly Target["kind"][] = SELECTED.length === 0 ? ["socket", "fastify", "riven"] : ["socket", "riven"];

/** In microseconds for each call. */
interface Cost {
  readonly server: number;
  readonly client: number;
}

interface Contender {
  readonly role: RoleName;
  readonly kind: Target["kind"];
  readonly server: ChildProcess;
  readonly client: ChildProcess;
  readonly costs: Cost[];
}

const cores = chooseCores();
if (cores.unpinnedBecause !== undefined)
  throw new Error(`This benchmark cannot run, because ${cores.unpinnedBecause}.`);
const directory = temporaryDirectory("riven-call-");
const children: ChildProcess[] = [];

/** The bundles do not pass through Riven's loader, so the plain class keeps its native `async` and timers. */
async function bundlePrograms(): Promise<void> {
  await build({
    entryPoints: ["bench/call/servers.ts", "bench/call/clients.ts"],
    outdir: directory.path,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    banner: { js: 'import { createRequire as c } from "node:module"; const require = c(import.meta.url);' },
    alias: { "riven/runtime": "./runtime/entry/eager.ts" },
  });
}

function start(core: number | undefined, program: string, ...args: readonly string[]): ChildProcess {
  const argv = [join(directory.path, program), ...args];
  const child = spawn(...nodeOn(core, argv), { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  children.push(child);
  return child;
}

async function prepare(role: Contender["role"], kind: Target["kind"], riven: LocalCluster): Promise<Contender> {
  const index = riven.access.cluster.processes.findIndex(({ instances }) => instances[0]?.startsWith(`${role}/`));
  const server =
    kind === "riven" ? (riven.servers[index] as ChildProcess) : start(cores.subject, "servers.mjs", kind, role);
  const target: Target =
    kind === "riven" ? { kind, role, access: riven.access } : { kind, port: await answerOf(server) };
  const client = start(cores.standIns, "clients.mjs");
  client.send(target);
  await answerOf(client);
  return { role, kind, server, client, costs: [] };
}

async function measure({ server, client }: Contender, milliseconds: number): Promise<Cost> {
  const begun = performance.now();
  const cpu = measureCpu(new Map(Object.entries({ server: server.pid ?? 0, client: client.pid ?? 0 })));
  client.send(milliseconds);
  const calls = await answerOf(client);
  const [shares, microseconds] = [cpu(), (performance.now() - begun) * 1000];
  const costOf = (side: keyof Cost): number => ((shares.get(side) ?? NaN) * microseconds) / calls;
  return { server: costOf("server"), client: costOf("client") };
}

function summarise({ role, kind, costs }: Contender, bare: Contender | undefined) {
  const sideOf = (side: keyof Cost) => ({
    microseconds: Number(median(costs.map((cost) => cost[side])).toFixed(1)),
    ratio: Number(median(costs.map((cost, round) => cost[side] / (bare?.costs[round]?.[side] ?? NaN))).toFixed(2)),
  });
  // The HTTP client is no real one.
  return {
    class: CLASSES[role],
    kind,
    server: sideOf("server"),
    client: kind === "fastify" ? null : sideOf("client"),
  };
}

try {
  await bundlePrograms();
  const riven = await startLocalCluster({
    ...{ folder: "bench/call/limiter", module: "run.ts", program: { system, rewritten }, schema: rewritten.schema },
    ...{ cwd: directory.path, firstPort: 17_600, client: undefined, core: cores.subject },
  });
  children.push(...riven.servers);
  const contenders: Contender[] = [];
  for (const role of ROLES) for (const kind of KINDS) contenders.push(await prepare(role, kind, riven));
  process.stderr.write("warming up\n");
  for (const contender of contenders) await measure(contender, WARM_UP_MILLISECONDS);
  process.stderr.write(`measuring ${String(ROUNDS)} rounds\n`);
  for (let round = 0; round < ROUNDS; round++)
    for (const contender of contenders) contender.costs.push(await measure(contender, WINDOW_MILLISECONDS));
  const rows = contenders.map((one) =>
    summarise(
      one,
      contenders.find(({ role }) => role === one.role),
    ),
  );
  const cells = rows.map(({ class: description, kind, server, client }) =>
    [description, kind, server.microseconds, server.ratio, client?.microseconds ?? "", client?.ratio ?? ""].map(String),
  );
  console.log(renderTable([["", "", "server µs", "ratio", "client µs", "ratio"], ...cells]));
  const result = { ...describeMachine("npm run bench -- call"), rounds: ROUNDS, rows };
  if (SELECTED.length === 0) writeFileSync("bench/results/call.json", `${JSON.stringify(result, undefined, 2)}\n`);
} finally {
  await stopAll(children);
  directory.release();
}
