/**
 * A handler that counts votes and also uses the leader's state is refused by whichever rule meets that state first: it is
 * shared, it flows back, or it has no key. All of these have one cause, and one edit removes it.
 */
import { catalog } from "../diagnostics/catalog.ts";
import { isError, type Diagnostic } from "../diagnostics/diagnostic.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import {
  findTiedCollector,
  refuseTiedCollector,
  type TiedCollector,
} from "../rules/decoupling/refusals/tiedCollector.ts";
import { componentsConcerned, findLegalKeys } from "./legalKeys.ts";
import { resolveMoves } from "./resolveMoves.ts";

/** Replaces the refusals of each such component with one that names the edit. */
export function reviewCollectors(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] {
  let reviewed = diagnostics;
  for (const plan of plans) {
    const role = findRole(protocol, plan.role);
    for (const component of plan.components) {
      const refusals = reviewed
        .filter(isError)
        .filter((error) => componentsConcerned(error, { protocol, plans }).some((at) => at.component === component));
      if (role === undefined || refusals.length === 0 || !refusals.every(mayFollowFromTies)) continue;
      const collector = findCause(role, component, refusals);
      if (collector === undefined || findLegalKeys(protocol, plan, component).withoutKey) continue;
      const main = plan.components.find(({ moves }) => moves === undefined)?.name ?? "main";
      reviewed = reviewed
        .filter((other) => !refusals.slice(1).includes(other))
        .map((other) => (other === refusals[0] ? refuseTiedCollector(component, main, collector) : other));
    }
  }
  return reviewed;
}

function mayFollowFromTies({ code }: Diagnostic): boolean {
  const { group, reportsOpacity } = catalog[code];
  return (group === "decoupling" || group === "partitioning") && reportsOpacity !== true;
}

function findCause(
  role: Role,
  component: RequestedComponent,
  refusals: readonly Diagnostic[],
): TiedCollector | undefined {
  const [resolved] = resolveMoves(role, [component]).components;
  if (resolved === undefined) return undefined;
  const moved = [...resolved.handlers, ...resolved.taken].map(({ handler }) => handler);
  const staying = role.handlers.filter(({ name }) => !moved.includes(name));
  const sharesState = refusals.some(({ code }) => code === "RVN201" || code === "RVN216");
  const isCause = ({ handler, quorum, decisions }: TiedCollector): boolean => {
    // A component of one instance can take the leader's state along, and its refusal may then have a smaller fix.
    if (moved.includes(handler.name)) return sharesState || component.into !== undefined;
    // If only the votes move, the tests stay where their state is.
    const writesBack = decisions.some(({ accesses }) => accesses.some(({ write }) => write !== undefined));
    return sharesState && writesBack && resolved.fields.some(({ name }) => name === quorum.votes.field);
  };
  return role.handlers
    .flatMap(
      (handler) =>
        findTiedCollector(
          role,
          handler,
          staying.filter((other) => other !== handler),
        ) ?? [],
    )
    .find(isCause);
}
