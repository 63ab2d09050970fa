import { dirname } from "node:path";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/index.ts";
import { nearestConfig } from "../../../plugin/internal.ts";

/** A configuration of a system that takes part in a comparison. */
export interface Contender {
  readonly name: string;
  /** 0 for the original protocol. */
  readonly partitions: number;
  readonly system: SystemDefinition;
  readonly launch: Launch;
}

/** The form in which a system runs, and the absolute paths from which other processes load it. */
interface Launch {
  readonly modulePath: string;
  readonly tsconfig: string | undefined;
  readonly rewritten?: RewrittenSystem | undefined;
  readonly rewrittenPath?: string;
  readonly partitions?: number;
}

interface Module<T> {
  readonly system: T;
  /** An absolute path, because child processes import it. */
  readonly path: string;
}

/**
 * Returns the original protocol and one rewritten contender per partition count. An empty list selects the plan's
 * counts. Without a plan, there is only the original.
 */
export function baseAndRewritten(
  written: Module<SystemDefinition>,
  rewritten: Module<RewrittenSystem | undefined>,
  partitions: readonly number[],
): readonly Contender[] {
  const { system, path: modulePath } = written;
  const base = { modulePath, tsconfig: nearestConfig(dirname(modulePath)) };
  const launch = { ...base, rewritten: rewritten.system, rewrittenPath: rewritten.path };
  const planned: Contender = { name: "rewritten", partitions: 1, system, launch };
  const original: Contender = { name: "as written", partitions: 0, system, launch: base };
  if (Object.keys(rewritten.system?.components ?? {}).length === 0) return [original];
  return [
    original,
    ...(partitions.length === 0 ? [planned] : []),
    ...partitions.map((count) => ({
      name: count === 1 ? "1 partition" : `${String(count)} partitions`,
      partitions: count,
      system,
      launch: { ...launch, partitions: count },
    })),
  ];
}
