import { resolve } from "node:path";
import type { SystemDefinition } from "../../../runtime/index.ts";
import { createBundle } from "../../../plugin/link/linkServer.ts";
import { type ClusterRunOptions, ClusterUnderLoad } from "../../../tools/cluster/local/clusterUnderLoad.ts";

export interface UnderLoadOptions extends Omit<ClusterRunOptions, "bundle"> {
  /** The modules whose default exports are the system and `rewritten`. */
  readonly modulePath: string;
  readonly rewrittenPath?: string | undefined;
}

/** Bundles a system, and starts it as real processes under the load of its drivers. */
export async function startUnderLoad(system: SystemDefinition, options: UnderLoadOptions): Promise<ClusterUnderLoad> {
  const { text: bundle } = await createBundle({
    modulePath: resolve(options.modulePath),
    rewrittenPath: options.rewrittenPath && resolve(options.rewrittenPath),
    schema: system.schema,
    tsconfig: resolve("tsconfig.json"),
  });
  return ClusterUnderLoad.start(system, { ...options, bundle });
}

/** Kills processes, and resolves when the whole cluster serves again. */
export async function restart({ cluster }: ClusterUnderLoad, ...names: readonly string[]): Promise<void> {
  for (const name of names) await cluster.kill(name);
  await cluster.start();
}
