/** The worker in the sandbox. It takes the place of the verifier's process, and serves one job. */
import "../node/globals.ts";
import type { RewrittenSystem } from "../../../../runtime/index.ts";
import { monitorActivations } from "../../../../tools/simulator/index.ts";
import { BranchCounter } from "../../../../tools/verify/branches.ts";
import { loadProgram } from "../../../../tools/verify/worker/loadProgram.ts";
import { loadInOtherEnvironments } from "../../../../tools/verify/worker/routingStability.ts";
import { verifyProgram } from "../../../../tools/verify/worker/verifyProgram.ts";
import type { Recording } from "../../../../tools/viz/run/recording.ts";
import { recordRun, type RecordRunOptions } from "../../../../tools/viz/run/recordRun.ts";
import { UsageError } from "../../../../tools/usageError.ts";
import type { FromSandbox, SandboxJob, SandboxResult } from "../messages.ts";
import { now } from "../node/builtins.ts";
import { onUnsupported } from "../node/unsupported.ts";
import { linkModules } from "./linkModules.ts";

const HEARTBEAT_MILLISECONDS = 250;

const post = (message: FromSandbox): void => postMessage(message);
const finish = (result: SandboxResult): void => post(JSON.stringify(result));

async function verify({ job, modules }: SandboxJob): Promise<SandboxResult> {
  const evaluate = linkModules(modules);
  let run: Recording | null = null;
  const report = await verifyProgram(job, {
    open: (runModule) => loadProgram({ ...job, runModule }, evaluate, new BranchCounter()),
    reloadRouting: () =>
      loadInOtherEnvironments(async () => {
        const { default: rewritten } = await evaluate()(job.rewrittenModule).import();
        return (rewritten as RewrittenSystem).routing;
      }),
    onShrunk: (failing) => (run = record(failing)),
  });
  return { report: { ...report, inputs: [] }, run };
}

/** Returns null for a run that a host call aborts, or that is too long to show its violation. */
function record(failing: RecordRunOptions): Recording | null {
  try {
    const recording = recordRun(failing);
    return recording.problem === null ? null : recording;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

function startHeartbeat(): void {
  let [activations, next] = [0, 0];
  post(activations);
  monitorActivations({
    begin() {
      activations += 1;
      if (now() >= next) {
        next = now() + HEARTBEAT_MILLISECONDS;
        post(activations);
      }
      return true;
    },
    end: () => undefined,
  });
}

// The policy must allow this worker, and so would allow further ones. They would have no network either.
Reflect.deleteProperty(globalThis, "Worker");
onUnsupported((unsupported) => finish({ unsupported }));

onmessage = ({ data }: MessageEvent<SandboxJob>) => {
  startHeartbeat();
  verify(data).then(finish).catch(reportError);
};
