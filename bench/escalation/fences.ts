/** Compares the rate of one client on the default network with its rate without fences, while no message escalates. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { compileProject, compileWithPlan, openProject } from "../../plugin/internal.ts";
import type { RewrittenSystem, RoleRoutes, SystemDefinition } from "../../runtime/index.ts";
import { createBundle } from "../../plugin/link/linkServer.ts";
import { ClusterUnderLoad } from "../../tools/cluster/local/clusterUnderLoad.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";

const GUARDS = [
  { guard: "m.raises", folder: resolve("bench/escalation/acceptor") },
  { guard: "m.ballot > this.promised", folder: resolve("bench/escalation/ballots") },
];
const UNORDERED = 'export const network = "unordered";';
const IN_FLIGHT = 64;
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 11);
const SECONDS = { warmUp: 3, resume: 0.1, window: 0.5 };

interface Build {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem;
  readonly bundle: string;
}

async function importDefault<T>(path: string): Promise<T> {
  return ((await import(pathToFileURL(path).href)) as { readonly default: T }).default;
}

/** Builds the plan of a folder, with another declaration of its network. */
async function build(folder: string, declaration: string): Promise<Build> {
  const opened = openProject(folder);
  if (opened.diagnostics !== undefined) throw new Error(`${folder} cannot be opened.`);
  const { protocol } = compileProject(opened.project, { precise: true });
  const path = join(folder, "riven.plan.ts");
  const plan = { path, text: readFileSync(path, "utf8").replace(UNORDERED, declaration) };
  const { files } = compileWithPlan(opened.project, protocol, plan, { typeCheckOutput: false });
  // The generated files import "../protocol.ts".
  const output = mkdtempSync(join(folder, "rewritten-"));
  try {
    for (const file of files) writeFileSync(join(output, basename(file.path)), file.text);
    const [modulePath, rewrittenPath] = [join(folder, "run.ts"), join(output, "index.ts")];
    const rewritten = await importDefault<RewrittenSystem>(rewrittenPath);
    const { schema } = rewritten;
    const { text } = await createBundle({ modulePath, rewrittenPath, schema, tsconfig: resolve("tsconfig.json") });
    return { system: { ...(await importDefault<SystemDefinition>(modulePath)), schema }, rewritten, bundle: text };
  } finally {
    rmSync(output, { recursive: true });
  }
}

/** Hides the level from the client, which then acts as it does for a guard that the compiler cannot predict. */
function withoutLevel({ rewritten, ...rest }: Build): Build {
  const routes = rewritten.routing.roles["Acceptor"] as RoleRoutes;
  const { level, ...accept } = routes.handlers["accept"] ?? { component: "" };
  if (level === undefined) throw new Error("The compiler has not predicted the escalation of accept.");
  const roles = { ...rewritten.routing.roles, Acceptor: { ...routes, handlers: { ...routes.handlers, accept } } };
  return { ...rest, rewritten: { ...rewritten, routing: { ...rewritten.routing, roles } } };
}

/** Loads one cluster, while the others are idle. Returns the commands per second. */
async function takeTurn(running: ClusterUnderLoad, seconds: number): Promise<number> {
  running.load({ kind: "closed", inflight: IN_FLIGHT });
  await running.elapse(SECONDS.resume);
  const { commandsPerSecond, processes } = await running.measure(seconds);
  running.load({ kind: "closed", inflight: 0 });
  if (processes.some(({ failures }) => failures > 0)) throw new Error("A handler has failed.");
  return commandsPerSecond;
}

/** Returns the rates of each build. The builds take turns, so that the machine's changing speed cancels. */
async function measure(builds: readonly Build[]): Promise<readonly (readonly number[])[]> {
  const clusters: { readonly running: ClusterUnderLoad; readonly rates: number[] }[] = [];
  try {
    for (const { system, rewritten, bundle } of builds) {
      const running = await ClusterUnderLoad.start(system, { bundle, rewritten, clients: 1, inflight: IN_FLIGHT });
      clusters.push({ running, rates: [] });
      await takeTurn(running, SECONDS.warmUp);
    }
    for (let round = 0; round < ROUNDS; round++)
      for (const { running, rates } of round % 2 === 0 ? clusters : clusters.toReversed())
        rates.push(await takeTurn(running, SECONDS.window));
    return clusters.map(({ rates }) => rates);
  } finally {
    await Promise.all(clusters.map(({ running }) => running.stop()));
  }
}

const rows = [];
for (const { guard, folder } of GUARDS) {
  console.error(`measuring the guard ${guard}`);
  const ordered = await build(folder, "");
  const builds = [await build(folder, UNORDERED), ordered, withoutLevel(ordered)];
  const [unfenced = [], predicted = [], fenced = []] = await measure(builds);
  console.error([unfenced, predicted, fenced].map((rates) => rates.map(Math.round).join(" ")).join("\n"));
  const percentOfUnfenced = (rates: readonly number[]): number =>
    Math.round(100 * median(rates.map((rate, round) => rate / (unfenced[round] ?? NaN))));
  rows.push({
    guard,
    perSecondWithoutFences: Math.round(median(unfenced)),
    predictedPercent: percentOfUnfenced(predicted),
    fencedPercent: percentOfUnfenced(fenced),
  });
}
console.table(rows);
const stored = { ...describeMachine("npm run bench -- escalation fences"), inFlight: IN_FLIGHT, rows };
writeFileSync("bench/results/escalation-fences.json", `${JSON.stringify(stored, undefined, 2)}\n`);
