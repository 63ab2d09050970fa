/** Which key each message of a component is routed by: as the plan asks, or the coarsest legal one that spreads. */
import { solveKeys, type KeyAnalysis, type KeyGroup, type KeyPolicy } from "../../analysis/keys/inferKeys.ts";
import type { KeyProblem } from "../../analysis/keys/keyProblem.ts";
import type { KeyBlocker } from "../../analysis/keys/keyBlockers.ts";
import {
  findRoutingProblem,
  isRouteTerm,
  narrowness,
  routableKeys,
  toRouteTerm,
  type KeyTerm,
  type RouteTerm,
} from "../../analysis/keys/keyTerms.ts";
import { ownershipId } from "../../analysis/dependencies/ownership.ts";
import { rankByCardinality } from "../../analysis/keys/keyRanking.ts";
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { keyReachesForward } from "../../analysis/keys/forwardKeys.ts";
import type { Forward } from "../../model/component.ts";
import {
  findHandler,
  findStateField,
  findTimer,
  type Handler,
  type Protocol,
  type Role,
} from "../../model/protocol.ts";
import type { RequestedKey } from "../../model/requestedPlan.ts";
import { isFifo } from "../../analysis/footprints/inferMessageFlow.ts";
import { findRecoveryBlocker, type KeyPositions, type RecoveryBlocker } from "../../analysis/keys/recoveryBlockers.ts";
import { startsEmpty } from "../../analysis/footprints/startingEntries.ts";
import type { PartitioningStep } from "../rule.ts";

export interface ChosenKeys {
  /** For each handler and forward that takes messages; empty: the first partition takes them all. */
  readonly keys: { readonly [handlerOrForward: string]: readonly KeyTerm[] };
  /** For each column of the key, the policy of each group of handlers. */
  readonly policies: readonly (readonly KeyPolicy[])[];
  readonly blockers: readonly Blocker[];
}

/** Why a key cannot be had: for reasons of state, or because the piece of a handler that is routed does not see it. */
export type Blocker =
  KeyBlocker | RecoveryBlocker | { readonly kind: "out-of-scope"; readonly forward: Forward; readonly key: RouteTerm };

export function chooseKeys(step: PartitioningStep, problem: KeyProblem, analysis: KeyAnalysis): ChosenKeys {
  const solved = analysis.groups.map((group) => solveGroup(step, problem, group));
  const width = Math.max(0, ...solved.map(({ policies }) => policies.length));
  const groups = Object.fromEntries(
    analysis.groups.flatMap((group, i) =>
      group.handlers.map(
        (name) => [name, (solved[i]?.policies ?? []).flatMap(({ keys }) => keys[name] ?? [])] as const,
      ),
    ),
  );
  const stateless = analysis.stateless.map((name) => ({ name, ...keyOfStateless(step, findHandler(step.role, name)) }));
  const forwards = step.forwards.map((forward) => ({ name: forward.name, ...keyOfForward(step, forward) }));
  const free = [...stateless, ...forwards];
  const hidden = step.fragments.flatMap((forward) => unreachable(step, forward, groups[forward.name] ?? []));
  const policies = Array.from({ length: width }, (_, i) => solved.flatMap(({ policies: columns }) => columns[i] ?? []));
  const blockers = [...solved.flatMap((one) => one.blockers), ...hidden, ...free.flatMap((one) => one.blockers)];
  return {
    keys: { ...groups, ...Object.fromEntries(free.map(({ name, key }) => [name, key])) },
    policies,
    // Without a key there is more to say than that what has no key anyway cannot be done by it.
    blockers: blockers.length > 0 ? blockers : recoveryBlockers(step, analysis, policies),
  };
}

/** Policies of single columns, put together to one of tuples. */
export function positionsOf(coordinates: readonly (readonly KeyPolicy[])[]): KeyPositions {
  const fields = new Set(coordinates.flat().flatMap(({ positions }) => Object.keys(positions)));
  return Object.fromEntries(
    [...fields].map((field) => [
      field,
      coordinates.flatMap((groups) => groups.flatMap(({ positions }) => positions[field] ?? [])),
    ]),
  );
}

function recoveryBlockers(
  { protocol, role }: PartitioningStep,
  { recovering }: KeyAnalysis,
  policies: readonly (readonly KeyPolicy[])[],
): readonly RecoveryBlocker[] {
  const positions = positionsOf(policies);
  return recovering.flatMap((name) => {
    const handler = findHandler(role, name);
    if (handler === undefined) return [];
    return (
      findRecoveryBlocker(role, handler, positions) ??
      startingEntries(protocol, role, handler) ??
      otherPartition(role, handler, policies) ??
      []
    );
  });
}

/** Partitions go through the entries that they have, and all have those that the class starts with. */
function startingEntries(protocol: Protocol, role: Role, handler: Handler): RecoveryBlocker | undefined {
  const accesses = inferFootprint(role, handler).accesses.filter(
    ({ cell }) => findTimer(role, cell.field) === undefined,
  );
  const access = accesses.find(({ cell }) => {
    const field = findStateField(role, cell.field);
    return field !== undefined && !startsEmpty(field);
  });
  return access === undefined
    ? undefined
    : {
        kind: "recovery",
        handler: handler.name,
        span: access.span,
        reason: { kind: "initial-entries", field: access.cell.field },
      };
}

/** What is kept under one key in two fields is on one partition only if one function of the key decides about both. */
function otherPartition(
  role: Role,
  handler: Handler,
  policies: readonly (readonly KeyPolicy[])[],
): RecoveryBlocker | undefined {
  // For each column of the key, one of the groups of handlers has the field.
  const ownerOf = (field: string): string =>
    policies.map((groups) => groups.flatMap(({ through }) => through[field] ?? []).map(ownershipId)).join("; ");
  const { accesses } = inferFootprint(role, handler);
  const [first] = accesses;
  const access = accesses.find(({ cell }) => first !== undefined && ownerOf(cell.field) !== ownerOf(first.cell.field));
  return access === undefined
    ? undefined
    : { kind: "recovery", handler: handler.name, span: access.span, reason: { kind: "other-entry", access } };
}

interface Solved {
  /** One for each column of the key. */
  readonly policies: readonly KeyPolicy[];
  readonly blockers: readonly KeyBlocker[];
}

function solveGroup(step: PartitioningStep, problem: KeyProblem, group: KeyGroup): Solved {
  const messages = group.handlers.filter((name) => findHandler(step.role, name)?.trigger.kind === "message");
  const requested = messages.map((name) => ({ name, key: requestedFor(step, name) }));
  const width = Math.max(0, ...requested.map(({ key }) => key?.length ?? 0));
  if (width === 0) return chooseForGroup(step, group);
  const solutions = Array.from({ length: width }, (_, i) => {
    const column = requested.flatMap(({ name, key }) => (key?.[i] === undefined ? [] : [[name, key[i]] as const]));
    return solveKeys(problem, group.handlers, new Map(column));
  });
  return {
    policies: solutions.flatMap(({ policies: [first] }) => (first === undefined ? [] : [first])),
    blockers: solutions.flatMap((solution) => ("blocker" in solution ? [solution.blocker] : [])),
  };
}

/** The coarsest policy that spreads well; all of them together where each alone has few values. */
function chooseForGroup(step: PartitioningStep, group: KeyGroup): Solved {
  const ordered = group.handlers.some((name) => isOrdered(findHandler(step.role, name)));
  const legal = ordered ? group.policies.filter(({ keys }) => bySender(step, keys)) : group.policies;
  const best = legal.toSorted((a, b) => narrownessOf(step, a) - narrownessOf(step, b));
  const [first] = best;
  // No key is legal: what is wrong with the first one of each handler says why.
  if (first === undefined) return { policies: [], blockers: group.refused.map(({ blocker }) => blocker) };
  return { policies: narrownessOf(step, first) < NARROW ? [first] : best, blockers: [] };
}

/** From here on a key has so few values that a second column is worth having. */
const NARROW = 3;

function narrownessOf(step: PartitioningStep, { keys }: KeyPolicy): number {
  const each = Object.entries(keys).map(([name, key]) => {
    const handler = findHandler(step.role, name);
    return handler === undefined ? 0 : narrowness(handler, key);
  });
  return Math.max(0, ...each);
}

function bySender(step: PartitioningStep, keys: KeyPolicy["keys"]): boolean {
  return Object.entries(keys).every(([name, key]) => !isOrdered(findHandler(step.role, name)) || key.kind === "sender");
}

function isOrdered(handler: Handler | undefined): boolean {
  return handler !== undefined && isFifo(handler);
}

interface FreeKey {
  readonly key: readonly RouteTerm[];
  readonly blockers: readonly Blocker[];
}

function keyOfStateless(step: PartitioningStep, handler: Handler | undefined): FreeKey {
  if (handler === undefined) return { key: [], blockers: [] };
  const requested = requestedFor(step, handler.name);
  return requested === undefined ? { key: anyKey(handler), blockers: [] } : freeKey(step.original, handler, requested);
}

function keyOfForward(step: PartitioningStep, forward: Forward): FreeKey {
  const handler = findHandler(step.original, forward.handler);
  if (handler === undefined) return { key: [], blockers: [] };
  const requested = requestedFor(step, forward.name);
  if (requested === undefined) {
    return { key: anyKey(handler, (key) => keyReachesForward(handler, forward, key)), blockers: [] };
  }
  const free = freeKey(step.original, handler, requested);
  return { ...free, blockers: [...free.blockers, ...unreachable(step, forward, free.key)] };
}

/** The parts of a key that the statement which was forwarded does not see. */
function unreachable({ original }: PartitioningStep, forward: Forward, key: readonly KeyTerm[]): readonly Blocker[] {
  const handler = findHandler(original, forward.handler);
  return key.flatMap((segment) =>
    handler === undefined || !isRouteTerm(segment) || keyReachesForward(handler, forward, segment)
      ? []
      : [{ kind: "out-of-scope", forward, key: segment } as const],
  );
}

/** The key that is asked for; none when the message lacks a column of it, since there is no state that would need it. */
function freeKey(role: Role, handler: Handler, requested: readonly RouteTerm[]): FreeKey {
  const reasons = requested.map((key) => ({ key, reason: findRoutingProblem(handler, key, role) }));
  if (reasons.some(({ reason }) => reason?.kind === "missing")) return { key: [], blockers: [] };
  const blockers = reasons.flatMap(({ key, reason }) =>
    reason === undefined ? [] : [{ kind: "column", handler: handler.name, key, reason, access: undefined } as const],
  );
  return { key: requested, blockers };
}

function anyKey(handler: Handler, isUsable: (key: RouteTerm) => boolean = () => true): readonly RouteTerm[] {
  if (isFifo(handler)) return [{ kind: "sender" }];
  const [best] = rankByCardinality(handler, routableKeys(handler).filter(isUsable));
  return best === undefined ? [] : [best];
}

/** What the plan asks the messages of a handler to be routed by; undefined when it leaves that open. */
function requestedFor({ by }: PartitioningStep, name: string): readonly RouteTerm[] | undefined {
  if (by === undefined) return undefined;
  const key: RequestedKey | undefined = by.kind === "everywhere" ? by.key : by.keys[name];
  return key?.map(toRouteTerm);
}
