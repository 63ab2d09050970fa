/** All rules. This list is the only place that knows them together. */
import { asymmetric } from "./decoupling/asymmetric.ts";
import { coHashing } from "./partitioning/coHashing.ts";
import { dependencies } from "./partitioning/dependencies.ts";
import { functional } from "./decoupling/functional.ts";
import { monotonic } from "./decoupling/monotonic.ts";
import { mutuallyIndependent } from "./decoupling/mutuallyIndependent.ts";
import { partialPartitioning } from "./partitioning/partialPartitioning.ts";
import type { DecouplingRule, PartitioningRule } from "./rule.ts";
import { stateMachine } from "./decoupling/stateMachine.ts";

/** Rules that are about the same thing are tried in this order: the first that proves its part of a step is used. */
export const decouplingRules: readonly DecouplingRule[] = [
  mutuallyIndependent,
  functional,
  monotonic,
  stateMachine,
  asymmetric,
];

/** In the order in which they are tried: the first that proves a step is the one that is used. */
export const partitioningRules: readonly PartitioningRule[] = [coHashing, dependencies, partialPartitioning];
