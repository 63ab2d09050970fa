/**
 * Finds what the proofs of a rewrite assume about messages, so that the runtime enforces no more than that.
 *
 * This file refuses no plan. Under `{ main: { by: "id", into: 2 } }`, the proof for this handler uses only its key, so
 * it relies on no comparison:
 *
 *     @Ask() put(m: { id: number }) { this.slots.add(m.id); }
 *
 * With this handler, the proof takes the order of the sorted list to be total, which NaN would break. The role is then
 * listed in `onSortsOf`:
 *
 *     @Ask() list() { return [...this.slots].sort((a, b) => a - b); }
 */
import {
  runEverywhere,
  withoutFronts,
  type ComparedColumn,
  type Component,
  type Reliance,
  type Rewrite,
  type SealedColumn,
} from "../model/component.ts";
import { functional } from "./decoupling/functional.ts";
import { handOff } from "./decoupling/handOff.ts";
import { mutuallyIndependent } from "./decoupling/mutuallyIndependent.ts";
import { borrowing } from "./partitioning/borrowing.ts";
import { coHashing } from "./partitioning/coHashing.ts";
import { dependencies } from "./partitioning/dependencies.ts";
import { partialPartitioning } from "./partitioning/partialPartitioning.ts";
import { summedCounters } from "./partitioning/summedCounters.ts";
import { compositionRules } from "./rules.ts";

/** These rules argue from accesses and keys alone. NaN is a key like any other, for a `Map` and for routing. */
const IGNORE_VALUES: ReadonlySet<string> = new Set(
  [
    mutuallyIndependent,
    functional,
    handOff,
    coHashing,
    dependencies,
    partialPartitioning,
    summedCounters,
    ...compositionRules,
  ].map(({ name }) => name),
);

/** Returns undefined if no role is rewritten. A front relies on nothing. */
export function relianceOf(rewrite: Rewrite): Reliance | undefined {
  const { roles } = withoutFronts(rewrite);
  const all = roles.flatMap(({ components }) => components);
  if (all.length === roles.length && all.every(({ partitioning }) => partitioning === undefined)) return undefined;
  const relying = all.filter(({ proofs }) => proofs.some(({ rule }) => !IGNORE_VALUES.has(rule)));
  const comparing = relying.filter(({ proofs }) => proofs.some(({ rule }) => mayCompareAnything(rule)));
  const seals = all.flatMap(sealsOf);
  const sorting = seals.filter(({ message, columns }) => message !== "reply" || columns.some(comparesNumbers));
  // The proof of a sealed message covers its receiver, which may take a maximum.
  const receivers = seals.flatMap(({ message }) => (message === "reply" ? [] : message.slice(0, message.indexOf("."))));
  return {
    onColumns: relying.length > 0 || seals.length > 0,
    onComparisonsOf: [...comparing.map(({ role }) => role), ...receivers],
    onSortsOf: [...relying.map(({ role }) => role), ...sorting.map(({ sender }) => sender)],
    onGrowthBy: all.flatMap(comparedByLevels),
  };
}

function comparedByLevels({ partitioning, isUnordered }: Component): readonly ComparedColumn[] {
  if (isUnordered === true) return [];
  const borrowers = Object.values(partitioning?.replication?.borrowing?.handlers ?? {});
  return borrowers.flatMap(({ prediction }) => (prediction?.kind === "level" ? prediction.compared : []));
}

/** A loan runs the handler as it is written, so only the order in which it finds the entries needs a proof. */
function mayCompareAnything(rule: string): boolean {
  return !IGNORE_VALUES.has(rule) && rule !== borrowing.name;
}

function comparesNumbers(column: SealedColumn): boolean {
  return column.comparesNumbers === true;
}

interface SealedSend {
  readonly sender: string;
  /** `Role.handler`, or `reply`. */
  readonly message: string;
  readonly columns: readonly SealedColumn[];
}

function sealsOf({ role, partitioning }: Component): readonly SealedSend[] {
  return Object.values(runEverywhere(partitioning))
    .flatMap(({ sends }) => Object.entries(sends))
    .flatMap(([message, send]) => (send.kind === "sealed" ? [{ sender: role, message, columns: send.columns }] : []));
}
