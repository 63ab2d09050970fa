/** Finds what the proofs of a rewrite assume about messages, so that the runtime enforces no more than that. */
import type { Component, Reliance, Rewrite } from "../model/component.ts";
import { functional } from "./decoupling/functional.ts";
import { mutuallyIndependent } from "./decoupling/mutuallyIndependent.ts";
import { coHashing } from "./partitioning/coHashing.ts";
import { dependencies } from "./partitioning/dependencies.ts";
import { partialPartitioning } from "./partitioning/partialPartitioning.ts";
import { compositionRules } from "./rules.ts";

/** These rules argue from accesses and keys alone. NaN is a key like any other, for a `Map` and for routing. */
const IGNORE_VALUES: ReadonlySet<string> = new Set(
  [mutuallyIndependent, functional, coHashing, dependencies, partialPartitioning, ...compositionRules].map(
    ({ name }) => name,
  ),
);

/** Returns undefined if no role is rewritten. */
export function relianceOf({ roles }: Rewrite): Reliance | undefined {
  const all = roles.flatMap(({ components }) => components);
  if (all.length === roles.length && all.every(({ partitioning }) => partitioning === undefined)) return undefined;
  // The proof of a sealed message also covers the code of its receivers.
  const relying = all.some(seals)
    ? all
    : all.filter(({ proofs }) => proofs.some(({ rule }) => !IGNORE_VALUES.has(rule)));
  return { onValuesOf: relying.map(({ role }) => role) };
}

function seals({ partitioning }: Component): boolean {
  return Object.values(partitioning?.replication?.handlers ?? {})
    .flatMap(({ sends }) => Object.values(sends))
    .some(({ kind }) => kind === "sealed");
}
