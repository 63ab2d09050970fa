/**
 * Keeps a refusal from blaming code that a more permissive rule would accept. One blocker defeats every rule, and the
 * stricter ones then stop at the first thing that they do not know:
 *
 *     @Ask() upload(m) { …; this.uploads++; } //          a summed counter, which co-hashing would blame
 *     @Ask() count(m) { if (++this.served > LIMIT) …; } // the blocker
 *
 * Borrowing accounts for every access, so the blockers are the non-local accesses of the handlers that would need a
 * loan.
 */
import { isOwn } from "../../analysis/borrowing/assignRoutes.ts";
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import { inferFootprint, type StateAccess } from "../../analysis/footprints/inferFootprints.ts";
import type { PartitionedState } from "../../analysis/replication/partitionedState.ts";
import { checkReplicated } from "../../analysis/replication/replicatedHandler.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { distinctBy } from "../../model/lists.ts";
import type { Handler } from "../../model/protocol.ts";
import { mayPause } from "../../model/requestedPlan.ts";
import { isSameSpan, keyOf } from "../../model/span.ts";
import type { PartitioningStep } from "../rule.ts";
import { arrangeLoans, type Arrangement } from "./arrangeLoans.ts";
import { borrowing, classify, keyedPart } from "./borrowing.ts";
import { partitionAround } from "./partialPartitioning.ts";
import { withoutReplicas } from "./placementCandidates.ts";
import { partitionByKeys } from "./partitionByKeys.ts";
import { explainAlias, explainSharedField, isDueToAlias } from "./refusals/keyRefusals.ts";
import { refuse, type PartitioningRefusal } from "./refusals/refusal.ts";
import { withSharing } from "./refusals/sharedValues.ts";
import { refuseBlockers } from "./refusals/closestPlacement.ts";

type Borrower = Arrangement["borrowers"][number];

/** The refusals that say no more than that an access has no key. */
const LACKS_KEY: ReadonlySet<Diagnostic["code"]> = new Set(["RVN301", "RVN302", "RVN330"]);

/** Returns the refusals of a step, or those of its non-local accesses if the former blame something else. */
export function blameNonLocalAccesses(step: PartitioningStep, refusals: readonly Diagnostic[]): readonly Diagnostic[] {
  // Opaque code rules out every loan, so the accesses that would have borrowed are not to blame.
  const isOpaque = step.role.handlers.some(
    (handler) => step.handlers.includes(handler.name) && inferFootprint(step.role, handler).opaque.length > 0,
  );
  if (isOpaque && refusals.some(({ code }) => LACKS_KEY.has(code))) {
    const decided = partitionByKeys(step, borrowing.name, undefined);
    return decided.kind === "refused" ? decided.refusals : refusals;
  }
  const classified = borrowing.concerns({ ...step, borrows: [] }) ? classify(step) : undefined;
  if (classified === undefined) return refusals;
  const arranged = arrangeLoans(step, classified);
  const culprits = arranged.borrowers.filter(({ handler }) => !mayPause(step, handler));
  // A second path blurs every use of the fields that may hold the object, so the other accesses may follow from it.
  const aliased = culprits.flatMap(({ nonLocal }) => nonLocal).find((access) => isDueToAlias(step.role, access));
  const isVague = step.borrows !== undefined || refusals.every(({ code }) => LACKS_KEY.has(code));
  if (aliased !== undefined && isVague) return [refuse(step, explainAlias(step.role, aliased))];
  const isMisled = step.borrows !== undefined || refusals.some((refusal) => blamesLegalCode(step, arranged, refusal));
  const blamed = isMisled ? culprits.flatMap((culprit) => refuseBorrower(step, arranged, culprit)) : [];
  const asBefore = (refusal: Diagnostic): Diagnostic =>
    refusals.find(({ code, span }) => LACKS_KEY.has(code) && isSameSpan(span, refusal.span)) ?? refusal;
  return blamed.length > 0 ? distinctBy(blamed, ({ span }) => keyOf(span)).map(asBefore) : refusals;
}

/** Tests whether a refusal rests on a handler that every partition can run, or on a value that can have shares. */
function blamesLegalCode(
  { role }: PartitioningStep,
  { handlers, merges, placement }: Arrangement,
  { code, span, related }: Diagnostic,
): boolean {
  const cause = related.find(({ step }) => step === 1)?.span ?? span;
  const isLegal = (handler: Handler, { cell }: StateAccess): boolean =>
    merges.has(cell.field) || (LACKS_KEY.has(code) && placement.replicated.includes(handler));
  const verdicts = handlers.flatMap((handler) =>
    inferFootprint(role, handler)
      .accesses.filter((access) => isSameSpan(access.span, cause))
      .map((access) => isLegal(handler, access)),
  );
  return verdicts.length > 0 && !verdicts.includes(false);
}

/** Refuses a handler as the stricter rules would, if it were the only blocker. */
function refuseBorrower(
  step: PartitioningStep,
  arranged: Arrangement,
  { handler, nonLocal }: Borrower,
): readonly Diagnostic[] {
  const { placement, undivided, merges, indexes, borrowers } = arranged;
  const { accesses } = inferFootprint(step.role, handler);
  const usesOneEntry = accesses.some((access) => isOwn(arranged, access)) || nonLocal.some(namesEntry);
  const shared = usesOneEntry
    ? nonLocal.find((access) => undivided.has(access.cell.field) && !namesEntry(access))
    : nonLocal.find(({ cell }) => isMisusedShare(arranged, handler, cell.field));
  if (shared !== undefined) {
    const explain = (write: StateAccess, reader: string): PartitioningRefusal =>
      explainSharedField(step, write, reader);
    return [refuse(step, withSharing(step, shared, explain, { isCause: usesOneEntry }))];
  }
  // With `borrows`, an observed order and a second key have refusals that lead to a loan.
  const leadsToLoan = usesOneEntry || arranged.scans.some((scan) => scan.handler === handler.name);
  if (step.borrows !== undefined && leadsToLoan) return [];
  if (!usesOneEntry) {
    const inPlace = { ...placement, replicated: [...placement.replicated, handler] };
    const rest = { ...arranged, borrowers: borrowers.filter((other) => other.handler !== handler) };
    const checked = partitionAround(step, inPlace, keyedPart(step, rest));
    return checked === undefined ? [] : refuseBlockers(step, checked);
  }
  const isNonLocal = (field: string): boolean => nonLocal.some(({ cell }) => cell.field === field);
  const replicas = new Set([...undivided, ...merges.keys(), ...indexes].filter((field) => !isNonLocal(field)));
  const keyed = withoutReplicas(step, { ...placement, replicas }, [...placement.others, handler]);
  const decided = partitionByKeys(keyed, borrowing.name, keyScopeOf(step));
  return decided.kind === "refused" ? decided.refusals : [];
}

function namesEntry({ cell }: StateAccess): boolean {
  return cell.keys[0]?.kind === "payload";
}

/** Tests whether every partition could run a handler, if only it had all of a counter and not a share. */
function isMisusedShare({ merges, placement }: Arrangement, handler: Handler, field: string): boolean {
  const shares = new Map([...merges].filter(([name]) => name !== field));
  const runsWith = (state: PartitionedState): boolean => checkReplicated(handler, state).blockers.length === 0;
  return merges.has(field) && !runsWith(placement.state) && runsWith({ ...placement.state, shares });
}
