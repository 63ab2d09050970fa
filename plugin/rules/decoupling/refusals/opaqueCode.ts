/**
 * Opaque code may access any field of its class, so it must stay with every handler that uses a field.
 *
 * Accepts `{ other: { moves: ["visit"] } }` for:
 *
 *     @Ask() visit() { return ++this.hits; }
 *     @On() put(m: { id: string }) { this.seen.add(m.id); }
 *
 * Refuses it (RVN212) if `put` could change any field, including `hits`:
 *
 *     @On() put(m: { id: string }) { Reflect.set(this, m.id, 0); }
 */
import { distinct } from "../../../model/lists.ts";
import { reasonParts } from "../../../model/reason.ts";
import type { Inexact } from "../../../model/exact.ts";
import { inferFootprint, type Footprint } from "../../../analysis/footprints/inferFootprints.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import { findHandler } from "../../../model/protocol.ts";
import { contains } from "../../../model/span.ts";
import type { DecouplingStep, MovedFragment } from "../../rule.ts";
import { originalOf, type SplitComponent, type Split } from "../../split.ts";
import { cannotSlice, headline, relatedAt, requestedAt } from "../../wording.ts";

/** Refuses to separate an opaque handler from a handler that uses any field of the class. */
export function refuseOpaque(
  step: DecouplingStep,
  moved: readonly Footprint[],
  staying: readonly Footprint[],
  other: string,
): readonly Diagnostic[] {
  const pairs = [
    ...moved.map((opaque) => ({ opaque, user: staying.find(usesFields) })),
    ...staying.map((opaque) => ({ opaque, user: moved.find(usesFields) })),
  ];
  const conflicts = pairs.flatMap(({ opaque, user }) => {
    const [why] = opaque.opaque;
    return why === undefined || user === undefined ? [] : [{ opaque, user, why }];
  });
  const outermost = distinct(conflicts, (inner, outer) => contains(outer.why.span, inner.why.span));
  return outermost.map(({ opaque, user, why }) => {
    const declaration = findHandler(step.role, user.handler);
    const field = user.uses[0] ?? user.accesses[0]?.cell.field ?? user.methods?.[0];
    const state = field === undefined ? "the state" : `\`${field}\``;
    const isSameHandler = opaque.handler === user.handler;
    const action = isSameHandler
      ? `split \`${opaque.handler}\``
      : `separate \`${opaque.handler}\` from \`${user.handler}\``;
    const code = isSameHandler ? `all of \`${opaque.handler}\`` : `\`${opaque.handler}\` and \`${user.handler}\``;
    const use = `\`${user.handler}\` ${field === undefined ? "may use any field" : `uses ${state}`}`;
    const { construct, fix, span, path } = explainOpaque(why, "this code may access any field");
    return createDiagnostic(
      "RVN212",
      headline(`cannot ${action}: it contains opaque code`, `\`${opaque.handler}\` contains opaque code`),
      span,
      {
        path,
        related: [
          ...relatedAt(declaration?.nameSpan, use),
          ...requestedAt(step.handlers[0]?.request, `\`${step.component}\``),
        ],
        scenario: [
          `the compiler cannot analyse ${construct}.`,
          `if this code changed ${state}, only one of \`${step.component}\` and \`${other}\` would see the change.`,
        ],
        help: `${fix}, or keep ${code} in one component.`,
      },
    );
  });
}

/** Applies {@link refuseOpaque} to the components of a split. */
export function refuseOpaqueComponents(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  const { senders, receiver } = split;
  const footprints = ({ role }: SplitComponent): readonly Footprint[] =>
    role.handlers.map((handler) => ({
      ...inferFootprint(role, handler),
      handler: originalOf(split, handler.name),
    }));
  return senders.flatMap((sender) => refuseOpaque(step, footprints(receiver), footprints(sender), sender.component));
}

/** Refuses to slice a handler that is opaque, or whose guards and regions are unreliable. */
export function refuseInexactSlice(step: DecouplingStep, fragment: MovedFragment, inexact: Inexact): Diagnostic {
  const { handler, why } = inexact;
  const declared = findHandler(step.role, handler);
  const footprints = declared === undefined ? [] : [inferFootprint(step.role, declared)];
  const other = step.others.find(({ handlers }) => handlers.includes(handler)) ?? step.others[0];
  const [opaque] = other === undefined ? [] : refuseOpaque(step, footprints, footprints, other.name);
  if (opaque !== undefined) return opaque;
  const { what: construct, fix = `avoid ${construct}` } = reasonParts(why);
  const { span, path } = explainOpaque(
    inexact,
    `this code hides which statements of \`${handler}\` depend on each other`,
  );
  return createDiagnostic("RVN212", cannotSlice(handler, step.component, "its statements cannot be separated"), span, {
    path,
    related: requestedAt(fragment.request, "the move"),
    scenario: [
      `the compiler cannot analyse ${construct}.`,
      `a statement in \`${step.component}\` could run under other conditions, or with other values, than in \`${handler}\`.`,
    ],
    help: `${fix}, or keep all of \`${handler}\` in one component.`,
  });
}

/**
 * Tests whether a handler uses a member. Opaque code may reassign configuration, and hide a method behind a property.
 */
function usesFields({ uses, methods = [], opaque }: Footprint): boolean {
  return uses.length > 0 || methods.length > 0 || opaque.length > 0;
}
