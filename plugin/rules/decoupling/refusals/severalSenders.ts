/**
 * Refuses ordered forwards that do not all come from one component, because only a single sender defines an order.
 *
 * `{ store: { moves: ["rows"] } }` is accepted for:
 *
 *     @On() goal(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 *     @On() foul(m: { id: string }) { this.rows.set(m.id, ++this.hits); }
 *
 * `{ fouls: { moves: ["foul"] }, store: { moves: ["rows"] } }` is refused, because `main` and `fouls` would both
 * forward to `store`. This file words the reason of state machine decoupling (RVN227). The diagnostic leads with that
 * of monotonic decoupling (RVN218).
 */
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { names } from "../../../analysis/quote.ts";
import type { DecouplingStep, OtherComponent } from "../../rule.ts";
import type { Split } from "../../split.ts";
import { requestedAt, headline } from "../../wording.ts";

export function refuseTwoSequences(
  step: DecouplingStep,
  split: Split,
  from: readonly OtherComponent[],
): readonly Diagnostic[] {
  const [slice] = split.slices;
  const senders = from.length === 0 ? "no other component" : names(from.map(({ name }) => name));
  const handlers = names([...new Set(split.slices.map(({ handler }) => handler))]);
  return [
    createDiagnostic(
      "RVN227",
      headline(
        `\`${step.component}\` needs its forwards in one order, but they come from ${senders}`,
        `\`${step.component}\` needs a single upstream component`,
      ),
      slice?.slice.region.span ?? step.role.nameSpan,
      {
        label: `this is forwarded to \`${step.component}\``,
        related: requestedAt(slice?.fragment.request, `\`${step.component}\``),
        scenario: [
          `forwards from different components can overtake each other, so \`${step.component}\` could apply ${handlers} in the wrong order.`,
        ],
        help: `keep ${handlers} in one component.`,
      },
    ),
  ];
}
