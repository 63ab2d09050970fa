/** Decouples one component of a plan: tries its candidate splits against the rules, and updates the drafts. */
import type { Slice } from "../analysis/slicing/inferSlices.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { effectsIn, findHandler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { overlap } from "../model/span.ts";
import { cellsRead } from "../model/term.ts";
import { withTakenState } from "../rules/decoupling/refusals/takenState.ts";
import { movesState, type DecouplingStep, type HandlerSlice, type MovedFragment } from "../rules/rule.ts";
import { decideStep, type DecidedStep } from "./decideStep.ts";
import { nameForwards, toOtherComponent, type ComponentDraft } from "./draft.ts";
import { forceStep } from "./forceSteps.ts";
import { inferSplits, type RequestedSplit, type SplitCandidates } from "./inferSplits.ts";
import type { ResolvedComponent } from "./resolveMoves.ts";
import { partitionComponent } from "./partitionComponent.ts";

export function decoupleComponent(
  protocol: Protocol,
  role: Role,
  drafts: readonly ComponentDraft[],
  component: ResolvedComponent,
  force: boolean,
): { readonly drafts: readonly ComponentDraft[]; readonly diagnostics: readonly Diagnostic[] } {
  const { request, handlers, sends, fields } = component;
  // A handler that is already placed in a draft stays there.
  const taken = component.taken.filter(({ handler }) => !drafts.some((draft) => draft.handlers.includes(handler)));
  const twice = movedTwice(role, drafts, sends);
  if (twice.length > 0) return { drafts, diagnostics: twice };
  const relayed = taken.map(({ handler }) => handler);
  // These handlers are not placed yet, so their messages may still enter at the main component and be relayed.
  const before = drafts.map((draft, i) =>
    i === 0 ? { ...draft, handlers: inOrder(role, [...draft.handlers, ...relayed]) } : draft,
  );
  const move: RequestedSplit = {
    component: request.name,
    handlers,
    taken,
    sends,
    fields,
    hold: request.hold,
    others: before
      .filter(({ name, isDecided }) => name !== request.name && (isDecided || fields.length > 0))
      .map((draft) => toOtherComponent(before, draft))
      .filter((other) => other.handlers.length + other.forwarded.length > 0),
    left: before.flatMap(({ left }) => left),
  };
  const inSequence = drafts.some(({ forwarded }) => forwarded.some(({ channel }) => channel !== undefined));
  const splits = inferSplits(protocol, role, move);
  const candidates = splits.all
    // Earlier steps proved their stateful forwards for the planned entry points, so relaying is no longer an option.
    .filter(
      (step) => !inSequence || taken.every(({ handler }) => step.handlers.some((moved) => moved.handler === handler)),
    );
  const choose = (candidate: DecouplingStep): Choice => decideCandidate(protocol, role, before, request, candidate);
  const divided = candidates
    .filter((step) => request.into !== undefined && step.handlers.length === 0 && movesState(step))
    .map((step) => ({ ...step, dividesByKey: true }));
  const { chosen = closest(splits, candidates, choose), narrowest } = firstProved([...candidates, ...divided], choose);
  const { step, decided } = chosen;
  if (decided.diagnostics.length > 0) {
    const slices = force ? forceStep(step) : [];
    return {
      drafts: placeSlices(role, before, request, step, { ...decided, slices }).map((draft) =>
        draft.name === request.name ? { ...draft, isRefused: movesState(step) } : draft,
      ),
      diagnostics: decided.diagnostics.map((refusal) =>
        withTakenState(
          step,
          fields.map(({ name }) => name),
          refusal,
        ),
      ),
    };
  }
  return {
    drafts: chosen.drafts.map((draft) => (draft.name === request.name ? { ...draft, narrowest } : draft)),
    diagnostics: holdWithoutEffect(request, decided.slices),
  };
}

/** Reports requested sends that have already moved with the state that they read. */
function movedTwice(
  role: Role,
  drafts: readonly ComponentDraft[],
  sends: readonly MovedFragment[],
): readonly Diagnostic[] {
  return sends.flatMap(({ handler, effects, request }) => {
    const owner = drafts.find(({ forwarded }) =>
      forwarded.some((slice) => slice.handler === handler && slice.slice.effects.some((id) => effects.includes(id))),
    );
    if (owner === undefined) return [];
    const message = `the plan moves a send of \`${handler}\` that already moves to \`${owner.name}\``;
    const span = request ?? findHandler(role, handler)?.nameSpan ?? role.nameSpan;
    const sent = effectsIn(findHandler(role, handler)).filter(({ id }) => effects.includes(id));
    const guards = sent.flatMap(({ guard }) => guard.flatMap(({ term }) => cellsRead(term)));
    const reads = sent.flatMap((effect) => effect.reads);
    const read = reads.find(({ cell }) => guards.includes(cell)) ?? reads[0];
    const cause = read && { what: `the send depends on \`${read.cell.field}\`, which this reads`, span: read.span };
    return [
      createDiagnostic("RVN450", message, span, {
        path: [...(cause ? [cause] : []), { what: "moved again here", span }],
        scenario: ["a send moves with the state that guards it or supplies its payload."],
        help: "remove the send from `moves`.",
      }),
    ];
  });
}

/**
 * Reports two slices that share some statements, although neither contains the other. Statements without effects can
 * cause that.
 */
function crossingSlices(drafts: readonly ComponentDraft[]): readonly Diagnostic[] {
  const slices = drafts.flatMap(({ name, forwarded }) =>
    forwarded.map(({ handler, slice }) => ({ name, handler, span: slice.region.span, slice })),
  );
  return slices.flatMap(({ name, handler, span, slice }) => {
    const other = slices.find((candidate) => candidate.handler === handler && crosses(slice, candidate.slice));
    if (other === undefined) return [];
    return [
      createDiagnostic(
        "RVN450",
        `the plan moves statements of \`${handler}\` to both \`${name}\` and \`${other.name}\``,
        other.span,
        {
          label: `these statements move to \`${other.name}\``,
          related: [{ message: `these statements move to \`${name}\``, span }],
          help: "remove the statements whose results are unused, or move both parts to one component.",
        },
      ),
    ];
  });
}

function crosses({ region: { span }, handOff }: Slice, other: Slice): boolean {
  const { span: next } = other.region;
  // A hand-off takes its text as it is, so it could not send the forward that replaces a part of it.
  const parts = [next, ...(other.yields?.kind === "later" ? [other.yields.answer.span] : [])];
  if (handOff !== undefined && other.handOff === undefined) return parts.some((part) => overlap(span, part));
  const startsInside = next.file === span.file && span.start < next.start && next.start < span.end;
  return startsInside && span.end < next.end;
}

interface Choice {
  readonly step: DecouplingStep;
  readonly decided: DecidedStep;
  /** The drafts after this step. */
  readonly drafts: readonly ComponentDraft[];
  /** The component itself, with its forwards. */
  readonly placed: ComponentDraft["narrowest"];
  /** Tests whether the component can be partitioned as the plan requests. */
  readonly canPartition: () => boolean;
}

/**
 * Returns the first candidate that is proved and can be partitioned, or else the first that is proved. Evaluates
 * lazily. If none can be partitioned, it also returns the last proved one that moves fewer handlers.
 */
function firstProved(
  candidates: readonly DecouplingStep[],
  choose: (candidate: DecouplingStep) => Choice,
): { readonly chosen?: Choice | undefined; readonly narrowest?: ComponentDraft["narrowest"] } {
  let first: Choice | undefined;
  let narrowest: Choice | undefined;
  for (const candidate of candidates) {
    const choice = choose(candidate);
    if (choice.decided.diagnostics.length > 0) continue;
    if (choice.canPartition()) return { chosen: choice };
    // Dividing the forwards has removed the blockers that it can, so its refusal names those that remain.
    if (first === undefined || (choice.step.dividesByKey === true && first.step.handlers.length === 0)) first = choice;
    if (choice.step.handlers.length < first.step.handlers.length) narrowest = choice;
  }
  return { chosen: first, narrowest: narrowest?.placed };
}

/** Selects the refusal to show. A handler that the plan does not name may bring refusals along that a relay would avoid. */
function closest(
  { likely, undivided }: SplitCandidates,
  candidates: readonly DecouplingStep[],
  choose: (candidate: DecouplingStep) => Choice,
): Choice {
  const narrower = candidates.filter(({ handlers }) => handlers.length < likely.handlers.length);
  const fewest = narrower
    .map(choose)
    .reduce(
      (best, next) => (next.decided.diagnostics.length < best.decided.diagnostics.length ? next : best),
      choose(likely),
    );
  // That a handler cannot be divided says nothing about the state which both components need.
  const isInseparable = fewest.decided.diagnostics.some(({ code }) => code === "RVN212");
  return isInseparable && undivided !== undefined ? choose(undivided) : fewest;
}

function decideCandidate(
  protocol: Protocol,
  role: Role,
  before: readonly ComponentDraft[],
  request: RequestedComponent,
  step: DecouplingStep,
): Choice {
  const proved = decideStep(step);
  const drafts = placeSlices(role, before, request, step, proved);
  const decided = { ...proved, diagnostics: [...proved.diagnostics, ...crossingSlices(drafts)] };
  const placed = nameForwards(role, drafts).find(({ draft }) => draft.name === request.name);
  const canPartition = (): boolean =>
    placed !== undefined && partitionComponent(protocol, role, placed.draft, placed.forwards).diagnostics.length === 0;
  return { step, decided, drafts, placed, canPartition };
}

function holdWithoutEffect({ name, hold }: RequestedComponent, slices: readonly HandlerSlice[]): readonly Diagnostic[] {
  if (hold === undefined) return [];
  if (slices.some(({ to, channel }) => to === undefined && channel === "acknowledged")) return [];
  const label = slices.some(({ channel }) => channel !== undefined)
    ? "the rest of the role does not need to wait for this component"
    : "no state is forwarded to this component";
  return [
    createDiagnostic("RVN455", `\`hold\` has no effect on \`${name}\``, hold, {
      label,
      help: "remove `hold`.",
    }),
  ];
}

/** Adds the new component to the drafts, and moves its handlers and slices out of the others. */
function placeSlices(
  role: Role,
  before: readonly ComponentDraft[],
  request: RequestedComponent,
  step: DecouplingStep,
  { slices, parks, proofs }: DecidedStep,
): readonly ComponentDraft[] {
  const moved = step.handlers.map(({ handler }) => handler);
  const added: ComponentDraft = {
    name: request.name,
    request,
    handlers: inOrder(role, moved),
    left: before.flatMap(({ left }) => left.filter(({ handler }) => moved.includes(handler))),
    forwarded: [],
    parks,
    proofs,
    isDecided: true,
    isRefused: false,
  };
  const all = [
    ...before
      .filter(({ name }) => name !== request.name)
      .map((draft) => ({ ...draft, handlers: draft.handlers.filter((name) => !moved.includes(name)) })),
    added,
  ];
  return all.map((draft) => ({
    ...draft,
    left: [...draft.left, ...slices.filter(({ handler }) => draft.handlers.includes(handler))],
    forwarded: [...draft.forwarded, ...slices.filter(({ to = request.name }) => to === draft.name)],
  }));
}

function inOrder(role: Role, handlers: readonly string[]): readonly string[] {
  return role.handlers.map(({ name }) => name).filter((name) => handlers.includes(name));
}
