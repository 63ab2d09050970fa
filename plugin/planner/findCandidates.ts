/**
 * The optimizer's second pass: finds the sets of moves that could each become a component. Only code and state that
 * most commands use can be worth moving, so the search starts from those.
 */
import { inferEffectFootprint, usedFields } from "../analysis/footprints/inferFootprints.ts";
import { inferMessageFlow, sendersOf } from "../analysis/footprints/inferMessageFlow.ts";
import type { SendEffect } from "../model/effect.ts";
import { distinctBy } from "../model/lists.ts";
import { effectsIn, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import { identifySplit, isLegal, stageRequests, toRequestedPlan } from "./trial.ts";
import { handlerSets, moveOf, sendsOf, StepTrials, type MoveStep, type Step, type TriedStep } from "./steps.ts";

/** Tells which code is hot: used often enough that moving it could matter. */
export interface Heat {
  readonly handler: (name: string) => boolean;
  readonly send: (handler: string, send: SendEffect) => boolean;
}

/** The plan that has only one new component. */
export type ComponentCandidate = TriedStep<MoveStep>;

export interface Candidates {
  /** No two of these divide the role in the same way. */
  readonly legal: readonly ComponentCandidate[];
  readonly refused: readonly ComponentCandidate[];
}

/** @param onTrial Runs for each trial, to report progress or to cancel the search. */
export function findCandidates(protocol: Protocol, role: Role, heat: Heat, onTrial?: () => void): Candidates {
  const leavesHandler = (step: Step): boolean =>
    step.kind === "move" && role.handlers.some(({ name }) => !step.moves.includes(name));
  const trials = new StepTrials(protocol, role, {
    plan: toRequestedPlan(role, stageRequests(role)),
    repairs: true,
    isWanted: leavesHandler,
  });
  const candidates: ComponentCandidate[] = [];
  for (const tried of trials.of(hotMoves(role, heat))) {
    onTrial?.();
    // A move with `hold` follows its refusal without it, and replaces that if it is legal.
    if (tried.step.hold === undefined) candidates.push(tried);
    else if (isLegal(tried)) candidates.splice(-1, 1, tried);
  }
  // Of two candidates that differ only in which part moves, the one that keeps the clients' handlers in place wins.
  const entries = calledByClients(protocol, role);
  const movesEntry = ({ component }: ComponentCandidate): number =>
    Number(component?.handlers.some((name) => entries.includes(name)) === true);
  const legal = candidates
    .filter((candidate) => isLegal(candidate) && candidate.components.length > 1)
    .sort((a, b) => movesEntry(a) - movesEntry(b));
  return { legal: distinctBy(legal, identifySplit), refused: candidates.filter((candidate) => !isLegal(candidate)) };
}

/** Handlers come before fields, because a plan that names handlers is easier to read. */
function hotMoves(role: Role, heat: Heat): readonly MoveStep[] {
  const moved = stageRequests(role).flatMap(({ moves = [] }) => moves);
  const hot = role.handlers.filter(
    ({ name, variant }) => heat.handler(name) && !moved.includes(variant?.message ?? name),
  );
  const sends = sendsOf(hot).filter(({ handler, effect }) => heat.send(handler, effect));
  const fields = usedFields(role, hot).filter((name) => role.fields.some((field) => field.name === name));
  return [
    ...hot.map(({ name }) => [name]),
    ...handlerSets(role, hot),
    ...sends.map(({ name }) => [name]),
    ...fields.map((field) => [field]),
    ...fields.flatMap((field) => downstreamOf(role, field)),
  ].map((moves) => moveOf(moves));
}

/** Lists the handlers to which an external role may send. */
export function calledByClients(protocol: Protocol, role: Role): readonly string[] {
  const flow = inferMessageFlow(protocol);
  return role.handlers
    .filter(({ name }) => sendersOf(flow, role.name, name).some(({ kind }) => kind === "external"))
    .map(({ name }) => name);
}

/**
 * Returns the candidate of a field and all state that depends on it, with the timers and start handlers that use no
 * other state. Data flows only into it, as from the log of a replica into its state machine. There is none if that is
 * all of the state.
 */
function downstreamOf(role: Role, field: string): readonly (readonly string[])[] {
  const effects = role.handlers.flatMap(effectsIn).map(inferEffectFootprint);
  const fields = new Set([field]);
  for (const known of fields) {
    for (const { reads, writes } of effects)
      if (writes !== undefined && reads.some(({ cell }) => cell.field === known)) fields.add(writes.field);
  }
  const isInside = (some: readonly Handler[]): boolean => usedFields(role, some).every((name) => fields.has(name));
  if (fields.size === 1 || isInside(role.handlers)) return [];
  const own = role.handlers.filter(
    (handler) => handler.trigger.kind !== "message" && usedFields(role, [handler]).length > 0 && isInside([handler]),
  );
  return [[...role.fields.filter(({ name }) => fields.has(name)), ...own].map(({ name }) => name)];
}
