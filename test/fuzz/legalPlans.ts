/** `npm run test:nightly -- fuzz-plans`: see HELP. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { openInMemory } from "../support/openInMemory.ts";
import { PLAN_FILE } from "../../plugin/frontend/config/protocolFolder.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import { Random } from "./generate/random.ts";
import { ModulesInMemory } from "./inMemory.ts";
import { optionsOf, printPlan, samplePlans } from "./plans.ts";
import { compileGenerated } from "./compileGenerated.ts";

const DEFAULT_FOLDERS = ["samples/voting", "samples/twopc"];

const HELP = `Verifies random legal rewrites of existing protocols, ignoring their own plans.

  npm run test:nightly -- fuzz-plans samples/voting samples/twopc --plans 20

  --plans <n>  plans per protocol, each with one or more legal steps (default: 10)
  --runs <n>   runs per plan without faults, and as many with faults (default: 20)
  --seed <n>   seed for choosing plans (default: 1)

Each folder must contain protocol.ts, its local imports, and run.ts. The default is ${DEFAULT_FOLDERS.join(" and ")}.

Exit code: 0 if every run refines the original, 1 after a violation or a compile error, 2 after a usage error.
`;

type Sources = { readonly [path: string]: string };

/** Returns true if the protocol compiles and no sampled plan has a violation. */
function tryFolder(folder: string, plans: number, runs: number, seed: number): boolean {
  const files = Object.fromEntries(
    readdirSync(folder)
      .filter((name) => name.endsWith(".ts") && name !== PLAN_FILE)
      .map((name) => [name, readFileSync(join(folder, name), "utf8")]),
  );
  const { "run.ts": run, ...sources } = files;
  const explored = compileGenerated(openInMemory(sources), { explore: true, emit: false });
  const [error] = errorsOf(explored);
  if (error !== undefined || run === undefined) {
    print(`${folder}: ${error ?? "there is no run.ts"}`);
    return false;
  }
  const options = optionsOf(explored.exploration);
  print(`${folder}: ${String(options.legal.length)} steps are legal, ${String(options.refused.length)} are not`);
  const sampled = samplePlans(options, new Random(seed), plans).map((plan) => printPlan(plan, columnsOf(explored)));
  return sampled.map((plan) => tryPlan(files, sources, plan, runs)).every((isFine) => isFine);
}

function tryPlan(files: Sources, sources: Sources, plan: string, runs: number): boolean {
  const compiled = compileGenerated(openInMemory({ ...sources, [PLAN_FILE]: plan }));
  const shown = plan.slice(plan.indexOf("export default")).replace(/\s+/g, " ").trim();
  const [refusal] = errorsOf(compiled);
  if (refusal !== undefined) {
    print(`  refused   ${shown}\n            ${refusal}`); // individually legal steps may be incompatible
    return true;
  }
  for (const faults of [false, true]) {
    const emitted = compiled.files.map(({ path, text }) => [path, text] as const);
    const modules = new ModulesInMemory([...Object.entries(files), ...emitted]);
    const system = modules.loadDefault("run.ts") as SystemDefinition;
    const rewritten = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
    const { violations, verdict } = verifySystem({ system, rewritten, seeds: runs, faults });
    const [violation] = violations;
    if (violation !== undefined) {
      print(
        `  VIOLATION ${shown}\n            ${faults ? "with faults, " : ""}seed ${violation.seed}: ${violation.summary}`,
      );
      print(violation.trace.map((line) => `            ${line}`).join("\n"));
      return false;
    }
    if (faults) print(`  ${verdict.padEnd(9)} ${shown}`);
  }
  return true;
}

function errorsOf({ diagnostics }: CompileResult): readonly string[] {
  return diagnostics.flatMap(({ severity, code, message }) => (severity === "error" ? [`${code} ${message}`] : []));
}

function columnsOf({ protocol }: CompileResult): readonly string[] {
  const handlers = protocol.roles.flatMap((role) => role.handlers);
  return [...new Set(handlers.flatMap(({ payload }) => payload?.columns ?? []).map(({ path }) => path.join(".")))];
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function main(): number {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      plans: { type: "string", default: "10" },
      runs: { type: "string", default: "20" },
      seed: { type: "string", default: "1" },
      help: { type: "boolean", default: false },
    },
  });
  const [plans = NaN, runs = NaN, seed = NaN] = [values.plans, values.runs, values.seed].map(Number);
  if (values.help || ![plans, runs, seed].every(Number.isSafeInteger)) {
    print(HELP);
    return values.help ? 0 : 2;
  }
  const folders = positionals.length === 0 ? DEFAULT_FOLDERS : positionals;
  return folders.map((folder) => tryFolder(folder, plans, runs, seed)).every((isFine) => isFine) ? 0 : 1;
}

process.exitCode = main();
