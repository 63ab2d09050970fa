/**
 * Finds what prevents a refused plan. The rules stop at the first problem, so this removes each reported problem from a
 * copy of the model and asks again, until the plan is legal. The copy serves only to explain; nothing is built from it.
 */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Protocol, Role } from "../model/protocol.ts";
import { contains, type Span } from "../model/span.ts";
import { fieldsAt } from "./findCandidates.ts";
import { isLegal, tryPlan, type ComponentRequest } from "./trial.ts";

export type Blocker = { readonly refusal: Diagnostic } & (
  | { readonly kind: "field"; readonly field: string }
  | { readonly kind: "opaque"; readonly span: Span }
  /** Any other refusal. It cannot be removed from the model, so further blockers may hide behind it. */
  | { readonly kind: "expression" }
);

/** Nobody would redesign a role to remove more blockers than this at once. */
const MOST_BLOCKERS = 6;

/** Returns a minimal set of blockers without which the plan would be legal, or undefined if it is too large. */
export function findBlockers(
  protocol: Protocol,
  role: Role,
  requests: readonly ComponentRequest[],
  beforeTrial?: () => void,
): readonly Blocker[] | undefined {
  const attempt = (blockers: readonly Blocker[]) => {
    beforeTrial?.();
    const changed = blockers.reduce(without, role);
    const roles = protocol.roles.map((one) => (one === role ? changed : one));
    // A field that no longer counts as state cannot be moved.
    const moved = requests.map((one) =>
      one.moves === undefined ? one : { ...one, moves: one.moves.filter((move) => !blockers.some((blocker) => isField(blocker, move))) },
    );
    return { changed, trial: tryPlan({ ...protocol, roles }, changed, moved.filter(({ moves }) => moves?.length !== 0)) };
  };
  let blockers: readonly Blocker[] = [];
  for (;;) {
    const { changed, trial } = attempt(blockers);
    const [refusal] = trial.refusals;
    if (refusal === undefined) break;
    if (blockers.length === MOST_BLOCKERS) return undefined;
    const blocker = blockerOf(changed, refusal);
    blockers = [...blockers, blocker];
    if (blocker.kind === "expression") return blockers;
  }
  // The last blocker is needed, but removing it may have made an earlier one harmless.
  for (const blocker of blockers.slice(0, -1)) {
    const others = blockers.filter((one) => one !== blocker);
    if (isLegal(attempt(others).trial)) blockers = others;
  }
  return blockers;
}

function isField(blocker: Blocker, name: string): boolean {
  return blocker.kind === "field" && blocker.field === name;
}

function blockerOf(role: Role, refusal: Diagnostic): Blocker {
  const { span } = refusal;
  const constructs = role.handlers.flatMap(({ body }) => [...(body?.opaque ?? []), ...(body?.inexact ?? [])]);
  if (constructs.some((one) => isSameSpan(one.span, span))) return { kind: "opaque", span, refusal };
  // A span that covers several fields does not say which one is at fault, unless the message names it.
  const fields = fieldsAt(role, span);
  const field = fields.find((name) => refusal.message.includes(`\`${name}\``)) ?? fields[0];
  return field === undefined ? { kind: "expression", refusal } : { kind: "field", field, refusal };
}

function isSameSpan(a: Span, b: Span): boolean {
  return contains(a, b) && contains(b, a);
}

function without(role: Role, blocker: Blocker): Role {
  switch (blocker.kind) {
    case "field":
      return {
        ...role,
        fields: role.fields.map((field) =>
          field.name === blocker.field ? { ...field, durable: false, is: { kind: "configuration" } } : field,
        ),
      };
    case "opaque": {
      const isOther = ({ span }: { readonly span: Span }): boolean => !contains(blocker.span, span) && !contains(span, blocker.span);
      const handlers = role.handlers.map(({ body, ...handler }) => ({
        ...handler,
        body: body && { ...body, opaque: body.opaque.filter(isOther), inexact: body.inexact.filter(isOther) },
      }));
      return { ...role, handlers };
    }
    case "expression":
      return role;
  }
}
