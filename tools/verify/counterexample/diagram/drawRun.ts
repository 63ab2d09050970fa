/** Builds the diagram of a run that has a violation. */
import type { Deployment } from "../../../../runtime/index.ts";
import type { Activation, ExternalStep, SimulatedRun } from "../../../simulator/index.ts";
import type { Vertex } from "../../refinement/order/activationGraph.ts";
import { type Headline, printHeadline, type Problem } from "../../verdict.ts";
import { describeConflict } from "../../refinement/explainCycle.ts";
import { findTwin, headlineOf } from "../observation/headline.ts";
import type { Observation } from "../observation/observe.ts";
import type { CycleEdge, CycleEvidence, Evidence, ReplayEvidence } from "../../refinement/evidence.ts";
import type { Detail, Diagram, Mark, Panel } from "./diagram.ts";
import { completedActions, originalPanel } from "./originalPanel.ts";
import { findRelevant, findViolating } from "./relevance.ts";
import { rewrittenPanel } from "./rewrittenPanel.ts";
import { findUnmatched, NOTHING_UNMATCHED, type Unmatched } from "./unmatched.ts";

export interface DrawOptions {
  readonly title: string;
  readonly run: SimulatedRun;
  readonly original: Deployment;
  readonly problem: Problem;
  /** Undefined when the violation was found before the activation order was built. */
  readonly evidence: Evidence | undefined;
  readonly observation: Observation;
}

export interface DrawnRun {
  readonly headline: Headline;
  readonly diagram: Diagram;
  /** The activations that the explanation mentions, by their numbers in the diagram. */
  readonly involved: ReadonlyMap<number, Activation>;
}

export function drawRun({ title, run, original, problem, evidence, observation }: DrawOptions): DrawnRun {
  const numbers = numberActivations(run, evidence);
  const differs = problem.kind !== "invariant";
  const differsAtEnd = differs && evidence?.kind === "replay" && evidence.ended;
  const unmatched = differsAtEnd ? findUnmatched(run, evidence.steps) : NOTHING_UNMATCHED;
  const marks = marksOf(evidence, unmatched);
  const headline = headlineOf(problem, observation, run);
  const observed = observedSteps(observation, run);
  const outputs = observation.kind === "missing" ? [observation.expected] : observed.map(({ message }) => message);
  const mentioned = differs
    ? [...outputs.flatMap(({ sender }) => sender ?? []), ...marks.keys()]
    : findViolating(run, problem);
  const relevant = findRelevant(run, evidence, mentioned);
  const drawn = (panel: Panel, difference?: DifferenceAt): DrawnRun => ({
    headline,
    diagram: {
      title,
      summary: `${printHeadline(headline)}. ${problem.summary}`,
      relevant: [...relevant].flatMap((activation) => numbers.get(activation) ?? []),
      rewritten: rewrittenPanel({ run, numbers, marks, unmatched, difference, observed }),
      original: panel,
    },
    involved: new Map([...marks.keys()].map((activation) => [numbers.get(activation) ?? 0, activation])),
  });
  if (evidence === undefined) return drawn(withoutRows("the original was not replayed", problem.trace));
  switch (evidence.kind) {
    case "cycle":
      return drawn(withoutRows("no run of the original has this order", explainEdges(evidence, numbers)));
    case "replay": {
      const difference = differenceAt(evidence);
      const panel = originalPanel({ original, replay: evidence, numbers, marks, unmatched, difference });
      if (!differs)
        return drawn({
          ...panel,
          remarks: [{ text: "It behaves alike, and violates the invariant too.", mark: undefined }],
        });
      const finalRemarks: readonly Detail[] = differsAtEnd
        ? [{ text: "The two systems differ at quiescence.", mark: "difference" }]
        : [];
      return drawn({ ...panel, remarks: [...panel.remarks, ...finalRemarks] }, difference);
    }
  }
}

function observedSteps(observation: Observation, { external }: SimulatedRun): readonly ExternalStep[] {
  if (!("received" in observation)) return [];
  const { received } = observation;
  const instead = observation.kind === "unexpected" ? observation.instead : undefined;
  const twin = instead && findTwin(received, instead, external);
  return twin === undefined ? [received] : [received, twin];
}

type DifferenceAt = { readonly activation: Activation; readonly difference: NonNullable<ReplayEvidence["difference"]> };

function differenceAt(replay: ReplayEvidence): DifferenceAt | undefined {
  const activation = lastActivation(replay);
  return activation === undefined || replay.difference === undefined
    ? undefined
    : { activation, difference: replay.difference };
}

function lastActivation(replay: ReplayEvidence): Activation | undefined {
  const action = completedActions(replay).at(-1);
  return action?.kind === "activation" || action?.kind === "parked" ? action.activation : undefined;
}

/**
 * Numbers activations in the original's order, if it was replayed, so that reordering is visible in the other panel.
 */
function numberActivations(
  { activations, parked }: SimulatedRun,
  evidence: Evidence | undefined,
): Map<Activation, number> {
  const inOrder =
    evidence?.kind === "replay"
      ? evidence.actions.flatMap((action) =>
          action.kind === "activation" || action.kind === "parked" ? [action.activation] : [],
        )
      : [...activations, ...parked];
  return new Map(inOrder.map((activation, index) => [activation, index + 1]));
}

function marksOf(evidence: Evidence | undefined, unmatched: Unmatched): ReadonlyMap<Activation, Mark> {
  if (evidence === undefined) return new Map();
  const mark = evidence.kind === "cycle" ? "cycle" : "difference";
  return new Map(involvedIn(evidence, unmatched).map((activation) => [activation, mark]));
}

/** Returns the activations that the explanation mentions. */
function involvedIn(evidence: Evidence, unmatched: Unmatched): readonly Activation[] {
  if (evidence.kind === "cycle") return activationsIn(evidence);
  if (!evidence.ended) return [lastActivation(evidence) ?? []].flat();
  return [...evidence.steps].flatMap(([activation, step]) => {
    const differs =
      step.sent.some((message) => unmatched.original.has(message)) ||
      activation.fragments.some(({ sent }) => sent.some((message) => unmatched.rewritten.has(message)));
    return differs ? [activation] : [];
  });
}

function activationsIn({ edges }: CycleEvidence): readonly Activation[] {
  return edges.flatMap(({ from, to }) =>
    [from, to].flatMap((vertex) => (vertex.kind === "activation" ? [vertex.activation] : [])),
  );
}

/** Explains each edge of a cycle, using the diagram's activation numbers. */
function explainEdges({ edges }: CycleEvidence, numbers: ReadonlyMap<Activation, number>): readonly string[] {
  const printEnd = (vertex: Vertex): string =>
    vertex.kind === "activation" ? `(${String(numbers.get(vertex.activation))})` : "an external node";
  return edges.map((edge) => {
    const [first, second] = [printEnd(edge.from), printEnd(edge.to)];
    return `${first} before ${second}: ${explainBriefly(edge, first, second)}.`;
  });
}

/** The rows already show what each activation handled, and where. */
function explainBriefly({ reason, text }: CycleEdge, first: string, second: string): string {
  if (reason.kind === "cause") return `${first} sent the message that ${second} handled`;
  if (reason.kind === "input")
    return `a client heard from ${first} before ${reason.message.from.id} sent ${second}'s message`;
  if (reason.kind !== "conflict") return text;
  return describeConflict(reason, first, second);
}

function withoutRows(heading: string, remarks: readonly string[]): Panel {
  return { heading, lifelines: [], rows: [], remarks: remarks.map((text): Detail => ({ text, mark: "cycle" })) };
}
