/**
 * Partial partitioning replicates some state on every partition and partitions the rest. (Chu et al., section 4.3,
 * appendix B.3.)
 *
 * Precondition. The fields are divided into replicated fields R and partitioned fields K. A handler that writes R, or
 * uses a whole field of K, is *replicated*: every partition runs it. All other handlers are *keyed*.
 * - Every replicated handler is exact, apart from the constructs that `sequentially` admits (model/exact.ts). A keyed
 *   handler may be a summary, such as a handler with continuations, but no handler writes through an alias to a field
 *   that a replicated handler uses, unless that handler only reads or removes entries of K.
 * - The only input of a replicated handler is the time of day.
 * - A replicated handler has no journal append, no one-shot timer without a key, and no forward. It
 *   throws on all partitions at the same statement, or on none, so each runs the same prefix of it.
 * - Its writes to R depend only on R, the message and configuration.
 * - It accesses K only in loops over whole fields, where each iteration accesses its own entry and nothing that other
 *   iterations change. It may also clear a field of K, move it to another, or list it in a message (sealing.ts).
 * - Each of its other sends is either independent of K, so that one partition sends it, or inside such a loop, so that
 *   each partition sends its own.
 * - Fields that are iterated or listed are partitioned by their first key and start empty. Those that one key, effect
 *   or reply of a replicated handler combines have the same φ (dependencies.ts), so that their entries under one key
 *   are on one partition. The sizes of fields add up wherever their entries are.
 * - Keyed handlers satisfy co-hashing or dependencies when R is treated as configuration. They do not write R.
 * - Periodic timers that write R or use K are replicated. Other periodic timers and start handlers run on the first
 *   partition, with its replica of R. A start handler cannot be replicated: it must precede all messages, but a
 *   partition could handle one before it learns of the round.
 * - An interval that the constructor starts is a periodic timer, if no handler touches it
 *   (core/interpreter/initialTimers.ts). Other timers of the constructor fire on the first partition, and cannot be
 *   replicated.
 * - A recovery handler may read R, and access K as under co-hashing. Otherwise all recovery handlers are replicated.
 * - A recovery or periodic handler may be *a handler of each key* instead of being exact; see below.
 * - If any state is durable, replicated handlers use only durable state. The only recovery handler, and a handler whose
 *   round stores nothing, may also use volatile fields of K.
 *
 * Mechanism. A coordinator receives and numbers the messages of replicated handlers, collects a vote from every
 * partition, and then commits them in order. The vote is a barrier: a partition that has voted holds all other input
 * until it has applied the commit. The coordinator reads the clock when it decides, and every partition uses that
 * reading.
 *
 * For a replicated activation a, τ(a) is the instant at which the first partition applied it. For a keyed one, it is
 * the instant at which its only fragment ran. Partition p is *frozen* for a from its vote for a until it applies a. All
 * votes precede the first commit, so at τ(a) every partition is frozen for a. Until it applies a, it handles only
 * replicated activations with smaller numbers. Some partition applied each of those before τ(a), because commits are
 * sent in order.
 * - Conflict order. All partitions apply replicated activations in numerical order, which is also the order of their τ.
 *   Two keyed activations access a common cell of K on one partition only, in sequence, and neither writes R. For a
 *   replicated a and a keyed b on partition p, their fragments on p run in sequence. If b ran first, it ran before p
 *   voted, and so before τ(a); otherwise it ran after τ(a). Every replica of R therefore shows exactly the writes of
 *   activations with smaller τ. The replicas are equal whenever they are read, because the same handlers write them in
 *   the same order from the same values. Loop iterations on different partitions access different cells, so the effects
 *   of a on K are those of a single loop in some order, which no iteration observes.
 * - Causal order. A send of a leaves a partition after that partition applied a, and so after τ(a); a sealed message is
 *   complete later still. A keyed activation that consumes it runs afterwards, and waits if its partition has not yet
 *   applied a. A replicated activation that consumes it receives a larger number. Timers that a arms fire later, on the
 *   partition that armed them.
 * - External order. An output of a is received after τ(a), and any message that an external node sends afterwards is
 *   handled later still.
 * - Channel order. No replicated handler is `@Fifo`, and no handler sends to a `@Fifo` handler. Keyed handlers are as
 *   in co-hashing. A frozen partition preserves the order of ordered forwards to keyed fragments.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Summaries. The argument uses two facts about a keyed handler: it writes no cell of R, and it accesses K under its
 * key. A summary lists every access, and without a write through an alias each write changes only the cell that it
 * names. A continuation is a keyed activation of its own (coHashing.ts). A frozen partition holds timers and replies
 * like messages, so a continuation too runs before the vote or after the commit, and reads the replica as of its τ. An
 * exact handler neither creates nor resumes a continuation. Only a replicated write could give two keys one mutable
 * object, so without one, a write through an alias changes only the entries of its own key, and their partition has the
 * values that the original has.
 *
 * A handler of each key (analysis/replication/perEntry.ts) acts only inside loops over K. Nothing enters an iteration
 * but its own entries, R, configuration, the clock and its own draws. It writes only its own entries, and it neither
 * ends nor suspends the loop. Iterations under different keys therefore commute, and so do the reactions that they
 * queue, so the fragments together are the original's activation, and τ and the four arguments are those of any round.
 * An iteration is like a keyed activation in all else: it gives no object to a second key, its partition performs all
 * of its sends, and its continuations are keyed activations under the key of its entry.
 *
 * Recovery. Idempotent writes would not be enough for independent partitions. After `if (open) { open = false; retry()
 * }` and a second crash, a partition that lost the write would retry, although the original would not. A replicated
 * recovery handler is therefore the first new round of its incarnation. It needs no votes, because the partitions are
 * frozen from their start until they have applied it. If its decision is lost, no partition has run anything, and the
 * original has lost its record too. Otherwise each partition applies it exactly once, if need be as a repeat.
 *
 * Requests. A reply is one more send of a, after all of its effects: the first partition sends it if it is independent
 * of K, and otherwise it is sealed (sealing.ts). All partitions throw alike, before any read of K, so the first one's
 * rejection is the original's. The coordinator does not log the reply address, so a repeated round does not answer,
 * which is an omission. An `async` handler that waits for no promise ends within its activation. It sets no timer, so
 * it does not matter where its synchronous start ends.
 *
 * The clock. P reads the clock once in a, and the model allows any value. Every fragment of a sees the same one, also
 * when the round is repeated after a crash, so it acts as a column of the message.
 *
 * Quiescence. A partition is frozen only while it awaits a commit. The coordinator and the partitions crash together,
 * so that commit arrives.
 *
 * Crashes. The coordinator and the partitions are the ends of stateful channels, so a crash of any of them is a crash
 * of the node. If no state is durable, nothing survives, as in P. If any state is durable, the coordinator makes an
 * input durable before the first commit leaves, so no effect of a is visible until a is certain to be applied
 * everywhere. A partition makes the round's number durable together with its writes, so replay is idempotent. A
 * restarted node first replays the missing rounds in order. All replicas are then equal, and a has been applied either
 * entirely or, if it never became durable, not at all. Its sends may be lost, which is an omission.
 *
 * A round that stores nothing need not be repeated. A partition that has not applied it was frozen until the crash, so
 * nothing has seen that its volatile writes are missing there, and its sends are omitted.
 *
 * A repeated round must act as it did, or would have, before the crash. A partition therefore votes only once its
 * earlier writes are stable, so that the round finds the same entries, and a round reads no volatile state that a
 * message can have changed. The partition discards the timers, the continuations and the volatile writes of a repeat,
 * which the original has lost in the crash. A repeat may draw anew, because nothing has revealed the lost draw. No
 * code may tell an object from its restored copy (`core/interpreter/recovery.ts`), because only some partitions restore
 * what the round has stored.
 */
import { inferKeys, type KeyAnalysis } from "../../analysis/keys/inferKeys.ts";
import { keyScopeOf, type KeyScope } from "../../analysis/dependencies/keyScope.ts";
import { names } from "../../analysis/quote.ts";
import { inferFootprint, stateFields } from "../../analysis/footprints/inferFootprints.ts";
import { divisionsOf, isKeyless, type StatePlacement } from "../../analysis/replication/divideState.ts";
import { checkReplicated, type ReplicationCheck } from "../../analysis/replication/replicatedHandler.ts";
import {
  clearedFields,
  findStartingEntries,
  findDivisionBlockers,
  findSweepingTimer,
  isNeverRepeated,
  type DivisionBlocker,
} from "../../analysis/replication/divisionBlockers.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Partitioning, Proof, ReplicatedHandler, ReplicatedSend } from "../../model/component.ts";
import { distinctBy } from "../../model/lists.ts";
import { shapeOf, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { memoise, type Term } from "../../model/term.ts";
import { refuseDivision, refuseReplication, refuseSealing } from "./refusals/replicationRefusals.ts";
import { orderedSends } from "../decoupling/refusals/separatedFifo.ts";
import { checkSealing, type SealBlocker } from "./sealing.ts";
import { haveSameOwners } from "./chooseKeys.ts";
import { partitionByKeys } from "./partitionByKeys.ts";
import type { PartitioningRule, PartitioningStep } from "../rule.ts";
import { isAllEntries } from "../../analysis/replication/entryLists.ts";
import { isWallClock } from "../../analysis/replication/partitionedState.ts";

export const partialPartitioning: PartitioningRule = {
  name: "partial partitioning",
  concerns: ({ role, handlers }) => divisionsOf(role, handlers).length > 0,
  decide: (step) => {
    let closest: readonly Diagnostic[] | undefined;
    for (const { refusals, isNearMiss, proof, outcome } of attempts(step)) {
      if (refusals.length === 0) return { kind: "proved", proof, outcome };
      closest ??= isNearMiss ? refusals : undefined;
    }
    closest ??= refuseKeyed(step) ?? refuseUnreplicable(step);
    return closest === undefined
      ? { kind: "refused", refusals: [] }
      : { kind: "refused", refusals: closest, nearMiss: true };
  },
};

/**
 * Returns the outcome of the first near miss, as if it had been accepted. The first partition performs any send that
 * cannot be split. Only tests of the verifier use this. Returns undefined if there is no near miss.
 */
export function forceReplication(step: PartitioningStep): Partitioning | undefined {
  for (const { isNearMiss, outcome } of attempts(step)) if (isNearMiss) return outcome;
  return undefined;
}

/**
 * Returns the refusals of the keyed handlers alone. The other rules would blame a handler that can run on every
 * partition.
 */
function refuseKeyed(step: PartitioningStep): readonly Diagnostic[] | undefined {
  // The other rules report state that cannot be replicated. The refusal of the keyed handlers covers their own `@Fifo`
  // order. A listing whose sort has ties is explained once the keys agree; the other rules would only ask for a sorted
  // list.
  const canReplicate = ({ checks, division }: Prepared): boolean =>
    !checks
      .flatMap(({ blockers }) => blockers.map(({ reason }) => reason))
      .some((one) =>
        one.kind === "keyed"
          ? one.write !== undefined
          : division.replicas.size > 0 && one.kind !== "fifo" && one.kind !== "reply-order",
      );
  const prepared = preparedDivisions(step)
    .map((prepare) => prepare())
    .find((one) => one !== undefined && canReplicate(one));
  if (prepared === undefined) return undefined;
  const rest = partitionByKeys(
    { ...step, ...prepared.keyed },
    partialPartitioning.name,
    prepared.scope,
    prepared.analysis,
  );
  return rest.kind === "refused" ? rest.refusals : undefined;
}

/** Returns the refusals of the handlers that cannot run on every partition, if others can. */
function refuseUnreplicable(step: PartitioningStep): readonly Diagnostic[] | undefined {
  const [division] = divisionsOf(step.role, step.handlers);
  if (division === undefined) return undefined;
  const blocked = division.replicated.filter((handler) => checkReplicated(handler, division.state).blockers.length > 0);
  if (blocked.length === 0 || blocked.length === division.replicated.length) return undefined;
  const written = blocked
    .flatMap((handler) => inferFootprint(step.role, handler).accesses)
    .flatMap(({ cell, write }) => (write === undefined ? [] : [cell.field]));
  const replicas = new Set([...division.replicas].filter((field) => !written.includes(field)));
  const rest = withoutReplicas(step, { ...division, replicas }, [...division.others, ...blocked]);
  const decided = partitionByKeys(rest, partialPartitioning.name, keyScopeOf(step));
  return decided.kind === "refused" ? decided.refusals : undefined;
}

export interface Attempt {
  readonly refusals: readonly Diagnostic[];
  /** True if the author probably intended partial partitioning, so that its refusals are the most useful ones. */
  readonly isNearMiss: boolean;
  readonly proof: Proof;
  readonly outcome: Partitioning;
}

/** Tries each division, starting with the fewest replicated fields. */
function* attempts(step: PartitioningStep): Generator<Attempt> {
  for (const prepare of preparedDivisions(step)) {
    const prepared = prepare();
    const attempt = prepared && tryDivision(step, prepared);
    if (attempt !== undefined) yield attempt;
  }
}

/** The facts about a division that do not depend on the requested key. */
interface Prepared {
  readonly division: StatePlacement;
  readonly checks: readonly (ReplicationCheck & { readonly handler: Handler })[];
  readonly everywhere: Prepared["checks"];
  readonly keyed: Pick<PartitioningStep, "role" | "handlers">;
  readonly scope: KeyScope;
  readonly analysis: KeyAnalysis;
}

type Preparations = readonly (() => Prepared | undefined)[];

const preparations = memoise((_: Protocol) => memoise((__: Role) => new Map<string, Preparations>()));

/** Prepares each division at most once for a component, because a search tries many keys with the same code. */
function preparedDivisions(step: PartitioningStep): Preparations {
  const known = preparations(step.protocol)(step.role);
  const isAnyOrder = step.order !== undefined;
  const id = JSON.stringify([isAnyOrder, step.handlers, step.fragments.map(({ name, handler }) => [name, handler])]);
  const prepared = memoise((division: StatePlacement) =>
    prepareDivision(step, { ...division, state: { ...division.state, isAnyOrder } }),
  );
  const found = known.get(id) ?? divisionsOf(step.role, step.handlers).map((division) => () => prepared(division));
  known.set(id, found);
  return found;
}

function prepareDivision(step: PartitioningStep, division: StatePlacement): Prepared | undefined {
  const checks = division.replicated.map((handler) => ({ handler, ...checkReplicated(handler, division.state) }));
  const everywhere = checks.filter((one) => !isKeyed(one));
  const conflicting = checks.filter(isKeyed);
  // Check a keyed handler that writes a replica as if it did not, to learn whether that write is the only problem.
  const keyed = [...division.others, ...conflicting.map(({ handler }) => handler)];
  if (everywhere.length === 0 || !hasKeyedState(division, keyed)) return undefined;
  // Such a division is refused with any key, and its refusals are never shown.
  if (checks.some(({ blockers }) => blockers.length > 0) && !looksIntended(division, checks)) return undefined;
  const { role, handlers } = withoutReplicas(step, division, keyed);
  const scope = keyScopeOf(step);
  return { division, checks, everywhere, keyed: { role, handlers }, scope, analysis: inferKeys(role, handlers, scope) };
}

/** Decides a division that another rule has chosen. `keyed` has the code that the partitions run under a key. */
export function partitionAround(
  step: PartitioningStep,
  division: StatePlacement,
  keyed: Prepared["keyed"],
): Attempt | undefined {
  const checks = division.replicated.map((handler) => ({ handler, ...checkReplicated(handler, division.state) }));
  const scope = keyScopeOf(step);
  const analysis = inferKeys(keyed.role, keyed.handlers, scope);
  return tryDivision(step, { division, checks, everywhere: checks, keyed, scope, analysis });
}

/** Returns undefined if the remaining state cannot be partitioned by keys either. */
function tryDivision(step: PartitioningStep, prepared: Prepared): Attempt | undefined {
  const { division, checks, everywhere, keyed, scope, analysis } = prepared;
  const rest = partitionByKeys({ ...step, ...keyed }, partialPartitioning.name, scope, analysis);
  if (rest.kind === "refused") return undefined;
  const ofLoops = positionsOfLoopState(prepared, rest.outcome);
  const positions = { ...ofLoops, ...rest.outcome.positions };
  const areTogether = (a: string, b: string): boolean =>
    Object.hasOwn(ofLoops, a) || Object.hasOwn(ofLoops, b) || haveSameOwners(rest.policies, a, b);
  const sealed = everywhere.flatMap((one) => one.sealed);
  const seals = sealed.flatMap((send) => checkSealing(step.protocol, send));
  const placed = findPlacementBlockers(step, division);
  // A start handler or the callback of a timer can never run on every partition, so nothing else about it matters.
  const timers = placed.filter(({ kind }) => kind === "timer");
  const starts = [...timers, ...placed.filter(({ kind }) => kind === "start")];
  const starting = findStartingEntries(division);
  // The accesses of an opaque handler are only assumed, so they justify no further refusal. The handler has a blocker
  // of its own.
  const isOpaque = everywhere.some(({ handler }) => inferFootprint(step.role, handler).opaque.length > 0);
  const divided: readonly DivisionBlocker[] =
    starts.length > 0 || isOpaque
      ? starts
      : [...findDivisionBlockers(division, positions, areTogether), ...starting.blockers, ...placed];
  // Inexact code is reported once, and only if nothing more definite is wrong.
  const blockers = checks.flatMap((one) =>
    timers.length > 0 || one.handler.trigger.kind === "start" ? [] : one.blockers,
  );
  const definite = blockers.filter(({ reason }) => reason.kind !== "opaque");
  const refusals = [
    ...(definite.length > 0 ? definite : blockers.slice(0, 1)).map((blocker) =>
      refuseReplication(step, division, blocker),
    ),
    ...divided.map((blocker) => refuseDivision(step, division, blocker)),
    // Initial entries also hide the types of the columns by which a list is sorted.
    ...distinctSeals(divided.some(({ kind }) => kind === "initial-entries") ? [] : seals).map((blocker) =>
      refuseSealing(step, blocker),
    ),
  ];
  const handlers = Object.fromEntries(everywhere.map((check) => [check.handler.name, describeRound(division, check)]));
  const anyOrder = everywhere.flatMap((check) => concatenatedReads(division, check));
  return {
    refusals,
    isNearMiss: looksIntended(division, checks),
    proof: prove(step, division, rest.proof, everywhere),
    outcome: {
      ...rest.outcome,
      positions,
      replication: {
        coordinator: "coordinator",
        fields: [...division.replicas],
        handlers,
        ...(anyOrder.length > 0 && { anyOrder }),
        ...(starting.injected.length > 0 && { startsEmpty: starting.injected }),
      },
    },
  };
}

/**
 * Partitions the fields that no keyed handler uses, such as a set of running retries. An iteration uses them under the
 * key of its entry, which is the routing key unless a function maps it to one.
 */
function positionsOfLoopState(
  { division: { state, others }, everywhere }: Prepared,
  { positions, owners, unknownOwners }: Partitioning,
): Partitioning["positions"] {
  if ((owners ?? unknownOwners) !== undefined || Object.values(positions).some(({ length }) => length > 1)) return {};
  const fieldsOf = (handler: Handler): readonly string[] => stateFields(inferFootprint(state.role, handler));
  const taken = others.flatMap(fieldsOf);
  const used = everywhere.filter(({ isPerEntry }) => isPerEntry).flatMap(({ handler }) => fieldsOf(handler));
  const isKeyedField = (field: string): boolean => ["map", "set"].includes(shapeOf(state.role, field)?.kind ?? "");
  const own = used.filter((field) => state.fields.has(field) && !taken.includes(field) && isKeyedField(field));
  return Object.fromEntries(own.map((field) => [field, [0]]));
}

function describeRound(
  division: StatePlacement,
  { handler, sends, isPerEntry }: Prepared["checks"][number],
): ReplicatedHandler {
  const clears = clearedFields(division, handler);
  // An iteration may resume the continuation of another handler, which then reads the clock within the round.
  const readsClock = isPerEntry ?? handler.body?.inputs?.some(isWallClock) === true;
  return {
    sends,
    ...(readsClock && { readsClock }),
    ...(isPerEntry && { isPerEntry }),
    ...(clears.length > 0 && { clears }),
    ...(isNeverRepeated(division, handler) && { repeats: false }),
  };
}

/** Lists the scans of a handler that sends entries in the order of their partitions. */
function concatenatedReads({ state }: StatePlacement, { handler, sends }: Prepared["checks"][number]): readonly Span[] {
  const columns = Object.values(sends).flatMap((send) => (send.kind === "sealed" ? send.columns : []));
  if (!columns.some(({ isConcatenated }) => isConcatenated)) return [];
  return inferFootprint(state.role, handler)
    .accesses.filter(({ cell }) => isAllEntries({ kind: "read", cell }, state))
    .map(({ span }) => span);
}

function isKeyed({ blockers }: ReplicationCheck): boolean {
  return blockers.some(({ reason }) => reason.kind === "keyed");
}

function looksIntended({ replicas, state }: StatePlacement, checks: Prepared["checks"]): boolean {
  // The search may replicate any collection. If one of its writers cannot run everywhere, the fault lies with the code
  // that ignores its keys.
  const isCollection = (field: string): boolean => replicas.has(field) && !isKeyless(state.role, field);
  const writesCollection = ({ body }: Handler): boolean =>
    body?.effects.some((effect) => effect.kind === "write" && isCollection(effect.cell.field)) === true;
  const isRequest = ({ trigger }: Handler): boolean => trigger.kind === "message" && trigger.replies === true;
  if (checks.some((one) => writesCollection(one.handler) && (isKeyed(one) || isRequest(one.handler)))) return false;
  const everywhere = checks.filter((one) => !isKeyed(one));
  const isListedKey = (key: Term | undefined): boolean => key?.kind === "element" && isAllEntries(key.of, state);
  // No division allows a timer without a key, and the other rules explain that better.
  if (everywhere.some(({ blockers }) => blockers.some(({ reason }) => reason.kind === "timer"))) return false;
  if (replicas.size === 0 && checks.every(({ blockers }) => blockers.length === 0)) return true;
  return everywhere.some(
    ({ handler, sealed, blockers, isPerEntry }) =>
      isPerEntry === true ||
      sealed.length > 0 ||
      // A loop that updates its current entry is legal, so a single blocker lies inside it.
      (blockers.length === 1 &&
        handler.body?.effects.some(
          (one) => one.kind === "write" && state.fields.has(one.cell.field) && isListedKey(one.cell.keys[0]),
        ) === true) ||
      (handler.trigger.kind === "every" &&
        blockers.some(({ reason }) => ["input", "throws", "opaque"].includes(reason.kind))) ||
      (handler.trigger.kind === "message" &&
        (replicas.size > 0 || isRequest(handler) || blockers.some(({ reason }) => reason.kind === "opaque"))),
  );
}

/** Replicas are constant between two replicated activations, so keyed handlers can treat them as configuration. */
export function withoutReplicas(
  step: PartitioningStep,
  { replicas }: StatePlacement,
  handlers: readonly Handler[],
): PartitioningStep {
  const selected = new Set(handlers.map(({ name }) => name));
  const fields = step.role.fields.map((field) =>
    replicas.has(field.name) ? { ...field, is: { kind: "configuration" } as const } : field,
  );
  return {
    ...step,
    role: { ...step.role, fields },
    handlers: step.handlers.filter((name) => selected.has(name)),
  };
}

/** Tests whether any keyed message uses partitioned state. If none does, partitioning gains nothing. */
function hasKeyedState({ state }: StatePlacement, handlers: readonly Handler[]): boolean {
  return handlers.some(
    (handler) =>
      handler.trigger.kind === "message" &&
      inferFootprint(state.role, handler).accesses.some(({ cell }) => state.fields.has(cell.field)),
  );
}

/**
 * Finds replicated handlers that are split across components, have an unsuitable trigger, or send to `@Fifo` handlers.
 */
function findPlacementBlockers(
  step: PartitioningStep,
  { replicated, state }: StatePlacement,
): readonly DivisionBlocker[] {
  return replicated.flatMap((handler): readonly DivisionBlocker[] => {
    const { name } = handler;
    const isFragment = step.fragments.some((fragment) => fragment.name === name);
    const forwards = step.forwarding?.includes(name) === true;
    const timer = findSweepingTimer(handler, state);
    const ordered = orderedSends(step.protocol, step.role, name);
    return [
      ...(isFragment || forwards ? [{ kind: "forwards", handler, span: handler.nameSpan } as const] : []),
      ...(handler.trigger.kind === "after" ? [{ kind: "one-shot", handler, span: handler.nameSpan } as const] : []),
      ...(handler.trigger.kind === "start" ? [{ kind: "start", handler, span: handler.nameSpan } as const] : []),
      ...(timer === undefined ? [] : [{ kind: "timer", handler, span: timer } as const]),
      ...ordered.map(({ span }) => ({ kind: "ordered-send", handler, span }) as const),
    ];
  });
}

function distinctSeals(blockers: readonly SealBlocker[]): readonly SealBlocker[] {
  const placeOf = ({ seen, send }: SealBlocker): string => JSON.stringify(seen?.span ?? send.effect.span);
  return distinctBy(blockers, placeOf);
}

function prove(
  step: PartitioningStep,
  { replicas, others }: StatePlacement,
  keyed: Proof,
  everywhere: readonly (ReplicationCheck & { readonly handler: Handler })[],
): Proof {
  const fields = [...replicas];
  const together = everywhere.map(({ handler }) => handler.name);
  const readers = others.filter((handler) =>
    inferFootprint(step.role, handler).accesses.some(({ cell }) => replicas.has(cell.field)),
  );
  return {
    rule: partialPartitioning.name,
    statement:
      fields.length === 0
        ? `${names(together)} ${together.length === 1 ? "runs" : "run"} on all partitions of \`${step.component}\`. Every other message accesses only state that belongs to its routing key.`
        : `Every partition of \`${step.component}\` has a replica of ${names(fields)}. All other state is partitioned by the routing key.`,
    facts: [
      ...everywhere.map(({ handler }) => replicationFact(step, handler, replicas)),
      ...everywhere.flatMap(({ handler, sends }) =>
        Object.entries(sends).map(([message, send]) => sendFact(handler, message, send)),
      ),
      ...everywhere
        .filter(({ isPerEntry }) => isPerEntry)
        .map(
          ({ handler }) =>
            `Each iteration of \`${handler.name}\` uses only its own entry, so its timers, requests and continuations belong to that key.`,
        ),
      ...keyed.facts,
      ...(readers.length === 0 || fields.length === 0
        ? []
        : [
            `${names(readers.map(({ name }) => name))} only ${readers.length === 1 ? "reads" : "read"} the local replica of ${names(fields)}.`,
          ]),
    ],
  };
}

function replicationFact({ role }: PartitioningStep, handler: Handler, replicas: ReadonlySet<string>): string {
  const writes = inferFootprint(role, handler).accesses.filter(
    ({ cell, write }) => write !== undefined && replicas.has(cell.field),
  );
  if (handler.trigger.kind === "recover")
    return `A coordinator logs each run of \`${handler.name}\`, so that every partition applies it once, even across a second crash.`;
  const changed = [...new Set(writes.map(({ cell }) => cell.field))];
  const why = changed.length === 0 ? "uses a whole collection" : `writes ${names(changed)}`;
  return `\`${handler.name}\` ${why}, so a coordinator pauses all partitions and runs it on each, in one global order.`;
}

function sendFact({ name }: Handler, message: string, send: ReplicatedSend): string {
  switch (send.kind) {
    case "once":
      return `In \`${name}\`, \`${message}\` depends on no partitioned state, so only the first partition sends it.`;
    case "each":
      return `In \`${name}\`, \`${message}\` is sent once per entry, so each partition sends it for its own entries.`;
    case "sealed": {
      if (message === "reply")
        return `\`${name}\` returns sorted lists or counts of entries. Each partition answers for its own entries, and the caller's runtime merges the answers.`;
      const columns = names(send.columns.map(({ path }) => path.join(".")));
      return `In \`${name}\`, \`${message}\` lists all entries in ${columns}. Each partition sends its own entries, and the receiver merges them into one message.`;
    }
  }
}
