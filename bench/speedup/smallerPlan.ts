/** Builds a second plan of a protocol. The output lies beside `rewritten/` until this process exits, so it imports the same sources. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { isError } from "../../plugin/diagnostics/index.ts";
import { compileProject, openProject, PLAN_FILE } from "../../plugin/internal.ts";
import type { RewrittenSystem } from "../../runtime/index.ts";
import { defaultOf } from "../../tools/cluster/importedModule.ts";
import type { Contender } from "../../tools/performance/bench/contenders.ts";
import type { SmallerPlan } from "./protocols.ts";

/** @throws Error if the compiler refuses the plan. */
export async function buildSmallerPlan(folder: string, plan: SmallerPlan, original: Contender): Promise<Contender> {
  const opened = openProject(folder);
  if (opened.diagnostics !== undefined) throw new Error(`${folder} cannot be opened.`);
  const planned = opened.project.withTexts(new Map([[join(folder, PLAN_FILE), printPlan(plan)]]));
  const { diagnostics, files } = compileProject(planned);
  const error = diagnostics.find(isError);
  if (error !== undefined) throw new Error(`The plan "${plan.name}" is refused: ${error.message} (${error.code}).`);

  // An interrupt leaves the folder behind. The compiler skips it because of the dot, and so must git.
  const output = mkdtempSync(join(folder, ".rewritten-"));
  writeFileSync(join(output, ".gitignore"), "*\n");
  process.once("exit", () => rmSync(output, { recursive: true, force: true }));
  for (const { path, text } of files) writeFileSync(join(output, basename(path)), text);
  const rewrittenPath = join(output, "index.ts");
  const rewritten = defaultOf((await import(pathToFileURL(rewrittenPath).href)) as object) as RewrittenSystem;
  return { ...original, name: plan.name, partitions: 1, launch: { ...original.launch, rewritten, rewrittenPath } };
}

function printPlan({ roles }: SmallerPlan): string {
  const plans = Object.entries(roles).map(([role, components]) => `plan(${role}, ${JSON.stringify(components)})`);
  return `import { plan } from "riven";
    import { ${Object.keys(roles).join(", ")} } from "./protocol.ts";
    export default [${plans.join(", ")}];
    export const network = "unordered";`;
}
