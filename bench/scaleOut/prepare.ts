/** Loads the modules of a suite entry, after building the sample if the entry overrides its plan. */
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { baseAndRewritten, type Contender } from "../../tools/bench/contenders.ts";
import { compileForRuns } from "../../tools/build/compileForRuns.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import type { Entry } from "./suite.ts";

const repository = fileURLToPath(new URL("../../", import.meta.url));
/** Lies inside the repository, so that the generated code can import the package by name. */
const generated = join(repository, "bench", "generated");

export async function prepare(entry: Entry, partitions: readonly number[]): Promise<readonly Contender[]> {
  const folder = entry.plan === undefined ? join(repository, entry.folder) : build(entry, entry.plan);
  compileForRuns(folder);
  const own = join(folder, "bench.ts");
  const system = existsSync(own) ? own : join(folder, "run.ts");
  const rewritten = join(folder, "rewritten", "index.ts");
  return baseAndRewritten(
    { system: await importDefault<SystemDefinition>(system), path: system },
    { system: await importDefault<RewrittenSystem>(rewritten), path: rewritten },
    partitions,
  );
}

export function removeGenerated(): void {
  rmSync(generated, { recursive: true, force: true });
}

/** Builds a copy of the sample with the given plan, and returns its folder. */
function build({ name, folder, nodes }: Entry, plan: string): string {
  const copy = join(generated, name);
  removeGenerated();
  mkdirSync(copy, { recursive: true });
  for (const file of readdirSync(join(repository, folder)).filter((one) => one.endsWith(".ts"))) {
    copyFileSync(join(repository, folder, file), join(copy, file));
  }
  writeFileSync(join(copy, "riven.plan.ts"), plan);
  const bench = join(copy, "bench.ts");
  if (nodes !== undefined) writeFileSync(bench, readFileSync(bench, "utf8").replace(...nodes));
  execFileSync(process.execPath, ["--import", "tsx", "tools/cli/riven.ts", "build", copy, "--no-verify"], {
    cwd: repository,
  });
  return copy;
}

async function importDefault<T>(path: string): Promise<T> {
  return ((await import(pathToFileURL(path).href)) as { readonly default: T }).default;
}
