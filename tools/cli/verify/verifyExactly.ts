import { verifyExactly, type WorkloadName } from "../../verify/index.ts";
import type { Context } from "../context.ts";
import { existingFolder } from "../folder.ts";
import { loadWorkloads } from "../loadModules.ts";
import { withUsageErrors } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { renderExact } from "./renderExact.ts";

export interface ExactCommandOptions {
  readonly workload?: WorkloadName;
  readonly clients?: number;
  readonly operations?: number;
  readonly partitions?: number;
  readonly crashes?: number;
  readonly seconds: number;
}

/** Runs `riven verify --exact`, which model checks small configurations. */
export async function runExactVerification(
  folder: string,
  options: ExactCommandOptions,
  context: Context,
): Promise<Outcome> {
  const { io, colours, progress } = context;
  const path = existingFolder(folder, io.cwd);
  const { workloads, rewritten } = await loadWorkloads(path, io, options.workload);
  const [{ system }] = workloads;
  const { clients, operations, partitions, crashes, seconds } = options;
  const verification = await withUsageErrors(() =>
    verifyExactly({
      system,
      rewritten,
      clients,
      operations,
      partitions,
      crashes,
      bounds: { milliseconds: 1000 * seconds },
      onProgress: ({ configuration, coverage, waiting }) =>
        progress(
          `${String(configuration.clients)} x ${String(configuration.operations)} operations: ${String(coverage.pairs)} pairs, ` +
            `${String(waiting)} pending, all runs checked up to ${String(coverage.depth)} steps ...`,
        ),
    }),
  );
  return {
    diagnostics: [],
    root: io.cwd,
    text: renderExact(verification, system.name, colours),
    result: verification,
    failed: verification.verdict !== "refines" || verification.rejected !== undefined,
  };
}
