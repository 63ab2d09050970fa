/** Verifies a protocol's output against the protocol, within a budget of steps. The caller loads the modules. */
import type { RewrittenSystem, RoutingTable } from "../../../runtime/index.ts";
import { errorText } from "../../errorText.ts";
import { findStartFailure } from "../campaign/workloads.ts";
import type { VerificationJob, VerificationReport } from "./job.ts";
import type { Program } from "./loadProgram.ts";
import { withKeyComparison, type UnstableRoute } from "./routingStability.ts";
import { verifyWithinBudget, type OnShrunk } from "./verifyWithinBudget.ts";

/** The steps that differ between Node and the playground. */
export interface Platform {
  readonly open: (runModule: string | undefined) => Promise<Program>;
  /** Loads the routing table as other processes would. */
  readonly reloadRouting: () => Promise<readonly RoutingTable[]>;
  readonly onShrunk?: OnShrunk;
}

export async function verifyProgram(
  job: VerificationJob,
  { open, reloadRouting, onShrunk }: Platform,
): Promise<Omit<VerificationReport, "inputs">> {
  const skipped: string[] = [];
  const nothing = { workloads: [], runs: 0, steps: 0, unfinishedRuns: 0, caveats: [], skipped };

  const loadOriginal = async (run: string | undefined): Promise<Program> => {
    const program = await open(run);
    const failure = program.workloads[0] && findStartFailure(program.workloads[0].system, undefined);
    if (failure !== undefined) throw new Error(failure);
    return program;
  };

  // A broken run.ts must not remove the check, so the defaults take its place.
  let original: Program | undefined;
  for (const run of new Set([job.runModule, undefined])) {
    original ??= await loadOriginal(run).catch((error: unknown) => {
      const subject = run === undefined ? "The protocol could not be started" : "run.ts could not be used";
      skipped.push(`${subject}: ${errorText(error)}`);
      return undefined;
    });
  }
  if (original === undefined) return nothing;
  const { workloads, loadRewritten, counter } = original;

  let rewritten: RewrittenSystem;
  const unstable: UnstableRoute[] = [];
  try {
    const first = await loadRewritten();
    const others = await reloadRouting();
    rewritten = { ...first, routing: withKeyComparison(first.routing, others, (route) => unstable.push(route)) };
  } catch (error) {
    return { ...nothing, brokenOutput: errorText(error) };
  }
  const verified = verifyWithinBudget(workloads, rewritten, job, onShrunk);
  const [unstableRoute] = unstable;
  return {
    ...verified,
    ...(verified.reach && { reach: { ...verified.reach, branches: counter.branches } }),
    skipped: [...skipped, ...verified.skipped],
    ...(unstableRoute && { unstableRoute }),
  };
}
