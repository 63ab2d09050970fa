/**
 * Decides whether every partition can run a handler on its own entries. The handler must update all replicas
 * identically and each entry independently, and each of its sends must be classifiable as a `ReplicatedSend`.
 *
 * Accepted, because each partition stores the same `epoch`, and tests each of its entries on its own:
 *
 *     @On() raise(m: { epoch: number }) {
 *       this.epoch = m.epoch;
 *       for (const [id, n] of this.rows) if (n < m.epoch) this.rows.delete(id);
 *     }
 *
 * Refused, because the partitions have different numbers of entries, so their replicas of `epoch` would differ:
 *
 *     @On() raise() { this.epoch = this.rows.size; }
 */
import type { Reason } from "../../model/reason.ts";
import { sequentially, type Exact, type Inexact } from "../../model/exact.ts";
import type { ReplicatedSend } from "../../model/component.ts";
import type { Effect, HandlerBody, SendEffect, ThrowSite, WriteEffect } from "../../model/effect.ts";
import { findStateField, isFifo, memberOfField, type Handler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { isWallClock, type Cell, type Term, literal, sameTerm, termsWithin } from "../../model/term.ts";
import { inferEffectFootprint, inferFootprint, termsOf, type StateAccess } from "../footprints/inferFootprints.ts";
import { originOf } from "../footprints/origins.ts";
import { entryLoop, isOwnKey } from "./entryLists.ts";
import { checkReply, type ReplyProblem } from "./replies.ts";
import { findSeals, withCurrentOrder, type Seal } from "./seals.ts";
import {
  dependsOnPartitioned,
  isDivided,
  isEmpty,
  isSumOfShares,
  isWhole,
  type PartitionedState,
} from "./partitionedState.ts";
import { causesOfThrow, needsOnlyOwnEntry } from "./throwSites.ts";
import { findEntryBlockers, loopsOverEntries, type EntryBlocker } from "./perEntry.ts";

export interface ReplicationBlocker {
  readonly handler: string;
  readonly span: Span;
  readonly reason: ReplicationProblem;
}

export type ReplicationProblem =
  | ReplyProblem
  /** An `async` handler uses a timer. A repeated round can drop only the timers from before the first `await`. */
  | { readonly kind: "async" }
  /** The handler accesses a single entry by key, although `write` requires it to run on all partitions. */
  | { readonly kind: "keyed"; readonly access: StateAccess; readonly write: StateAccess | undefined }
  /** A write to a replica depends on partitioned state. */
  | { readonly kind: "replica-from-entries" }
  /** A write to an entry is not independent of the other entries. */
  | { readonly kind: "other-entry"; readonly effect: Effect }
  /**
   * An effect in a loop over the entries uses a value that the analysis describes only by all that it may depend on.
   */
  | { readonly kind: "unclear-entry"; readonly effect: Effect; readonly value: Span }
  /** A column of the payload aggregates entries other than by union. */
  | { readonly kind: "not-a-union" }
  /** The guard or the destination of a send depends on partitioned state. */
  | { readonly kind: "sent-by-entries" }
  | { readonly kind: "throws"; readonly site: ThrowSite }
  | { readonly kind: "journal" | "timer" }
  /** Two sends of the same message need different treatments. */
  | { readonly kind: "two-ways"; readonly effect: SendEffect }
  | { readonly kind: "opaque"; readonly why: Reason }
  | { readonly kind: "input" }
  /** The iterations of a recovery or periodic handler are no handlers of their keys. */
  | { readonly kind: "per-entry"; readonly problem: EntryBlocker["problem"] }
  | { readonly kind: "fifo" };

export interface SealedSend {
  readonly handler: string;
  readonly effect: SendEffect;
  readonly seals: readonly Seal[];
}

export interface ReplicationCheck {
  readonly sends: { readonly [message: string]: ReplicatedSend };
  readonly sealed: readonly SealedSend[];
  readonly blockers: readonly ReplicationBlocker[];
  /** The handler is a handler of each key; see perEntry.ts. */
  readonly isPerEntry?: true;
}

/** @param state The partitioned state. All other state that the handler accesses is replicated. */
export function checkReplicated(handler: Handler, state: PartitionedState): ReplicationCheck {
  const check = checkExact(handler, state);
  const isKnown = inferFootprint(state.role, handler).opaque.length === 0;
  if (check.blockers.length === 0 || !isKnown || !loopsOverEntries(handler, state)) return check;
  if (keyedAccess(handler, state) !== undefined) return check;
  const blocked = (span: Span, reason: ReplicationProblem): ReplicationCheck => ({
    ...blockedBy(handler.name, span, reason),
    isPerEntry: true,
  });
  const [blocker] = findEntryBlockers(handler, state);
  if (blocker !== undefined) {
    const isExplained = handler.trigger.kind === "every" && handler.body?.continues === undefined;
    return isExplained ? check : blocked(blocker.span, { kind: "per-entry", problem: blocker.problem });
  }
  const effect = handler.body?.effects.find(({ kind }) => kind === "append");
  return effect === undefined
    ? { sends: {}, sealed: [], blockers: [], isPerEntry: true }
    : blocked(effect.span, { kind: "journal" });
}

function blockedBy(handler: string, span: Span, reason: ReplicationProblem): ReplicationCheck {
  return { sends: {}, sealed: [], blockers: [{ handler, span, reason }] };
}

function checkExact(handler: Handler, state: PartitionedState): ReplicationCheck {
  const check = checkCode(handler, state);
  const ordered: ReplicationBlocker = { handler: handler.name, span: handler.nameSpan, reason: { kind: "fifo" } };
  return isFifo(handler) ? { ...check, blockers: [ordered, ...check.blockers] } : check;
}

function checkCode(handler: Handler, state: PartitionedState): ReplicationCheck {
  const refuse = ({ handler: name, why, span }: Inexact) => blockedBy(name, span, { kind: "opaque", why });
  const blockers = inferFootprint(state.role, handler).opaque.flatMap(
    (construct) => refuse({ ...construct, handler: handler.name }).blockers,
  );
  if (blockers.length > 0) return { sends: {}, sealed: [], blockers };
  const keyed = keyedAccess(handler, state);
  if (keyed !== undefined) return blockedBy(handler.name, (keyed.write ?? keyed.access).span, keyed);
  // No throw site may depend on the entries, so all partitions stop at the same statement, outside the loops over them.
  const exact = sequentially(handler);
  if ("why" in exact) return refuse(exact);
  const hidden = findHiddenWrite(handler, state);
  return hidden === undefined ? checkEffects(exact, state) : refuse(hidden);
}

/**
 * Finds code that may change a field of a replicated handler without naming it. Through such an alias, a keyed handler
 * could change one partition's replica, or an object that the replicated handler has stored under several keys. Reading
 * or removing partitioned entries allows neither, so every object in them belongs to one key, however it is aliased.
 */
function findHiddenWrite(replicated: Handler, { role, fields }: PartitionedState): Inexact | undefined {
  const isHarmless = ({ cell, write }: StateAccess): boolean => {
    if (!fields.has(cell.field)) return false;
    if (write === "delete") return cell.keys.length === 1;
    if (write === "clear") return isWhole(cell);
    return write === undefined;
  };
  const { accesses } = inferFootprint(role, replicated);
  const members = new Set(
    accesses.filter((access) => !isHarmless(access)).map(({ cell }) => memberOfField(cell.field)),
  );
  return role.handlers.flatMap(({ name, body }): readonly Inexact[] => [
    ...(body?.opaque ?? []).map((construct) => ({ ...construct, handler: name })),
    ...(body?.untracked ?? [])
      .filter(({ member }) => members.has(member))
      .map(({ member, span }) => ({
        why: `a write to an object that \`${member}\` may hold too`,
        span,
        handler: name,
      })),
  ])[0];
}

function checkEffects(handler: Exact<Handler>, state: PartitionedState): ReplicationCheck {
  const { name, body } = handler;
  const found = (span: Span, reason: ReplicationProblem): ReplicationBlocker => ({ handler: name, span, reason });
  const blockers: ReplicationBlocker[] = [];
  if (body === undefined) return { sends: {}, sealed: [], blockers };
  const input = body.inputs?.find((site) => !isWallClock(site));
  if (input !== undefined) return { sends: {}, sealed: [], blockers: [found(input.span, { kind: "input" })] };
  const sent: { readonly effect: SendEffect; readonly as: ReplicatedSend }[] = [];
  const sealed: SealedSend[] = [];
  for (const effect of body.effects) {
    if (effect.kind === "send") {
      const result = checkSend(body, effect, state);
      if ("reason" in result) {
        const isValue = result.reason.kind === "not-a-union";
        const origin = isValue ? originOf(body, effect.id, (term) => isAggregate(term, state)) : undefined;
        blockers.push(found(origin ?? effect.span, result.reason));
      } else {
        sent.push({ effect, as: result.as });
        if (result.seals.length > 0) sealed.push({ handler: handler.name, effect, seals: result.seals });
      }
    } else {
      const reason = checkChange(effect, state);
      if (reason !== undefined) blockers.push(found(effect.span, reason));
    }
  }
  const { isAsync = false, reply } = body.sequence ?? {};
  const sites = possibleThrows(body, state);
  const throws = sites.filter(({ isOverflow }) => isOverflow !== true);
  blockers.push(
    ...sentTwoWays(sent).map((reason) => found(reason.effect.span, reason)),
    ...throws
      .filter((site) => mayThrowOnSomePartitions(site, state))
      .map((site) => found(site.span, { kind: "throws", site })),
  );
  const sends = sent
    .filter(({ as }) => as.kind !== "once")
    .flatMap(({ effect, as }) => messagesOf(effect).map((message) => [message, as] as const));
  const answer = reply && checkReply(body, throws.length === 0 ? { ...reply, rejectionReads: [] } : reply, state);
  if (answer !== undefined && "reason" in answer) blockers.push(found(answer.span, answer.reason));
  else if (answer?.kind === "sealed") sends.push(["reply", answer]);
  const timer = body.effects.find(({ kind }) => kind === "timer");
  if (isAsync && timer !== undefined) blockers.push(found(timer.span, { kind: "async" }));
  // Partitions may overflow their stacks at different lengths. Any other blocker says more, such as the aggregate in
  // `Math.max(...this.rows.keys())`.
  const overflow = sites.find(({ isOverflow }) => isOverflow);
  if (overflow !== undefined && blockers.length === 0)
    blockers.push(found(overflow.span, { kind: "throws", site: overflow }));
  // The checks of a request overlap, so that one cause may fail several.
  return { sends: Object.fromEntries(sends), sealed, blockers: body.sequence ? blockers.slice(0, 1) : blockers };
}

function possibleThrows(body: HandlerBody, state: PartitionedState): readonly ThrowSite[] {
  const { certain = [] } = body.sequence ?? {};
  const isReachable = ({ guard = [] }: ThrowSite): boolean =>
    !guard.some(({ term, negated }) => negated && certain.includes(term));
  return body.throws.filter((site) => isReachable(site) && !needsOnlyOwnEntry(body, site, state));
}

function mayThrowOnSomePartitions(site: ThrowSite, state: PartitionedState): boolean {
  const causes = causesOfThrow(site);
  return causes === undefined || causes.some((term) => dependsOnPartitioned(term, state));
}

/** Returns `Role.message` for each possible role of the receiver. */
function messagesOf({ roles, message }: SendEffect): readonly string[] {
  return roles.map((role) => `${role}.${message}`);
}

function keyedAccess(
  handler: Handler,
  state: PartitionedState,
): Extract<ReplicationProblem, { readonly kind: "keyed" }> | undefined {
  const { accesses } = inferFootprint(state.role, handler);
  const access = accesses.find(({ cell }) => isKeyed(cell, state));
  const write = accesses.find(({ cell, write: by }) => by !== undefined && !state.fields.has(cell.field));
  return access === undefined ? undefined : { kind: "keyed", access, write };
}

/** Tests whether a cell is a single partitioned entry whose key does not come from partitioned state. */
export function isKeyed({ field, keys }: Cell, state: PartitionedState): boolean {
  const [key] = keys;
  return (
    state.fields.has(field) && key !== undefined && !dependsOnPartitioned(key, state, (input) => input !== undefined)
  );
}

function checkChange(effect: Exclude<Effect, SendEffect>, state: PartitionedState): ReplicationProblem | undefined {
  switch (effect.kind) {
    case "append":
      return { kind: "journal" };
    case "timer": {
      const loop = loopAround(effect, state);
      const isOwn = loop !== undefined && effect.key !== undefined && isOwnKey(effect.key, loop, state);
      return isOwn ? undefined : { kind: "timer" };
    }
    case "write":
      return checkWrite(effect, state);
  }
}

function checkWrite(effect: WriteEffect, state: PartitionedState): ReplicationProblem | undefined {
  const { field, keys } = effect.cell;
  if (state.shares?.has(field) === true) {
    // Each partition performs the write, which only for `this.hits = 0` gives the sum its value.
    const isReset = effect.operation === "set" && effect.value !== undefined && sameTerm(effect.value, literal(0));
    const isUniform = isReset && isSumOfShares(state, effect.cell) && !touches(effect, state);
    return isUniform ? undefined : { kind: "replica-from-entries" };
  }
  if (!state.fields.has(field)) {
    return touches(effect, state) ? { kind: "replica-from-entries" } : undefined;
  }
  if (isWhole(effect.cell)) {
    if (isMove(effect, state)) return undefined;
    const empties = effect.value === undefined || isEmpty(effect.value);
    return empties && !touches(effect, state) ? undefined : { kind: "other-entry", effect };
  }
  const loop = loopAround(effect, state);
  if (loop === undefined) return findUnclearValue(effect, state) ?? { kind: "other-entry", effect };
  const [key] = keys;
  return key !== undefined && isOwnKey(key, loop, state) ? undefined : { kind: "other-entry", effect };
}

/** Finds an over-approximated value that alone keeps an effect from belonging to the current entry of a loop. */
function findUnclearValue(effect: Effect, state: PartitionedState): ReplicationProblem | undefined {
  const loops = effect.guard.filter(({ ofLoop }) => ofLoop === true);
  // An early exit makes an iteration depend on the earlier entries. Its condition has the span of its loop.
  const overEntries = loops.filter((loop) => entryLoop([loop], [], state) !== undefined);
  const mayStop = effect.guard.some(
    (condition) => condition.negated && overEntries.some(({ span }) => span === condition.span),
  );
  if (mayStop || entryLoop(loops, [], state) === undefined) return undefined;
  const value = termsOf(effect)
    .flatMap((term) => termsWithin(term))
    .filter((term) => term.kind === "opaque")
    .find((term) => entryLoop(loops, [term], state) === undefined);
  return value && { kind: "unclear-entry", effect, value: value.span };
}

/** Recognises `this.old = this.young`, if that leaves no alias. Each partition then moves its own entries. */
function isMove({ value, guard }: WriteEffect, state: PartitionedState): boolean {
  if (value?.kind !== "read" || !isWhole(value.cell) || value.cell.aspect !== "value") return false;
  const { field } = value.cell;
  return (
    state.fields.has(field) &&
    findStateField(state.role, field)?.copying?.hasAliases === false &&
    !guard.some(({ term }) => dependsOnPartitioned(term, state))
  );
}

function checkSend(
  body: HandlerBody,
  effect: SendEffect,
  state: PartitionedState,
): { readonly reason: ReplicationProblem } | { readonly as: ReplicatedSend; readonly seals: readonly Seal[] } {
  if (!touches(effect, state)) return { as: { kind: "once" }, seals: [] };
  if (loopAround(effect, state) !== undefined) return { as: { kind: "each" }, seals: [] };
  const around = [
    ...effect.guard.map(({ term }) => term),
    ...(effect.destination.kind === "one" ? [effect.destination.id] : []),
  ];
  if (around.some((term) => dependsOnPartitioned(term, state))) return { reason: { kind: "sent-by-entries" } };
  if (effect.payload === undefined) return { reason: { kind: "not-a-union" } };
  const found = findSeals(effect.payload, state);
  const seals = found.seals.map((seal) => withCurrentOrder(body, effect, seal));
  const [bad] = found.others;
  if (bad !== undefined || seals.length === 0) {
    return { reason: { kind: "not-a-union" } };
  }
  return { as: { kind: "sealed", columns: seals.map(({ column }) => column) }, seals };
}

function isAggregate(term: Term, state: PartitionedState): boolean {
  return findSeals(term, state, ["value"]).others.length > 0;
}

/** Tests whether an effect depends on partitioned state in any way. */
function touches(effect: Effect, state: PartitionedState): boolean {
  const { reads } = inferEffectFootprint(effect);
  return (
    reads.some(({ cell }) => isDivided(state, cell.field)) ||
    termsOf(effect).some((term) => dependsOnPartitioned(term, state))
  );
}

/** Returns the source of the loop over entries whose current entry is all that an effect depends on. */
function loopAround(effect: Effect, state: PartitionedState): Term | undefined {
  return entryLoop(effect.guard, termsOf({ ...effect, guard: [] }), state);
}

function sentTwoWays(
  sent: readonly { readonly effect: SendEffect; readonly as: ReplicatedSend }[],
): readonly Extract<ReplicationProblem, { readonly kind: "two-ways" }>[] {
  const first = new Map<string, (typeof sent)[number]>();
  return sent.flatMap((send) =>
    messagesOf(send.effect).flatMap((message) => {
      const other = first.get(message);
      if (other === undefined) first.set(message, send);
      const isSame = other === undefined || JSON.stringify(other.as) === JSON.stringify(send.as);
      return isSame ? [] : [{ kind: "two-ways", effect: send.effect } as const];
    }),
  );
}
