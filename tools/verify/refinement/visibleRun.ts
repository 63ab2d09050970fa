/** Selects the activations of a run that the original must reproduce. */
import { coordinationKind, type Deployment } from "../../../runtime/index.ts";
import type { Activation, Fragment, SimulatedRun } from "../../simulator/index.ts";
import { decisionOf, isCoordinator, isLoan, ownFragments, replicationOf } from "../replication.ts";

/**
 * Removes the activations that left no observable effect, because a message or forward was lost or a crash undid them.
 * In the original, their input was lost.
 *
 * The original must reproduce all of an activation that left any effect. Only messages may be missing: those of
 * fragments that never ran, and those that a process was holding when it crashed.
 */
export function visibleRun(run: SimulatedRun): SimulatedRun {
  const activations = run.activations.filter((activation) => !neverHappened(run.deployment, activation));
  return activations.length === run.activations.length ? run : { ...run, activations };
}

/**
 * Tests whether a fault erased an activation. A round that its coordinator had not decided before a crash is never
 * decided.
 */
function neverHappened(deployment: Deployment, activation: Activation): boolean {
  // Without a fault, an undecided loan leaves its partitions frozen, which the verifier reports.
  if (isLoan(deployment, activation)) return decisionOf(activation) === undefined;
  const { cause, fragments, undone, lostForwards } = activation;
  const isVote = ({ handler }: Fragment): boolean => coordinationKind(handler) === "prepare";
  const isUndecided = fragments.some(
    (one) => one.durability.held > 0 && (isCoordinator(deployment, one.instance) || isVote(one)),
  );
  if (lostForwards === 0 && undone.length === 0 && !isUndecided) return false;
  // The original runs these handlers in every incarnation, even if their messages are lost. An undecided recovery has
  // left its whole incarnation without effect on the component.
  const isOnlyProposed = replicationOf(deployment, activation) && ownFragments(deployment, fragments).length === 0;
  if (cause.kind === "start" || cause.kind === "recover") return isOnlyProposed === true;
  // A partition may have been holding its vote, which is no message of the protocol.
  return ownFragments(deployment, fragments).every((one) => isVote(one) || hasNoEffect(one));
}

/**
 * Returns the step in which an activation's message arrived, if it was parked in vain and then did nothing. The original
 * consumes it in that step, and must do nothing either, whatever it reads.
 */
export function ignoredAt({ cause, fragments }: Activation): number | undefined {
  if (cause.kind !== "message" || cause.message.parkedInVainAt === undefined) return undefined;
  const isIgnored = fragments.every((fragment) => hasNoEffect({ ...fragment, failure: undefined }));
  return isIgnored ? cause.message.parkedInVainAt : undefined;
}

function hasNoEffect({ accesses, sent, failure, durability: { wroteRecord, held } }: Fragment): boolean {
  const onlyReads = accesses.every(({ kind }) => kind === "read");
  return onlyReads && sent.length === 0 && !wroteRecord && held === 0 && failure === undefined;
}

/** Tests whether a fault may have suppressed some of an activation's messages. */
export function mayHaveLostSends({ fragments, undone, redone, lostForwards }: Activation): boolean {
  return (
    lostForwards > 0 || undone.length + redone.length > 0 || fragments.some(({ durability }) => durability.held > 0)
  );
}

/**
 * Finds a fragment that released a message or forward although a crash lost the log record that it wrote or depended
 * on.
 */
export function findLeakedLostWrite({
  activations,
}: SimulatedRun): { readonly activation: Activation; readonly fragment: Fragment } | undefined {
  for (const activation of activations) {
    for (const fragment of [...activation.fragments, ...activation.undone, ...activation.redone]) {
      if (fragment.durability.lost && fragment.durability.hasSent) return { activation, fragment };
    }
  }
  return undefined;
}
