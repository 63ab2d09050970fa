/**
 * The rule lists. The planner iterates over them and knows no rule by name.
 *
 * This file checks no precondition. It fixes only the order in which the rules are tried.
 */
import { partitionedSequence } from "./composition/partitionedSequence.ts";
import { soleOwner } from "./composition/soleOwner.ts";
import { forwardedReads } from "./composition/forwardedReads.ts";
import { forwardedRecords } from "./composition/forwardedRecords.ts";
import { channelShapes } from "./composition/channelShapes.ts";
import { startupDurability } from "./composition/startupDurability.ts";
import { asymmetric } from "./decoupling/asymmetric.ts";
import { borrowing } from "./partitioning/borrowing.ts";
import { coHashing } from "./partitioning/coHashing.ts";
import { dependencies } from "./partitioning/dependencies.ts";
import { functional } from "./decoupling/functional.ts";
import { monotonic } from "./decoupling/monotonic.ts";
import { mutuallyIndependent } from "./decoupling/mutuallyIndependent.ts";
import { orderedPartitioning } from "./partitioning/orderedPartitioning.ts";
import { partialPartitioning } from "./partitioning/partialPartitioning.ts";
import { summedCounters } from "./partitioning/summedCounters.ts";
import type { CompositionRule, DecouplingRule, PartitioningRule, StageRule } from "./rule.ts";
import { stateMachine } from "./decoupling/stateMachine.ts";
import { durableHelpers } from "./composition/durableHelpers.ts";
import { handOff } from "./decoupling/handOff.ts";
import { handOver } from "./decoupling/handOver.ts";
import { sharedForwards } from "./composition/sharedForwards.ts";
import { separateRestarts } from "./composition/separateRestarts.ts";
import { isolatedListeners } from "./composition/isolatedEntries.ts";
import { loggedForwards } from "./composition/loggedForwards.ts";
import { oneLog } from "./composition/oneLog.ts";
import { stages } from "./decoupling/stages.ts";

/** Rules for the same obligation are tried in this order, and the first proof is used. */
export const decouplingRules: readonly DecouplingRule[] = [
  mutuallyIndependent,
  functional,
  handOff,
  monotonic,
  stateMachine,
  handOver,
  asymmetric,
];

/** This rule alone decides a component to which the plan moves a stage. */
export const stageRule: StageRule = stages;

/** These rules are tried in order, and the first proof is used. */
export const partitioningRules: readonly PartitioningRule[] = [
  orderedPartitioning,
  coHashing,
  dependencies,
  partialPartitioning,
  summedCounters,
  borrowing,
];

/** Every one of these rules must hold for the components of a plan. They are checked in this order. */
export const compositionRules: readonly CompositionRule[] = [
  partitionedSequence,
  soleOwner,
  startupDurability,
  durableHelpers,
  channelShapes,
  sharedForwards,
  loggedForwards,
  oneLog,
  forwardedRecords,
  forwardedReads,
  separateRestarts,
  isolatedListeners,
];
