/**
 * Measures how the analysis grows with the branches of a handler, the depth of its calls and the number of handlers.
 * `npm run bench -- analysis` prints the table and writes bench/results/analysis-time.json.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { isError } from "../plugin/diagnostics/diagnostic.ts";
import { openProject, type OpenProject } from "../plugin/frontend/project/openProject.ts";
import { readPlans } from "../plugin/frontend/read/readPlans.ts";
import { readProtocol } from "../plugin/frontend/read/readProtocol.ts";
import { roleDeclarations } from "../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { applyPlans } from "../plugin/planner/applyPlans.ts";
import { refuseReordering } from "../plugin/rules/messageOrder.ts";
import { describeMachine } from "../tools/performance/bench/machine.ts";
import { planOf, SHAPES } from "./analysisTime/shapes.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);
/** Lies inside the repository so that `riven` resolves there. */
const FOLDER = resolve("bench/generated/analysis-time");
process.on("exit", () => rmSync(FOLDER, { recursive: true, force: true }));

function cpuMilliseconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function openSource(source: string, plan: string): OpenProject {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${FOLDER}/protocol.ts`, source);
  writeFileSync(`${FOLDER}/riven.plan.ts`, plan);
  const opened = openProject(FOLDER);
  if (opened.diagnostics !== undefined) throw new Error(opened.diagnostics.map(({ message }) => message).join("\n"));
  return opened.project;
}

/**
 * Times the analysis of the handler and the proof of the plan. TypeScript's own work is excluded, because the
 * answers to type queries are cached after the first round.
 */
function measure(source: string, plan: string): { readonly milliseconds: number; readonly verdict: string } {
  const open = openSource(source, plan);
  const runs = Array.from({ length: ROUNDS }, () => {
    // The analysis is cached by the identity of the open project.
    const fresh = { ...open };
    const start = cpuMilliseconds();
    const protocol = readProtocol(fresh, { precision: "precise" });
    const { plans } = readPlans(fresh, roleDeclarations(open.sources));
    const { diagnostics, rewrite } = applyPlans(protocol, plans);
    const refusal = diagnostics.find(isError) ?? refuseReordering(protocol, plans, rewrite)[0];
    return { milliseconds: cpuMilliseconds() - start, verdict: refusal?.code ?? "proved" };
  });
  // The JIT compiler and other load only add time.
  return runs.reduce((best, run) => (run.milliseconds < best.milliseconds ? run : best));
}

const rows = SHAPES.filter(({ name }) => name.includes(process.env["BENCH_ONLY"] ?? "")).map((shape) => {
  const { name, sizes, source } = shape;
  // The largest size runs first and warms up the JIT compiler, so that the small sizes do not flatter the growth.
  const runs = sizes
    .toReversed()
    .map((size) => measure(source(size), planOf(shape)))
    .toReversed();
  const milliseconds = runs.map((run) => Math.round(run.milliseconds * 10) / 10);
  const spread = (values: readonly number[]): number => Math.log((values.at(-1) ?? NaN) / (values[0] ?? NaN));
  // The time is proportional to size ** exponent, so 1 means linear growth.
  const exponent = Number((spread(milliseconds) / spread(sizes)).toFixed(2));
  const verdicts = runs.map(({ verdict }) => verdict);
  const cells = sizes.map((size, i) => `${String(size)}: ${String(milliseconds[i])} ms`.padEnd(16));
  const outcome = [...new Set(verdicts)].join(", ");
  process.stdout.write(`${name.padEnd(36)}${cells.join("")}exponent ${exponent.toFixed(2)}, ${outcome}\n`);
  return { shape: name, sizes, milliseconds, exponent, verdicts };
});

const result = {
  benchmark: "CPU time of the analysis by branches, depth of calls and handlers",
  ...describeMachine("npm run bench -- analysis"),
  rounds: ROUNDS,
  rows,
};
writeFileSync(new URL("./results/analysis-time.json", import.meta.url), `${JSON.stringify(result, null, 2)}\n`);
