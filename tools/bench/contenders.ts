import { dirname } from "node:path";
import type { LaunchOptions } from "../cluster/supervisor/launch.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/index.ts";
import { nearestConfig } from "../../plugin/internal.ts";

/** One of those that are compared. */
export interface Contender {
  readonly name: string;
  /** The horizontal place in plots; 0 for what was not rewritten. */
  readonly partitions: number;
  readonly system: SystemDefinition;
  readonly launch: Pick<LaunchOptions, "modulePath" | "tsconfig" | "rewritten" | "rewrittenPath" | "partitions">;
}

interface Module<T> {
  readonly system: T;
  /** Absolute: processes import it. */
  readonly path: string;
}

/** A protocol as written, and rewritten with each number of partitions; as its plan says when none are given. */
export function baseAndRewritten(
  written: Module<SystemDefinition>,
  rewritten: Module<RewrittenSystem>,
  partitions: readonly number[],
): readonly Contender[] {
  const { system, path: modulePath } = written;
  const base = { modulePath, tsconfig: nearestConfig(dirname(modulePath)) };
  const launch = { ...base, rewritten: rewritten.system, rewrittenPath: rewritten.path };
  const planned: Contender = { name: "rewritten", partitions: 1, system, launch };
  return [
    { name: "as written", partitions: 0, system, launch: base },
    ...(partitions.length === 0 ? [planned] : []),
    ...partitions.map((count) => ({
      name: count === 1 ? "1 partition" : `${String(count)} partitions`,
      partitions: count,
      system,
      launch: { ...launch, partitions: count },
    })),
  ];
}
