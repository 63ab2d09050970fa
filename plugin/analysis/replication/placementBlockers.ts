/**
 * Decides whether a choice of replicated and partitioned fields works as a whole: whether its fields survive a crash
 * alike, start empty where they must, and are partitioned alike. replicatedHandler.ts checks individual handlers.
 *
 * Accepted if both fields are durable, or neither is:
 *
 *     @On() raise(m: { epoch: number }) { this.epoch = m.epoch; }
 *     @On() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 *
 * The same handlers are refused if only `rows` is durable. After a crash, the coordinator replays `raise` on the
 * partitions that have not logged it, so only those would have the new `epoch`.
 */
import { ALL_INITIAL_TIMERS } from "../../../decorators/conventions.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Partitioning } from "../../model/component.ts";
import {
  findStateField,
  findTimer,
  hasInitialEntries,
  shapeOf,
  startsEmpty,
  type Field,
  type Handler,
} from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import { findCombinedAccess } from "../footprints/combinedAccesses.ts";
import { inferEffectFootprint, inferFootprint, stateFields, type StateAccess } from "../footprints/inferFootprints.ts";
import type { Effect } from "../../model/effect.ts";
import type { StatePlacement } from "./placeState.ts";
import { isAllEntries } from "./entryLists.ts";
import { isDivided } from "./partitionedState.ts";
import { isKeyed } from "./replicatedHandler.ts";
import { isDurable } from "../footprints/unstableReads.ts";
import { loopsOverEntries } from "./perEntry.ts";

export type PlacementBlocker =
  | { readonly kind: "mixed-durability"; readonly durable: string; readonly volatile: string; readonly span: Span }
  /** A round that a crash interrupts would run before the restart on some partitions, and after it on others. */
  | { readonly kind: "observed-restart"; readonly why: string; readonly span: Span }
  /** Every partition uses a whole field, but the field is not partitioned by its first key alone. */
  | { readonly kind: "deeper-key"; readonly access: StateAccess; readonly span: Span }
  /** One handler uses two fields under the same key, but they have different ownerships. */
  | { readonly kind: "two-ways"; readonly access: StateAccess; readonly other: string; readonly span: Span }
  | { readonly kind: "initial-entries"; readonly field: string; readonly isKnown: boolean; readonly span: Span }
  /** A recovery handler writes a replica, or has an effect that belongs to no entry. */
  | { readonly kind: "recovery"; readonly handler: Handler; readonly span: Span }
  | {
      readonly kind: "forwards" | "one-shot" | "start" | "timer" | "ordered-send";
      readonly handler: Handler;
      readonly span: Span;
    };

/**
 * Returns at most one blocker.
 *
 * @param positions The key positions of the fields that are not replicated.
 * @param areTogether Tests whether the entries of two such fields under the same key share a partition.
 */
export function findPlacementBlockers(
  placement: StatePlacement,
  positions: Partitioning["positions"],
  areTogether: (a: string, b: string) => boolean,
): readonly PlacementBlocker[] {
  const keys = deeperKeys(placement, positions, areTogether);
  return [...mixedDurability(placement), ...keys, ...recovering(placement)].slice(0, 1);
}

/**
 * Finds a timer that fires on one partition, although its callback needs all of them. A start handler has a blocker of
 * its own.
 */
export function findSweepingTimer(handler: Handler, state: StatePlacement["state"]): Span | undefined {
  const { accesses, opaque } = inferFootprint(state.role, handler);
  if (opaque.length > 0 || handler.trigger.kind === "start") return undefined;
  if (handler.name === ALL_INITIAL_TIMERS) return handler.nameSpan;
  if (loopsOverEntries(handler, state)) return undefined;
  const spansKeys = ({ cell }: StateAccess): boolean =>
    state.fields.has(cell.field) && shapeOf(state.role, cell.field)?.kind !== "opaque" && !isKeyed(cell, state);
  const sweeps = accesses.filter((access) => access.write !== undefined && spansKeys(access));
  return handler.body?.timedWrites?.find(({ write }) => sweeps.some(({ span }) => contains(write, span)))?.timer;
}

function mixedDurability(placement: StatePlacement): readonly PlacementBlocker[] {
  const { replicas, replicated, state } = placement;
  const { fields, observesRestart } = state.role;
  const durable = fields.find(({ name, durable: is }) => is && (replicas.has(name) || isDivided(state, name)));
  if (durable === undefined) return [];
  const used = replicated.flatMap((handler) => {
    if (isNeverRepeated(placement, handler)) return [];
    const cleared = clearedFields(placement, handler);
    return volatileFields(placement, handler).filter(({ name }) => !cleared.includes(name));
  });
  // A round may use volatile entries and shares, unless it also uses a volatile replica.
  const volatile = used.find(({ name }) => replicas.has(name)) ?? used[0];
  if (volatile !== undefined)
    return [{ kind: "mixed-durability", durable: durable.name, volatile: volatile.name, span: volatile.nameSpan }];
  return observesRestart === undefined || observesRestart.isSuspected === true
    ? []
    : [{ kind: "observed-restart", why: observesRestart.why, span: observesRestart.span }];
}

function volatileFields({ state: { role } }: StatePlacement, handler: Handler): readonly Field[] {
  const used = stateFields(inferFootprint(role, handler));
  return role.fields.filter(({ name, durable }) => !durable && used.includes(name) && !findTimer(role, name));
}

/**
 * Tests for a round that uses volatile entries beside durable state, and stores nothing, so that a crash may simply end
 * it. Those entries must be plain data: through a promise or a function, the round could run code that does store.
 */
export function isNeverRepeated(placement: StatePlacement, handler: Handler): boolean {
  const { state } = placement;
  const { role, fields, shares } = state;
  const { body, trigger } = handler;
  const volatile = volatileFields(placement, handler);
  const all = [...fields, ...placement.replicas, ...(shares?.keys() ?? [])];
  const hasLog = all.some((name) => findStateField(role, name)?.durable === true);
  if (body === undefined || trigger.kind === "recover") return false;
  const mixesDurability = hasLog && volatile.length > 0;
  if (!mixesDurability) return false;
  const stores = body.entryLoops?.storesAtOnce ?? body.effects.some((effect) => isDurable(role, effect));
  const isPlainData = ({ copying }: Field): boolean => copying !== undefined && copying.blocker === undefined;
  return !stores && volatile.every((field) => isDivided(state, field.name) && isPlainData(field));
}

/**
 * Lists the volatile collections that the only recovery handler uses. It finds them empty, also when its round is
 * repeated, provided that each repeat empties them again.
 */
export function clearedFields(placement: StatePlacement, handler: Handler): readonly string[] {
  const { role, fields } = placement.state;
  const [only, other] = placement.replicated.filter(({ trigger }) => trigger.kind === "recover");
  if (handler !== only || other !== undefined) return [];
  return volatileFields(placement, handler)
    .map(({ name }) => name)
    .filter((name) => fields.has(name) && startsEmpty(role, name) && shapeOf(role, name)?.kind !== "array");
}

function deeperKeys(
  placement: StatePlacement,
  positions: Partitioning["positions"],
  areTogether: (a: string, b: string) => boolean,
): readonly PlacementBlocker[] {
  const { state, replicated, others } = placement;
  const concerned = [...replicated, ...others.filter(({ trigger }) => trigger.kind === "recover")];
  return concerned.flatMap((handler): readonly PlacementBlocker[] => {
    const accesses = inferFootprint(state.role, handler).accesses.filter(({ cell }) => state.fields.has(cell.field));
    const deep = accesses.find(
      ({ cell }) => lookUp(positions, cell.field)?.every((position) => position === 0) !== true,
    );
    if (deep !== undefined) return [{ kind: "deeper-key", access: deep, span: deep.span }];
    const combined = findCombinedAccess(state.role, handler, (field) => state.fields.has(field), areTogether);
    return combined === undefined ? [] : [{ kind: "two-ways", ...combined, span: combined.access.span }];
  });
}

function recovering({ replicas, state, others }: StatePlacement): readonly PlacementBlocker[] {
  const writesReplica = (effect: Effect): boolean => {
    const field = inferEffectFootprint(effect).writes?.field;
    return field !== undefined && replicas.has(field);
  };
  const isInLoopOverEntries = ({ guard }: Effect): boolean =>
    guard.some(({ term, negated }) => !negated && isAllEntries(term, state));
  return others
    .filter(({ trigger }) => trigger.kind === "recover")
    .flatMap((handler) =>
      (handler.body?.effects ?? [])
        .filter((effect) => writesReplica(effect) || !isInLoopOverEntries(effect))
        .map((effect): PlacementBlocker => ({ kind: "recovery", handler, span: effect.span })),
    );
}

/**
 * Finds iterated fields that may have initial entries, which every partition would have. Clearing them on every
 * partition does no harm. Only the runtime can tell whether an injected collection is empty.
 */
export function findStartingEntries({ state, replicated, others }: StatePlacement): {
  readonly blockers: readonly PlacementBlocker[];
  readonly injected: readonly string[];
} {
  const concerned = [...replicated, ...others.filter(({ trigger }) => trigger.kind === "recover")];
  const fieldsSeenBy = (handler: Handler): readonly string[] => {
    const clearsEverywhere = ({ cell, write }: StateAccess): boolean =>
      write === "clear" && cell.keys.length === 0 && replicated.includes(handler);
    const { accesses } = inferFootprint(state.role, handler);
    return accesses.filter((access) => !clearsEverywhere(access)).map(({ cell }) => cell.field);
  };
  const used = new Set(concerned.flatMap(fieldsSeenBy).filter((field) => state.fields.has(field)));
  const unknown = [...used].filter((field) => !startsEmpty(state.role, field));
  const injected = unknown.filter((field) => findStateField(state.role, field)?.mayStartEmpty === true);
  const blockers = unknown
    .filter((field) => !injected.includes(field))
    .map((field): PlacementBlocker => ({
      kind: "initial-entries",
      field,
      isKnown: hasInitialEntries(state.role, field),
      span: (findStateField(state.role, field) ?? state.role).nameSpan,
    }));
  return { blockers, injected };
}
