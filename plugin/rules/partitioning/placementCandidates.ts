/**
 * Lists the placements that partial partitioning tries, with the facts about each that do not depend on the routing
 * key. It reports no refusal; checkPlacement.ts checks each candidate.
 *
 * Under `{ main: { by: "id", into: 2 } }`, one candidate replicates `epoch`, runs `begin` everywhere, and routes `put`:
 *
 *     @Ask() begin() { this.epoch += 1; }
 *     @Ask() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 *
 * That placement is no candidate if no keyed message uses partitioned state, because partitioning would gain nothing:
 *
 *     @Ask() put(m: { id: string }) { return this.epoch; }
 */
import { inferKeys, type KeyAnalysis } from "../../analysis/keys/inferKeys.ts";
import { keyScopeOf, type KeyScope } from "../../analysis/dependencies/keyScope.ts";
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { placementsOf, type StatePlacement } from "../../analysis/replication/placeState.ts";
import { checkReplicated, type ReplicationCheck } from "../../analysis/replication/replicatedHandler.ts";
import { cached } from "../../model/lookUp.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import type { PartitioningStep } from "../rule.ts";

/** A handler, with what would happen if every partition ran it. */
export interface CheckedHandler extends ReplicationCheck {
  readonly handler: Handler;
}

/** A placement of the state, with the facts about it that do not depend on the requested key. */
export interface PlacementCandidate {
  readonly placement: StatePlacement;
  /** The handlers that write a replica or use a whole collection. */
  readonly checks: readonly CheckedHandler[];
  /** Those of them that no access ties to one partition. */
  readonly everywhere: readonly CheckedHandler[];
  /** The code that the partitions run under a key. */
  readonly keyed: Pick<PartitioningStep, "role" | "handlers">;
  readonly scope: KeyScope;
  /** Finds the legal keys of that code. This is expensive, and most candidates never need it. */
  readonly keyAnalysis: () => KeyAnalysis;
}

type LazyCandidates = readonly (() => PlacementCandidate | undefined)[];

const caches = memoise((_: Protocol) => memoise((__: Role) => new Map<string, LazyCandidates>()));

/** Yields the candidates, starting with the fewest replicated fields. */
export function* candidatesOf(step: PartitioningStep): Generator<PlacementCandidate> {
  for (const prepare of lazyCandidatesOf(step)) {
    const candidate = prepare();
    if (candidate !== undefined) yield candidate;
  }
}

/** Prepares each candidate at most once for a component, because a search tries many keys with the same code. */
function lazyCandidatesOf(step: PartitioningStep): LazyCandidates {
  const known = caches(step.protocol)(step.role);
  const isAnyOrder = step.order !== undefined;
  const id = JSON.stringify([isAnyOrder, step.handlers, step.fragments.map(({ name, handler }) => [name, handler])]);
  const prepared = memoise((placement: StatePlacement) =>
    prepareCandidate(step, { ...placement, state: { ...placement.state, isAnyOrder } }),
  );
  return cached(known, id, () => placementsOf(step.role, step.handlers).map((placement) => () => prepared(placement)));
}

function prepareCandidate(step: PartitioningStep, placement: StatePlacement): PlacementCandidate | undefined {
  const checks = checkHandlers(placement);
  const everywhere = checks.filter((check) => !isTiedToKey(check));
  // Check a keyed handler that writes a replica as if it did not, to learn whether that write is the only problem.
  const keyed = [...placement.others, ...checks.filter(isTiedToKey).map(({ handler }) => handler)];
  if (everywhere.length === 0 || !hasKeyedState(placement, keyed)) return undefined;
  const { role, handlers } = withoutReplicas(step, placement, keyed);
  const scope = keyScopeOf(step);
  let analysis: KeyAnalysis | undefined;
  const keyAnalysis = (): KeyAnalysis => (analysis ??= inferKeys(role, handlers, scope));
  return { placement, checks, everywhere, keyed: { role, handlers }, scope, keyAnalysis };
}

export function checkHandlers({ replicated, state }: StatePlacement): readonly CheckedHandler[] {
  return replicated.map((handler) => ({ handler, ...checkReplicated(handler, state) }));
}

/** Tests whether a handler must run on every partition and cannot, so that no routing key makes the candidate legal. */
export function hasBlockedHandler({ checks }: PlacementCandidate): boolean {
  return checks.some(({ blockers }) => blockers.length > 0);
}

/** Tests whether a handler uses the entry of one key, which lives on one partition. */
export function isTiedToKey({ blockers }: ReplicationCheck): boolean {
  return blockers.some(({ reason }) => reason.kind === "keyed");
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
