/**
 * Finds what prevents a refused plan. The rules stop at the first problem, so this removes each reported problem from a
 * copy of the model and asks again, until the plan is legal. The copy serves only to explain; nothing is built from it.
 */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Field, Protocol, Role } from "../model/protocol.ts";
import { contains } from "../model/span.ts";
import { fieldsAt } from "./steps.ts";
import { isLegal, tryPlan, type ComponentRequest, type Trial } from "./trial.ts";

export type Blocker = { readonly refusal: Diagnostic } & (
  | { readonly kind: "field"; readonly field: string }
  /** Opaque code, or any other refusal. It cannot be removed from the model, so further blockers may hide behind it. */
  | { readonly kind: "expression" }
);

export interface Blocked {
  readonly blockers: readonly Blocker[];
  /** True if the search ended at its limit, so that the plan is still refused without `blockers`. */
  readonly hasMore: boolean;
  /** The plan as it would be without the blockers, if all of them are fields. It serves only to be priced. */
  readonly unblocked: Trial | undefined;
}

/**
 * Returns a minimal set of blockers without which the plan would be legal, or the first `most` of a larger set.
 *
 * @param isHot Replicating a hot handler is legal, but gains nothing, so the state that requires it is a blocker too.
 */
export function findBlockers(
  protocol: Protocol,
  role: Role,
  requests: readonly ComponentRequest[],
  most: number,
  isHot: (handler: string) => boolean,
): Blocked {
  const attempt = (blockers: readonly Blocker[]) => {
    const changed = blockers.reduce(without, role);
    const roles = protocol.roles.map((one) => (one === role ? changed : one));
    // A field that no longer counts as state cannot be moved.
    const moved = requests.map((one) =>
      one.moves === undefined
        ? one
        : { ...one, moves: one.moves.filter((move) => !blockers.some((blocker) => isField(blocker, move))) },
    );
    const remaining = moved.filter(({ moves }) => moves?.length !== 0);
    const trial = tryPlan({ ...protocol, roles }, changed, remaining);
    const useless = trial.components
      .filter(({ partitioning }) => Object.keys(partitioning?.replication?.handlers ?? {}).some(isHot))
      .map(({ name }) => name);
    if (!isLegal(trial) || useless.length === 0) return { changed, trial };
    const keyed = remaining.map((one) =>
      useless.includes(one.name) ? { ...one, forbidsReplication: true as const } : one,
    );
    return { changed, trial: tryPlan({ ...protocol, roles }, changed, keyed) };
  };
  let blockers: readonly Blocker[] = [];
  let unblocked: Trial;
  for (;;) {
    const { changed, trial } = attempt(blockers);
    const [refusal] = trial.refusals;
    unblocked = trial;
    if (refusal === undefined) break;
    if (blockers.length === most) return { blockers, hasMore: true, unblocked: undefined };
    const blocker = blockerOf(changed, refusal);
    if (blocker.kind === "expression") {
      // The rules report all opaque constructs at once.
      const others = trial.refusals.slice(1).filter((one) => isOpaque(changed, refusal) && isOpaque(changed, one));
      const all = [...blockers, blocker, ...others.map((one) => blockerOf(changed, one))];
      return { blockers: all.slice(0, most), hasMore: all.length > most, unblocked: undefined };
    }
    blockers = [...blockers, blocker];
  }
  // The last blocker is needed, but removing it may have made an earlier one harmless.
  for (const blocker of blockers.slice(0, -1)) {
    const others = blockers.filter((one) => one !== blocker);
    const { trial } = attempt(others);
    if (isLegal(trial)) [blockers, unblocked] = [others, trial];
  }
  return { blockers, hasMore: false, unblocked };
}

function isField(blocker: Blocker, name: string): boolean {
  return blocker.kind === "field" && blocker.field === name;
}

function blockerOf(role: Role, refusal: Diagnostic): Blocker {
  if (isOpaque(role, refusal)) return { kind: "expression", refusal };
  // A span that covers several fields does not say which one is at fault, unless the message names it.
  const fields = fieldsAt(role, refusal.span);
  const field = fields.find((name) => refusal.message.includes(`\`${name}\``)) ?? fields[0];
  return field === undefined ? { kind: "expression", refusal } : { kind: "field", field, refusal };
}

function isOpaque(role: Role, { span }: Diagnostic): boolean {
  const constructs = role.handlers.flatMap(({ body }) => [...(body?.opaque ?? []), ...(body?.inexact ?? [])]);
  return constructs.some((one) => contains(one.span, span) && contains(span, one.span));
}

/** Makes a field count as configuration, which every component may use freely. */
function without(role: Role, blocker: Blocker): Role {
  const fields = role.fields.map((field): Field =>
    isField(blocker, field.name) ? { ...field, durable: false, is: { kind: "configuration" } } : field,
  );
  return { ...role, fields };
}
