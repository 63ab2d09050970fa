/** Gathers the diagnostics of the passes, adds the checks that need the results of several, and words them all. */
import { hintAtClockSkew } from "./planner/hintAtClockSkew.ts";
import { hintAtLoggedState } from "./planner/hintAtLoggedState.ts";
import { canBeDisabled } from "./diagnostics/catalog.ts";
import { followsFrom } from "./diagnostics/causes.ts";
import { type Diagnostic, isError } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/openProject.ts";
import { unreadableCode } from "./frontend/unreadableCode.ts";
import { offerIsolation } from "./frontend/offerIsolation.ts";
import { checkDurableData } from "./frontend/checkDurableData.ts";
import { warnOfOpaqueRoles } from "./frontend/warnOfOpaqueRoles.ts";
import type { PlansRead } from "./frontend/read/readPlans.ts";
import { requestedChange } from "./frontend/read/requestedChange.ts";
import { checkSenders, refuseUnknownSenders } from "./frontend/schema/senders.ts";
import { analysedRoles } from "./frontend/syntax/riven/roleDeclarations.ts";
import { isOfLanguage } from "./fixes/checkFix.ts";
import type { Rewrite } from "./model/component.ts";
import type { Protocol } from "./model/protocol.ts";
import { contains, type Span } from "./model/span.ts";
import type { RequestedPlan } from "./model/requestedPlan.ts";
import type { applyWrittenPlans } from "./planner/applyPlans.ts";
import { refuseLostTimers, refuseSplitWrites, warnOfUnreachableRecovery } from "./rules/restartChecks.ts";
import { checkComputedNaN } from "./rules/computedNaN.ts";
import { refuseApplicationCalls } from "./rules/applicationCalls.ts";
import { refuseUnknownMessages } from "./rules/unknownMessages.ts";
import { refuseReordering } from "./rules/messageOrder.ts";
import { refuseSeparatedRejections } from "./rules/separatedRejection.ts";
import { independentOf, obscuresMessages } from "./planner/independentErrors.ts";
import { reviewPlans } from "./planner/reviewPlans.ts";
import { speakOfServices } from "./planner/speakOfServices.ts";
import { warnOfReordering } from "./warnOfReordering.ts";
import { applySuppressions } from "./applySuppressions.ts";
import { diagnoseServicePredictors } from "./compileServicePredictors.ts";
import type { CompileResult } from "./compileResult.ts";

/** The results of the passes before emission. */
interface PassResults {
  readonly protocol: Protocol;
  /** The violations of the language. */
  readonly language: readonly Diagnostic[];
  readonly requested: PlansRead;
  readonly applied: ReturnType<typeof applyWrittenPlans>;
}

export function collectDiagnostics(
  open: OpenProject,
  passes: PassResults,
): Pick<CompileResult, "diagnostics" | "isUnreadable"> {
  const { protocol, language, requested } = passes;
  const unreadable = unreadableCode(open, language);
  const isUnreadable = unreadable.length > 0;
  const found = isUnreadable ? unreadable : applySuppressions(open, runChecks(open, passes));
  const diagnostics = offerIsolation(open, protocol, requested.plans, found).map((diagnostic) =>
    isOfLanguage(diagnostic) ? diagnostic : speakOfServices(protocol, requested.plans, diagnostic),
  );
  return { diagnostics, isUnreadable };
}

function runChecks(open: OpenProject, { protocol, language, requested, applied }: PassResults): readonly Diagnostic[] {
  const { plans } = requested;
  const { rewrite } = applied;
  const isConsequence = (refusal: Diagnostic): boolean =>
    followsFrom(language, refusal) || concernsUnreadablePlan(refusal, requested);
  const diagnostics = [
    ...language,
    ...checkSenders(open, protocol),
    ...checkDurableData(open, protocol, language, applied.diagnostics),
    ...refuseLostTimers(protocol),
    ...refuseSplitWrites(protocol),
    ...warnOfUnreachableRecovery(protocol),
    ...warnOfOpaqueRoles(protocol, language, applied.diagnostics, rolesThatMayBeOpaque(open)),
    ...hintAtClockSkew(protocol, rewrite),
    ...hintAtLoggedState(protocol, rewrite),
    ...requested.diagnostics,
    ...diagnoseServicePredictors(open),
    ...reviewPlans(protocol, plans, applied).filter((refusal) => !isConsequence(refusal)),
  ];
  const ofRewrite = (): readonly Diagnostic[] => [
    ...checkRewrite(protocol, plans, rewrite),
    ...checkComputedNaN(protocol, rewrite),
  ];
  const errors = [...language, ...requested.diagnostics, ...applied.diagnostics].filter(isError);
  if (errors.length > 0) {
    // An unreadable plan may hide a declaration, and a type error a message.
    const obscuresAll = requested.diagnostics.some(isError) || errors.some(obscuresMessages);
    return obscuresAll ? diagnostics : [...diagnostics, ...independentOf(protocol, plans, errors, ofRewrite())];
  }
  const all = [...diagnostics, ...ofRewrite(), ...warnOfReordering(open, protocol, plans, rewrite)];
  // Another error may concern the opaque code, and the senders are known once the author has replaced that.
  const isRefused = all.some((found) => isError(found) && !canBeDisabled(found.code));
  return isRefused ? all : [...all, ...refuseUnknownSenders(open, protocol)];
}

/** Checks the accepted steps of all roles together. The order of messages comes last, because a plan may give it up. */
export function checkRewrite(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  rewrite: Rewrite,
): readonly Diagnostic[] {
  const refusals = [
    ...refuseUnknownMessages(protocol, plans),
    ...refuseSeparatedRejections(protocol, rewrite),
    ...refuseApplicationCalls(protocol, rewrite),
  ];
  return refusals.length > 0 ? refusals : refuseReordering(protocol, plans, rewrite);
}

function rolesThatMayBeOpaque(open: OpenProject): readonly string[] {
  return analysedRoles(open).flatMap((role) =>
    ["ahead", "stages"].includes(requestedChange(open, role)) ? role.name : [],
  );
}

/** Tests whether a diagnostic concerns a component whose request could not be read completely. */
function concernsUnreadablePlan(refusal: Diagnostic, { plans, diagnostics }: PlansRead): boolean {
  const pointsInto = (request: Span, diagnostic: Diagnostic): boolean =>
    [diagnostic, ...diagnostic.related].some(({ span }) => contains(request, span));
  const requests = plans.flatMap((plan) => plan.components.flatMap((component) => component.span ?? []));
  const unreadable = requests.filter((request) => diagnostics.some((diagnostic) => pointsInto(request, diagnostic)));
  return unreadable.some((request) => pointsInto(request, refusal));
}
