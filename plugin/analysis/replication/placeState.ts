/**
 * Proposes *placements* for a component that no key can partition as a whole. A placement says which fields every
 * partition replicates, and therefore which handlers run on all partitions. Other files check each proposal.
 *
 * The first proposal here replicates `epoch`, partitions `rows`, and runs `raise` everywhere:
 *
 *     @On() raise(m: { epoch: number }) { this.epoch = m.epoch; }
 *     @On() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 *
 * No proposal partitions `epoch`, which has no keys. This handler would therefore have to run everywhere, and is
 * refused later for its keyed write:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.epoch); }
 */
import { shapeOf, type Handler, type Role } from "../../model/protocol.ts";
import { findHandler, findStateField, findTimer } from "../../model/protocol.ts";
import { accessesBy, usedFields } from "../footprints/inferFootprints.ts";
import { isKeyed } from "./replicatedHandler.ts";
import { isWhole, type PartitionedState } from "./partitionedState.ts";
import { needsRound } from "./recoveryBlockers.ts";

export interface StatePlacement {
  /** The fields that every partition replicates. */
  readonly replicas: ReadonlySet<string>;
  readonly state: PartitionedState;
  /** The handlers that every partition runs, because they write a replica or use a whole partitioned collection. */
  readonly replicated: readonly Handler[];
  readonly others: readonly Handler[];
}

/** Bounds the search. Replication suits rarely written state, and few protocols have more such containers than this. */
const MAX_REPLICATED_CONTAINERS = 3;

/**
 * Returns the candidate placements, those with the fewest replicated fields first. State without keys cannot be
 * partitioned, so every placement replicates it if messages access it.
 */
export function placementsOf(role: Role, handlers: readonly string[]): readonly StatePlacement[] {
  const selected = handlers.flatMap((name) => findHandler(role, name) ?? []);
  const all = new Set(usedFields(role, selected));
  const messages = selected.filter(({ trigger }) => trigger.kind === "message");
  const byMessages = new Set(usedFields(role, messages));
  const keyless = [...all].filter((field) => findTimer(role, field) === undefined && isKeyless(role, field));
  const base = keyless.filter((field) => byMessages.has(field));
  const more = [...all].filter((field) => findTimer(role, field) === undefined && !base.includes(field));
  const sets = subsets(more, MAX_REPLICATED_CONTAINERS).map((extra) => new Set([...base, ...extra]));
  return sets.flatMap((replicas) => placementWith(role, selected, byMessages, all, replicas) ?? []);
}

export function isKeyless(role: Role, field: string): boolean {
  const shape = shapeOf(role, field);
  return shape?.kind === "scalar" || shape?.kind === "record";
}

function placementWith(
  role: Role,
  handlers: readonly Handler[],
  byMessages: ReadonlySet<string>,
  all: ReadonlySet<string>,
  replicas: ReadonlySet<string>,
): StatePlacement | undefined {
  const state: PartitionedState = { role, fields: new Set([...all].filter((field) => !replicas.has(field))) };
  // Only a coordinator with a log knows of a restart. Recovery handlers run in order, so all are rounds if one is.
  const recoversInRounds =
    [...all].some((field) => findStateField(role, field)?.durable === true) &&
    handlers.some((handler) => handler.trigger.kind === "recover" && needsRound(role, handler));
  const runsEverywhere = ({ name, trigger }: Handler): boolean => {
    if (trigger.kind === "recover") return recoversInRounds;
    const accesses = accessesBy(role, name);
    if (accesses.some(({ cell, write }) => write !== undefined && replicas.has(cell.field))) return true;
    if (trigger.kind === "after") return false;
    const cells = accesses
      .map(({ cell }) => cell)
      // State that only timers access remains with them on the first partition.
      .filter(({ field }) => state.fields.has(field) && (trigger.kind === "message" || byMessages.has(field)));
    // A key that comes from one entry, as from an index, is a matter for the analysis of keys.
    const followsOneEntry = !cells.some(isWhole) && cells.some((cell) => isKeyed(cell, state));
    return !followsOneEntry && cells.some((cell) => !isKeyed(cell, state));
  };
  const replicated = handlers.filter(runsEverywhere);
  if (replicated.length === 0) return undefined;
  return { replicas, state, replicated, others: handlers.filter((handler) => !replicated.includes(handler)) };
}

/** Returns all subsets up to a maximum size, smallest first. */
function subsets(items: readonly string[], most: number): readonly (readonly string[])[] {
  let sets: readonly (readonly string[])[] = [[]];
  const found: (readonly string[])[] = [[]];
  for (let size = 1; size <= Math.min(most, items.length); size += 1) {
    sets = sets.flatMap((set) => {
      const next = set.length === 0 ? 0 : items.indexOf(set.at(-1) ?? "") + 1;
      return items.slice(next).map((item) => [...set, item]);
    });
    found.push(...sets);
  }
  return found;
}
