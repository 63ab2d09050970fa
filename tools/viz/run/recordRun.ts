/** Simulates one run and records its events and state changes. */
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/index.ts";
import type { Choices } from "../../simulator/index.ts";
import { count } from "../../../plugin/diagnostics/index.ts";
import { drawRun } from "../../verify/counterexample/diagram/drawRun.ts";
import { rewrittenPanel } from "../../verify/counterexample/diagram/rewrittenPanel.ts";
import { NOTHING_UNMATCHED } from "../../verify/counterexample/diagram/unmatched.ts";
import { observe } from "../../verify/counterexample/observation/observe.ts";
import { RunReplayer, type RunSetup } from "../../verify/counterexample/recordedRun.ts";
import { printHeadline } from "../../verify/verdict.ts";
import { UsageError } from "../../usageError.ts";
import type { Recording } from "./recording.ts";
import { StateRecorder } from "./stateRecorder.ts";

export interface RecordRunOptions {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem;
  readonly setup: RunSetup;
  /** @defaultValue The choices that the seed generates. */
  readonly choices?: Choices | undefined;
}

/** Longer runs are impractical to step through and make the page slow. */
const MAX_STEPS = 3000;

export function recordRun({ system, rewritten, setup, choices }: RecordRunOptions): Recording {
  const reruns = new RunReplayer({ system, rewritten });
  const states = new StateRecorder();
  const outcome = reruns.verify(setup, choices, { maxSteps: MAX_STEPS, watch: states.watch });
  const { run, problem, evidence } = outcome;
  if (run === undefined)
    throw new UsageError(`Cannot record a run: ${problem?.summary ?? "the simulation ended early"}`);
  const title = [
    `seed ${String(setup.seed)}`,
    count(setup.clients, "client"),
    `${count(setup.operations, "operation")} each`,
    ...(setup.faults === false ? [] : ["with faults"]),
    ...(run.isQuiescent ? [] : [`truncated after ${count(MAX_STEPS, "step")}`]),
  ].join(", ");
  const roles = Object.fromEntries(run.deployment.nodes.map(({ id, role }) => [id, role]));
  const { changes } = states;
  if (problem === undefined) {
    const numbers = new Map(run.activations.map((activation, index) => [activation, index + 1]));
    const nothing = { marks: new Map(), unmatched: NOTHING_UNMATCHED, difference: undefined };
    const panel = rewrittenPanel({ run, numbers, ...nothing });
    return { title, roles, problem: null, run: panel, original: null, changes };
  }
  const original = reruns.original(setup);
  const observation = observe(outcome, original);
  const { diagram, headline } = drawRun({ title, run, original, problem, evidence, observation });
  return {
    title,
    roles,
    headline: printHeadline(headline),
    problem,
    run: diagram.rewritten,
    original: diagram.original,
    changes,
  };
}
