/**
 * Chooses the routing key of each message: the key that the plan requests, or else the legal key with the most values.
 *
 * For this handler, `{ main: { into: 2 } }` chooses `id`, and `{ main: { by: "id", into: 2 } }` is accepted too:
 *
 *     @Ask() put(m: { id: string; user: string }) { this.rows.set(m.id, m.user.length); }
 *
 * `{ main: { by: "user", into: 2 } }` is refused (RVN304), because two users could write one entry on two partitions.
 */
import { accessesBy } from "../../analysis/footprints/inferFootprints.ts";
import {
  solveKeys,
  type KeyAnalysis,
  type KeyGroup,
  type KeyPolicy,
  type RefusedKey,
} from "../../analysis/keys/inferKeys.ts";
import type { KeyProblem } from "../../analysis/keys/keyProblem.ts";
import type { KeyBlocker } from "../../analysis/keys/keyBlockers.ts";
import {
  findRoutingProblem,
  isRouteTerm,
  routableKeys,
  type KeyTerm,
  type RouteTerm,
} from "../../analysis/keys/keyTerms.ts";
import { IDENTITY, isSameOwnership } from "../../analysis/dependencies/ownership.ts";
import { inAnyHandler } from "../../analysis/dependencies/routeFunctions.ts";
import { isCompared, narrownessInUse, rankByCardinality } from "../../analysis/keys/keyRanking.ts";
import { findCombinedAccess } from "../../analysis/footprints/combinedAccesses.ts";
import { keyReachesForward } from "../../analysis/keys/forwardKeys.ts";
import { distinct } from "../../model/lists.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Draw, Forward } from "../../model/component.ts";
import {
  effectsIn,
  findColumn,
  findHandler,
  hasInitialEntries,
  isFifo,
  shapeOf,
  startsEmpty,
  type Handler,
  type Role,
} from "../../model/protocol.ts";
import {
  findRecoveryBlocker,
  type KeyPositions,
  type RecoveryBlocker,
} from "../../analysis/replication/recoveryBlockers.ts";
import type { PartitioningStep } from "../rule.ts";
import { placeDraws, type DrawBlocker } from "../../analysis/keys/drawnKeys.ts";
import { forwardedColumns, withForwardedColumns } from "../../analysis/slicing/forwardedColumns.ts";
import { leavesOf } from "../../analysis/dependencies/equations.ts";
import { findSealAround } from "../../analysis/replication/seals.ts";
import type { SendEffect } from "../../model/effect.ts";
import { cellsRead, sameTerm, type Cell } from "../../model/term.ts";

export interface ChosenKeys {
  /** The routing key of each handler and forward. An empty key selects the first partition. */
  readonly keys: { readonly [handlerOrForward: string]: readonly KeyTerm[] };
  /** For each segment of the routing key, the policy of each group of handlers. */
  readonly policies: readonly (readonly KeyPolicy[])[];
  readonly draws: { readonly [handler: string]: Draw };
  readonly blockers: readonly RoutingBlocker[];
}

/**
 * The reasons why a routing key is illegal. `out-of-scope` means that a moved statement cannot see a column of the key,
 * and `fragments` that the key is taken from a collection that `send` may seal.
 */
export type RoutingBlocker =
  | KeyBlocker
  | RecoveryBlocker
  | DrawBlocker
  | { readonly kind: "out-of-scope"; readonly forward: Forward; readonly key: RouteTerm }
  | { readonly kind: "fragments"; readonly handler: string; readonly key: KeyTerm; readonly send: SendEffect };

export function chooseKeys(step: PartitioningStep, problem: KeyProblem, analysis: KeyAnalysis): ChosenKeys {
  const solved = analysis.groups.map((group) => solveGroup(step, problem, group));
  const width = Math.max(0, ...solved.map(({ policies }) => policies.length));
  const groups = keysByHandler(analysis.groups, solved);
  const stateless = analysis.stateless.map((name) => ({ name, ...keyOfStateless(step, findHandler(step.role, name)) }));
  const forwards = step.forwards.map((forward) => ({ name: forward.name, ...keyOfForward(step, forward) }));
  const free = [...stateless, ...forwards];
  const outOfScope = step.fragments.flatMap((forward) =>
    findOutOfScope(step, forward, lookUp(groups, forward.name) ?? []),
  );
  const policies = Array.from({ length: width }, (_, i) => solved.flatMap(({ policies: columns }) => columns[i] ?? []));
  const fragmented = [...Object.entries(groups), ...stateless.map(({ name, key }) => [name, key] as const)].flatMap(
    ([name, key]) => findFragmented(step, name, key),
  );
  const blockers = [
    ...solved.flatMap((solution) => solution.blockers),
    ...outOfScope,
    ...fragmented,
    ...free.flatMap((choice) => choice.blockers),
  ];
  const placed = placeDraws(problem, policies);
  const rotating = stateless.filter(({ name, key }) => Object.hasOwn(placed.draws, name) && mayRotate(step, name, key));
  const draws = Object.entries(placed.draws).map(
    ([name, draw]) => [name, { ...draw, rotates: rotating.some((choice) => choice.name === name) }] as const,
  );
  const [first = [], ...others] = policies;
  const checkRecovery = (name: string): readonly RoutingBlocker[] => recoveryBlockers(step.role, name, policies);
  const ofDraws = { keys: {}, positions: placed.positions, through: {} };
  return {
    keys: {
      ...groups,
      ...Object.fromEntries(free.map((choice) => [choice.name, rotating.includes(choice) ? [] : choice.key])),
    },
    policies: Object.keys(placed.positions).length === 0 ? policies : [[...first, ofDraws], ...others],
    draws: Object.fromEntries(draws),
    // Draws and recovery are checked against the chosen keys, so their blockers mean nothing until the keys are legal.
    blockers: blockers.length > 0 ? blockers : [...placed.blockers, ...analysis.recovering.flatMap(checkRecovery)],
  };
}

/** Joins the segments that the policies of a group give to each of its handlers. */
function keysByHandler(groups: readonly KeyGroup[], solved: readonly Solved[]): ChosenKeys["keys"] {
  const entries = groups.flatMap(({ handlers }, i) => {
    const policies = solved[i]?.policies ?? [];
    return handlers.map((name) => [name, policies.flatMap(({ keys }) => lookUp(keys, name) ?? [])] as const);
  });
  return Object.fromEntries(entries);
}

/** Returns a blocker for each segment of a key that could differ between the fragments of a sealed message. */
function findFragmented(
  { protocol, original }: PartitioningStep,
  name: string,
  key: readonly KeyTerm[],
): readonly RoutingBlocker[] {
  const handler = findHandler(original, name);
  return key.flatMap((segment) => {
    const [send] = leavesOf(segment).flatMap((leaf) =>
      handler === undefined || leaf.kind !== "payload" || leaf.path.length < 2
        ? []
        : (findSealAround(protocol, handler, leaf.path) ?? []),
    );
    return send === undefined ? [] : [{ kind: "fragments", handler: name, key: segment, send } as const];
  });
}

/** Tests whether a handler that needs no key is free of one. Orders of messages and of forwards are argued by keys. */
function mayRotate(step: PartitioningStep, name: string, key: readonly RouteTerm[]): boolean {
  const isRequested = key.length > 0 && requestedFor(step, name) !== undefined;
  return !isRequested && !isFifo(findHandler(step.role, name)) && step.forwarding?.includes(name) !== true;
}

/** Combines the policies of the segments of a tuple into the key positions of each field. */
export function positionsOf(coordinates: readonly (readonly KeyPolicy[])[]): KeyPositions {
  const fields = new Set(coordinates.flat().flatMap(({ positions }) => Object.keys(positions)));
  return Object.fromEntries(
    [...fields].map((field) => [
      field,
      coordinates.flatMap((groups) => groups.flatMap(({ positions }) => lookUp(positions, field) ?? [])),
    ]),
  );
}

function recoveryBlockers(role: Role, name: string, policies: ChosenKeys["policies"]): readonly RecoveryBlocker[] {
  const handler = findHandler(role, name);
  if (handler === undefined) return [];
  const blocker = findRecoveryBlocker(role, handler, positionsOf(policies));
  if (blocker !== undefined) return [blocker];
  // Each partition iterates over its own entries, but every partition has the initial ones.
  const initial = accessesBy(role, name).find(({ cell }) => !startsEmpty(role, cell.field));
  if (initial !== undefined) {
    const { field } = initial.cell;
    const reason = { kind: "initial-entries", field, isKnown: hasInitialEntries(role, field) } as const;
    return [{ kind: "recovery", handler: name, span: initial.span, reason }];
  }
  const areTogether = (a: string, b: string): boolean => haveSameOwners(policies, a, b);
  const access = findCombinedAccess(role, handler, () => true, areTogether)?.access;
  return access
    ? [{ kind: "recovery", handler: name, span: access.span, reason: { kind: "other-entry", access } }]
    : [];
}

/** Tests whether the entries of two fields under the same key share a partition. */
export function haveSameOwners(policies: ChosenKeys["policies"], a: string, b: string): boolean {
  // For each segment of the routing key, at most one group of handlers owns the field.
  return policies.every((groups) => {
    const [ofA, ofB] = [a, b].map((field) => {
      const policy = groups.find(({ positions }) => lookUp(positions, field) !== undefined);
      return policy && (lookUp(policy.through, field) ?? IDENTITY);
    });
    return ofA === undefined || ofB === undefined ? ofA === ofB : isSameOwnership(ofA, ofB);
  });
}

interface Solved {
  /** One per segment of the routing key. */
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

/** Keeps the policies by which every forward can be routed. If there is none, all remain, and yield the blockers. */
function withinScope(step: PartitioningStep, policies: readonly KeyPolicy[]): readonly KeyPolicy[] {
  const routes = ({ keys }: KeyPolicy, forward: Forward): boolean => {
    const key = lookUp(keys, forward.name);
    return key === undefined || findOutOfScope(step, forward, [key]).length === 0;
  };
  const routable = policies.filter((policy) => step.fragments.every((forward) => routes(policy, forward)));
  return routable.length === 0 ? policies : routable;
}

/** Chooses the policy with the most key values. If every policy has few, combines them all into a tuple. */
function chooseForGroup(step: PartitioningStep, group: KeyGroup): Solved {
  const ordered = group.handlers.some((name) => isFifo(findHandler(step.role, name)));
  const legal = ordered ? group.policies.filter(({ keys }) => bySender(step, keys)) : group.policies;
  const best = withinScope(step, legal).toSorted((a, b) => narrownessOf(step, a) - narrownessOf(step, b));
  const [first] = best;
  if (first === undefined) return { policies: [], blockers: mainBlocker(step, group) };
  const hasKey = ({ keys }: KeyPolicy, name: string, key: KeyTerm): boolean => {
    const own = lookUp(keys, name);
    return own !== undefined && sameTerm(key, own);
  };
  const routesAlike = (a: KeyPolicy, b: KeyPolicy): boolean =>
    Object.entries(a.keys).every(([name, key]) => hasKey(b, name, key));

  return { policies: narrownessOf(step, first) < NARROW ? [first] : distinct(best, routesAlike), blockers: [] };
}

/**
 * Explains why no key is legal: by an access that rules out every key, or else by what rules out the key that most
 * accesses use.
 */
function mainBlocker({ role }: PartitioningStep, { refused }: KeyGroup): readonly KeyBlocker[] {
  const weight = ({ handler, key, blocker }: RefusedKey): number => {
    const cells = accessesBy(role, handler).map(({ cell }) => cell);
    const uses = cells.filter(({ keys }) => keys.some((used) => sameTerm(used, key))).length;
    if (blocker.kind !== "keyless" && blocker.kind !== "whole") return uses;
    // An entry under a column lacks a routing key only because of the key that was tried for another handler.
    const { field, keys } = blocker.access.cell;
    return keys.length > 0 && shapeOf(role, field)?.kind !== "opaque" ? -1 : Number.MAX_SAFE_INTEGER;
  };
  return refused
    .toSorted((a, b) => weight(b) - weight(a))
    .slice(0, 1)
    .map(({ blocker }) => blocker);
}

/** The narrowness at which a key has so few values that a second segment is worthwhile. */
const NARROW = 3;

function narrownessOf(step: PartitioningStep, { keys }: KeyPolicy): number {
  const each = Object.entries(keys).map(([name, key]) => {
    const handler = findHandler(step.role, name);
    return handler === undefined ? 0 : narrownessInUse(handler, key);
  });
  return Math.max(0, ...each);
}

function bySender(step: PartitioningStep, keys: KeyPolicy["keys"]): boolean {
  return Object.entries(keys).every(([name, key]) => !isFifo(findHandler(step.role, name)) || key.kind === "sender");
}

interface FreeKey {
  readonly key: readonly RouteTerm[];
  readonly blockers: readonly RoutingBlocker[];
}

function keyOfStateless(step: PartitioningStep, handler: Handler | undefined): FreeKey {
  if (handler === undefined) return { key: [], blockers: [] };
  const requested = requestedFor(step, handler.name);
  return requested === undefined ? { key: anyKey(handler), blockers: [] } : freeKey(handler, requested);
}

function keyOfForward(step: PartitioningStep, forward: Forward): FreeKey {
  const handler = findHandler(step.original, forward.handler);
  if (handler === undefined) return { key: [], blockers: [] };
  const requested = requestedFor(step, forward.name);
  if (requested === undefined) {
    // Cuts take the partitions in turn, which no column can beat.
    if (forward.handOff !== undefined) return { key: [], blockers: [] };
    const key = anyKey(handler, (column) => keyReachesForward(handler, forward, column));
    const isDoubtful = key.some((column) => column.kind === "payload" && isCompared(handler, column));
    return { key: (isDoubtful ? counterOf(handler, forward) : undefined) ?? key, blockers: [] };
  }
  const free = freeKey(withForwardedColumns(handler, forward), requested);
  return { ...free, blockers: [...free.blockers, ...findOutOfScope(step, forward, free.key)] };
}

/** Returns a forwarded number that the handler takes from state which it advances, as in `const n = this.log.push(entry)`. */
function counterOf(handler: Handler, forward: Forward): readonly RouteTerm[] | undefined {
  const advanced = effectsIn(handler).flatMap((effect) => (effect.kind === "write" ? effect.cell.field : []));
  const isAdvanced = ({ field, keys }: Cell): boolean => keys.length === 0 && advanced.includes(field);
  const counter = forwardedColumns(handler, forward).find(
    ({ column, term }) => column.type === "number" && !column.optional && cellsRead(term).some(isAdvanced),
  );
  return counter && [{ kind: "payload", path: counter.column.path }];
}

/** Returns a blocker for each segment of a key that the moved statement cannot see. */
function findOutOfScope(
  { original }: PartitioningStep,
  forward: Forward,
  key: readonly KeyTerm[],
): readonly RoutingBlocker[] {
  const handler = findHandler(original, forward.handler);
  return key.flatMap((segment) =>
    handler === undefined || !isRouteTerm(segment) || keyReachesForward(handler, forward, segment)
      ? []
      : [{ kind: "out-of-scope", forward, key: segment } as const],
  );
}

/**
 * Checks the requested key of a stateless handler. A message that lacks a column gets no key, because no state needs
 * it.
 */
function freeKey(handler: Handler, requested: readonly RouteTerm[]): FreeKey {
  const reasons = requested.map((key) => ({ key, reason: findRoutingProblem(handler, key) }));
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

/** Returns the routing key that the plan requests for a handler, if any. */
export function requestedFor({ by, role }: PartitioningStep, name: string): readonly RouteTerm[] | undefined {
  if (by === undefined) return undefined;
  if (by.kind !== "everywhere") return lookUp(by.keys, name);
  // TypeScript checks such a key for the intersection of the payloads, which may be narrower than one of them.
  return by.key.map((segment) => (hasOneTypeInAll(role, segment) ? segment : inAnyHandler(segment)));
}

function hasOneTypeInAll({ handlers }: Role, key: RouteTerm): boolean {
  return leavesOf(key).every((leaf) => {
    const columns = leaf.kind === "payload" ? handlers.flatMap((handler) => findColumn(handler, leaf.path) ?? []) : [];
    // The text of a type does not distinguish sets of literals.
    return columns.length <= 1 || columns.every(({ type, listed }) => listed !== true && type === columns[0]?.type);
  });
}
