/** Adds the components that compute ahead. They only delay messages, so the other steps are decided without them. */
import { names } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import { isError, type Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Rewrite, RewrittenRole } from "../model/component.ts";
import { predictedFunctions, printPredictors } from "../model/predictor.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { computeAhead } from "../rules/computeAhead.ts";
import { headline } from "../rules/wording.ts";
import { validateComponent } from "./validatePlan.ts";

export function withoutFront(plan: RequestedPlan): RequestedPlan {
  return { ...plan, components: plan.components.filter(({ ahead }) => ahead === undefined) };
}

export function addFronts(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  decided: readonly RewrittenRole[],
  force: boolean,
): { readonly rewrite: Rewrite; readonly diagnostics: readonly Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  const roles = decided.map((rewritten) => {
    const role = findRole(protocol, rewritten.role);
    const request = plans.find((plan) => plan.role === rewritten.role)?.components.find(({ ahead }) => ahead);
    if (role === undefined || request === undefined) return rewritten;
    const isUnordered = plans.some((plan) => plan.isUnordered);
    const { front, refusals } = computeAhead({ protocol, isUnordered, role, request, roles: decided });
    diagnostics.push(...validateComponent(protocol, role, request), ...refusals);
    return refusals.some(isError) && !force
      ? rewritten
      : { ...rewritten, components: [...rewritten.components, front] };
  });
  return { rewrite: { roles }, diagnostics };
}

/**
 * Rereads a plan that only asks for partitions of some handlers, and is refused, as a request to spread their pure
 * calls over those partitions. The warning says so.
 */
export function asFront(
  role: Role,
  plan: RequestedPlan,
  refusal: Diagnostic,
): { readonly plan: RequestedPlan; readonly warning: Diagnostic } | undefined {
  const [request, ...others] = plan.components;
  if (request?.moves === undefined || others.length > 0) return undefined;
  const onlyAsksForPartitions = request.into !== undefined && request.hold === undefined;
  if (!onlyAsksForPartitions) return undefined;
  const { name, nameSpan, moves } = request;
  const ahead = moves.flatMap(({ text }) => role.predictors?.find(({ message }) => message === text.trim()) ?? []);
  if (ahead.length === 0 || ahead.length < moves.length) return undefined;
  const functions = predictedFunctions(ahead);
  const message = headline(`\`${name}\` only computes ${names(functions)} ahead`, "this component only computes ahead");
  const warning = createDiagnostic("RVN262", message, nameSpan, {
    scenario: [`${refusal.message} (${refusal.code}).`],
    help: `replace \`moves\` with \`ahead: ${printPredictors(ahead)}\`.`,
  });
  return { plan: { ...plan, components: [{ ...request, moves: undefined, ahead }] }, warning };
}

/** Lets the tools that propose plans use the author's predictors in place of the compiler's. */
export function withWrittenPredictors(protocol: Protocol, plans: readonly RequestedPlan[]): Protocol {
  const writtenFor = ({ name }: Role): Role["predictors"] =>
    plans.find(({ role }) => role === name)?.components.find(({ ahead = [] }) => ahead.length > 0)?.ahead;
  if (!protocol.roles.some(writtenFor)) return protocol;
  const roles = protocol.roles.map((role) => {
    const predictors = writtenFor(role);
    return predictors === undefined ? role : { ...role, predictors };
  });
  return { ...protocol, roles };
}
