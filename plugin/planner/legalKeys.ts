/**
 * Finds the keys by which a refused component can be partitioned instead. Each one is decided by applying the changed
 * plan.
 */
import { inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import { findRoutingProblem, isKeyTerm, isRouteTerm, routableKeys, type RouteTerm } from "../analysis/keys/keyTerms.ts";
import { catalog } from "../diagnostics/catalog.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { distinct } from "../model/lists.ts";
import { cached } from "../model/lookUp.ts";
import { findRole, mayBeMissing, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import { contains } from "../model/span.ts";
import { memoise, sameTerm, termsWithin } from "../model/term.ts";
import { applyPlans } from "./applyPlans.ts";

/** Each key costs one application of the plan. */
const MAX_TRIED = 12;

export interface Alternatives {
  readonly keys: readonly RouteTerm[];
  /** The plan is accepted without `by`, when the compiler chooses a key for each message. */
  readonly withoutKey: boolean;
}

/** Returns the component whose partitioning a diagnostic refuses, if it does. */
export function refusedPartitioning(
  diagnostic: Diagnostic,
  plans: readonly RequestedPlan[],
): { readonly plan: RequestedPlan; readonly component: RequestedComponent } | undefined {
  const { group, severity } = catalog[diagnostic.code];
  if (group !== "partitioning" || severity !== "error") return undefined;
  return plans
    .flatMap((plan) => plan.components.map((component) => ({ plan, component })))
    .find(({ component }) => component.into !== undefined && pointsAt(diagnostic, component));
}

function pointsAt(diagnostic: Diagnostic, { span: whole }: RequestedComponent): boolean {
  return whole !== undefined && [diagnostic, ...diagnostic.related].some(({ span }) => contains(whole, span));
}

export function findLegalKeys(protocol: Protocol, plan: RequestedPlan, component: RequestedComponent): Alternatives {
  return cached(cacheOf(protocol), component, () => search(protocol, plan, component));
}

const cacheOf = memoise((_: Protocol) => new WeakMap<RequestedComponent, Alternatives>());

function search(protocol: Protocol, plan: RequestedPlan, component: RequestedComponent): Alternatives {
  const role = findRole(protocol, plan.role);
  const requested = component.by;
  // Without `by`, the rules have tried every key already.
  if (role === undefined || requested === undefined) return { keys: [], withoutKey: false };
  const isAccepted = (by: RequestedComponent["by"]): boolean => {
    const components = plan.components.map((other) => (other === component ? { ...other, by } : other));
    return applyPlans(protocol, [{ ...plan, components }]).diagnostics.every(({ severity }) => severity !== "error");
  };
  if (!isAccepted(undefined)) return { keys: [], withoutKey: false };
  const keys = candidatesIn(role).filter((key) => isAccepted({ kind: "everywhere", key: [key], span: requested.span }));
  return { keys, withoutKey: true };
}

/** Lists the keys that state is accessed by, and then the other columns. */
function candidatesIn(role: Role): readonly RouteTerm[] {
  const all = [
    ...role.handlers.flatMap((handler) => accessedKeys(role, handler).filter((key) => hasPlainPaths(handler, key))),
    ...role.handlers.flatMap(routableKeys),
  ];
  return distinct(all, sameTerm).slice(0, MAX_TRIED);
}

/** A term does not record `?.`, so a plan that quoted a column of an optional object would have a type error. */
function hasPlainPaths(handler: Handler, key: RouteTerm): boolean {
  return termsWithin(key).every((term) => term.kind !== "payload" || !mayBeMissing(handler, term.path.slice(0, -1)));
}

/** Lists the keys by which a handler accesses state, and which its senders could compute. */
export function accessedKeys(role: Role, handler: Handler): readonly RouteTerm[] {
  return inferFootprint(role, handler)
    .accesses.flatMap(({ cell }) => cell.keys)
    .filter(isKeyTerm)
    .filter(isRouteTerm)
    .filter((key) => findRoutingProblem(handler, key) === undefined);
}

export interface Concerned {
  readonly role: Role;
  readonly component: RequestedComponent;
}

/** Returns the plan components that contain the diagnostic's span or one of its related spans. */
export function componentsConcerned(
  diagnostic: Diagnostic,
  { protocol, plans }: { readonly protocol: Protocol; readonly plans: readonly RequestedPlan[] },
): readonly Concerned[] {
  return plans.flatMap((plan) => {
    const role = protocol.roles.find(({ name }) => name === plan.role);
    if (role === undefined) return [];
    return plan.components
      .filter((component) => pointsAt(diagnostic, component))
      .map((component) => ({ role, component }));
  });
}
