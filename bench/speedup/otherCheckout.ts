/** Records a protocol with the compiler, the runtime and the measuring code of another checkout, so that two commits can take turns. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Compiler from "../../plugin/internal.ts";
import type { Recordable } from "../../tools/performance/bench/capacity.ts";
import type * as Programs from "../../tools/performance/measure/measuringProgram.ts";
import type * as Recordings from "../../tools/performance/measure/recordedSystem.ts";
import type * as Profiles from "../../tools/performance/optimizer/profile.ts";

interface Rewrite {
  /** Relative to the checkout. */
  readonly folder: string;
  readonly partitions: number;
  readonly clients: number;
}

/** @param checkout The absolute path of a clone of this repository with its dependencies. */
export async function inOtherCheckout(checkout: string, { folder, partitions, clients }: Rewrite): Promise<Recordable> {
  const load = <T>(path: string): Promise<T> => import(pathToFileURL(join(checkout, path)).href) as Promise<T>;
  const { openProject, compileProject, outputIndex } = await load<typeof Compiler>("plugin/internal.ts");
  const { programOf } = await load<typeof Profiles>("tools/performance/optimizer/profile.ts");
  const { withMeasuringProgram } = await load<typeof Programs>("tools/performance/measure/measuringProgram.ts");
  const { recordSystem } = await load<typeof Recordings>("tools/performance/measure/recordedSystem.ts");

  const opened = openProject(join(checkout, folder));
  if (opened.diagnostics !== undefined) throw new Error(`${join(checkout, folder)} cannot be opened.`);
  const { protocol } = compileProject(opened.project, { emit: false });
  const { workload, tsconfig } = programOf(opened.project, protocol, clients);
  const rewrittenModule = outputIndex(join(checkout, folder));
  const commit = execFileSync("git", ["rev-parse", "--short", "HEAD"], { cwd: checkout, encoding: "utf8" }).trim();
  return {
    name: `rewritten, at ${commit}`,
    withRecording: (conditions, use) =>
      withMeasuringProgram({ workload, tsconfig, rewritten: { module: rewrittenModule } }, async (program) =>
        use(await recordSystem(program, { ...conditions, workload, rewrittenModule, partitions })),
      ),
  };
}
