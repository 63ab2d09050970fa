/** Decides which errors in the accepted steps of a plan are worth showing while other code has errors. */
import { reachOf } from "../diagnostics/causes.ts";
import { isError, placesOf, type Diagnostic } from "../diagnostics/diagnostic.ts";
import { sendsIn, type Handler, type Protocol } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { contains, type Span } from "../model/span.ts";
import { handlersNamed } from "../model/variants.ts";

/** Tests whether an error may hide a handler or a send from the analysis. */
export function obscuresMessages(error: Diagnostic): boolean {
  return error.code === "RVN100" || error.code === "RVN112" || reachOf(error) === "everything";
}

/**
 * Selects the later errors that no earlier one can have caused. They involve no handler that must change anyway, as the
 * sender or as the receiver, and no role whose plan is refused, because that role counts as unrewritten for now.
 */
export function independentOf(
  { roles }: Protocol,
  plans: readonly RequestedPlan[],
  earlier: readonly Diagnostic[],
  later: readonly Diagnostic[],
): readonly Diagnostic[] {
  const touches = (whole: Span, error: Diagnostic): boolean =>
    placesOf(error).some(({ span }) => contains(whole, span));
  const hasError = (whole: Span): boolean => earlier.some((error) => touches(whole, error));
  const mustChange = ({ span, body }: Handler): boolean =>
    body === undefined
      ? hasError(span)
      : body.opaque.length > 0 || [{ span }, ...body.effects].some((part) => hasError(part.span));
  const changing = roles.flatMap((role) =>
    role.handlers
      .filter((handler) => role.opaque.length > 0 || mustChange(handler))
      .map((handler) => ({ role, handler })),
  );
  const sendsToChanging = roles
    .flatMap(({ handlers }) => handlers.flatMap(sendsIn))
    .filter((send) =>
      changing.some(
        ({ role, handler }) => send.roles.includes(role.name) && handlersNamed(role, send.message).includes(handler),
      ),
    );
  const refused = plans.filter(({ span }) => hasError(span));
  const doubtful = [
    ...refused,
    ...roles.filter(({ name }) => refused.some((plan) => plan.role === name)),
    ...changing.flatMap(({ handler }) => [handler, ...sendsIn(handler)]),
    ...sendsToChanging,
  ];
  return later.filter((error) => isError(error) && !doubtful.some(({ span }) => touches(span, error)));
}
