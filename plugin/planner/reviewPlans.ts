/** Prepares the verdicts on a plan for its author. A search for rewrites needs none of this. */
import { list, names } from "../analysis/quote.ts";
import { catalog } from "../diagnostics/catalog.ts";
import { helpOf, isError, type Diagnostic } from "../diagnostics/diagnostic.ts";
import { distinctBy } from "../model/lists.ts";
import { findRole, type Protocol } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { keyOf } from "../model/span.ts";
import { isQuotable, quoteByOption } from "../rules/partitioning/refusals/refusal.ts";
import { warnOfUselessSteps } from "../rules/warnOfUselessSteps.ts";
import { advisePlanEdits, notEnough } from "./advisePlanEdits.ts";
import type { applyPlans } from "./applyPlans.ts";
import { withCallSite } from "./callSites.ts";
import { describePrice, printBorrows, tryLoans } from "./findLoans.ts";
import { withEarlierCause } from "./earlierCauses.ts";
import { withFurtherRefusals } from "./furtherRefusals.ts";
import { findLegalKeys, refusedPartitioning } from "./legalKeys.ts";
import { reviewCollectors } from "./reviewCollectors.ts";

/**
 * Reports each cause once, adds call sites, legal keys and loans to refusals, and warns of accepted steps that gain nothing.
 */
export function reviewPlans(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  { rewrite, diagnostics }: ReturnType<typeof applyPlans>,
): readonly Diagnostic[] {
  const first = distinctBy(reviewCollectors(protocol, plans, diagnostics), (diagnostic) =>
    causeOf(protocol, diagnostic),
  );
  const causes = withFurtherRefusals(
    protocol,
    plans,
    first.map((cause) => withCallSite(protocol, withEarlierCause(protocol, cause))),
  );
  const reviewed = causes
    .map((cause) => withLegalKeys(protocol, plans, cause))
    .map((cause) => advisePlanEdits(protocol, plans, causes, cause));
  const isRefused = diagnostics.some(isError);
  return isRefused
    ? withLoans(protocol, plans, reviewed)
    : [
        ...reviewed,
        ...plans
          .flatMap((plan) => warnOfUselessSteps(protocol, plan, rewrite))
          .map((warning) => advisePlanEdits(protocol, plans, causes, warning)),
      ];
}

/**
 * Identifies the cause of a diagnostic. A refusal marks the code to change, so all refusals of that code have one cause,
 * whichever handler has reached it and whichever rule has objected. One place in a plan can have several faults.
 */
function causeOf({ modules }: Protocol, diagnostic: Diagnostic): string {
  const { code, span, label, message } = diagnostic;
  const marksCode =
    isError(diagnostic) && catalog[code].group !== "plan" && modules.some(({ file }) => file === span.file);
  return marksCode ? keyOf(span) : `${keyOf(span)} ${code} ${label ?? message}`;
}

function withLegalKeys(protocol: Protocol, plans: readonly RequestedPlan[], diagnostic: Diagnostic): Diagnostic {
  const refused = refusedPartitioning(diagnostic, plans);
  if (refused === undefined) return diagnostic;
  const { keys, withoutKey } = findLegalKeys(protocol, refused.plan, refused.component);
  if (!withoutKey) return diagnostic;
  const options = keys.filter(isQuotable).map(quoteByOption);
  const legal =
    options.length === 0
      ? "remove `by`, and the compiler chooses a legal key for each message"
      : `partition with ${list(options, "or")}, ${options.length === 1 ? "which is" : "which are"} legal`;
  return { ...diagnostic, help: `${legal}. Otherwise, ${helpOf(diagnostic)}` };
}

const PRICE_OF_A_LOAN = "a loan takes many times as long as a keyed message, and longer the more it copies.";

/**
 * A refusal keeps its own cause, since removing that is faster than any loan. The last refusal of a component adds the
 * loans that would make it legal, with their price.
 */
function withLoans(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  all: readonly Diagnostic[],
): readonly Diagnostic[] {
  return all.map((diagnostic) => {
    const refused = refusedPartitioning(diagnostic, plans);
    const role = refused && findRole(protocol, refused.plan.role);
    if (refused === undefined || role === undefined) return diagnostic;
    const { plan, component } = refused;
    const refusals = all.filter((other) => refusedPartitioning(other, plans)?.component === component);
    if (refusals.at(-1) !== diagnostic) return diagnostic;
    const { loans, refusal } = tryLoans(protocol, plan, component);
    if (loans.length > 0) {
      const subject = `${names(loans.map(({ handler }) => handler))} ${loans.length === 1 ? "is" : "are"}`;
      return {
        ...diagnostic,
        scenario: [...diagnostic.scenario, ...loans.map((loan) => describePrice(role, loan)), PRICE_OF_A_LOAN],
        help: `${helpOf(diagnostic)} Or, if ${subject} rare, write \`borrows: ${printBorrows(component, loans)}\`.`,
      };
    }
    const isOfLoan = refusal?.code === "RVN360" || refusal?.code === "RVN335";
    if (!isOfLoan || refusals.some(({ code }) => code === refusal.code)) return diagnostic;
    return { ...diagnostic, scenario: [...diagnostic.scenario, notEnough("borrows", refusal)] };
  });
}
