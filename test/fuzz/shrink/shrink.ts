/** Shrinks the program, plan and workload of a failure together. */
import type { FuzzedPlan } from "../plans.ts";
import type { ProtocolTree } from "../protocolTree.ts";
import { smallerPlans } from "./smallerPlans.ts";
import { smallerProtocols } from "./smallerProtocols.ts";

export interface Failing {
  readonly tree: ProtocolTree;
  readonly plan: FuzzedPlan;
}

/**
 * Returns the smallest failing case that a greedy search finds.
 *
 * @param fails Tests whether a candidate still fails in the same way.
 * @param shouldContinue Called before each attempt.
 */
export function shrink(failing: Failing, fails: (smaller: Failing) => boolean, shouldContinue: () => boolean): Failing {
  let smallest = failing;
  // After a success, regenerate the candidates but resume at the same position, because earlier candidates will
  // probably be rejected again.
  for (let isSmaller = true, from = 0; isSmaller && shouldContinue();) {
    isSmaller = false;
    let position = 0;
    for (const candidate of candidates(smallest)) {
      if (position++ < from) continue;
      if (!shouldContinue()) break;
      if (!fails(candidate)) continue;
      smallest = candidate;
      isSmaller = true;
      from = position - 1;
      break;
    }
    if (!isSmaller && from > 0) {
      isSmaller = true;
      from = 0;
    }
  }
  return smallest;
}

function* candidates({ tree, plan }: Failing): Generator<Failing> {
  for (const smaller of smallerPlans(plan)) yield { tree, plan: smaller };
  for (const smaller of smallerProtocols(tree)) yield { tree: smaller, plan };
}
