/**
 * Keeps the properties of a durable helper object in one component. The log stores the object as a whole, so two
 * components would each store a copy in which only their own properties are current, and no later plan could tell
 * which.
 *
 * Let `ledger` and `members` be durable instances of a class with two sets. Accepts `{ desk: { moves: ["join"] } }`
 * for:
 *
 *     @On() lend(m: { id: string }) { this.ledger.books.add(m.id); }
 *     @On() join(m: { id: string }) { this.members.readers.add(m.id); }
 *
 * Refuses it (RVN183) if both handlers write the same object:
 *
 *     @On() join(m: { id: string }) { this.ledger.readers.add(m.id); }
 *
 * A property that no handler writes is read only there, too. An earlier version may have stored another value than the
 * initial one.
 */
import { workOf } from "../../analysis/slicing/work.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Forward } from "../../model/component.ts";
import { findHandler, memberOfField } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { durableWritesOf } from "./startupDurability.ts";

export const durableHelpers: CompositionRule = {
  name: "durable helpers",
  needsValidPlan: true,
  check: (composition) => [...checkWrites(composition), ...checkConstants(composition)].slice(0, 1),
};

function checkWrites({ role, components }: Composition): readonly Diagnostic[] {
  const writes = components
    .flatMap((component) => durableWritesOf(role, component, components))
    .flatMap(({ component, effect }) =>
      effect.kind === "write" ? [{ component, field: effect.cell.field, span: effect.span }] : [],
    );
  for (const { component, field, span } of writes) {
    const member = memberOfField(field);
    const other = writes.find(
      (write) => write.component !== component && write.field !== field && memberOfField(write.field) === member,
    );
    if (other === undefined) continue;
    return [
      createDiagnostic("RVN183", `cannot divide the durable object \`${member}\` between two components`, other.span, {
        label: `\`${other.component}\` writes \`${other.field}\``,
        related: [{ message: `\`${component}\` writes \`${field}\``, span }],
        scenario: [
          "the log stores the object as a whole, so each component would store a stale copy of the other's part.",
        ],
      }),
    ];
  }
  return [];
}

function checkConstants({ role, components }: Composition): readonly Diagnostic[] {
  return components.flatMap((component) => {
    const work = workOf(role, { role: role.name, components }, component);
    const stored = work.flatMap(({ fields }) => [...fields].map(memberOfField));
    const reads = work.flatMap(({ name, handler, forwards }) => {
      const slice = component.forwards.find((forward) => forward.name === name && forward.handler === handler);
      return (findHandler(role, handler)?.body?.storedConstants ?? []).filter(({ span, stack }) => {
        const isMovedBy = (forward: Forward): boolean => moves(forward, [...stack, span]);
        return (slice === undefined || isMovedBy(slice)) && !forwards.some(isMovedBy);
      });
    });
    return reads
      .filter(({ field }) => !stored.includes(memberOfField(field)))
      .map(({ field, span }) =>
        createDiagnostic(
          "RVN183",
          `\`${component.name}\` would read the durable \`${field}\` without storing it`,
          span,
          {
            label: "no handler writes this",
            scenario: ["the original reads the value in its log, and this component would read the initial value."],
            help: `keep \`${field}\` in a field without \`@Durable()\`, or read it in a component that writes \`${memberOfField(field)}\`.`,
          },
        ),
      );
  });
}

/** Tests whether the receiver of a forward evaluates the expression that a chain of calls leads to. */
function moves({ region, hoisted }: Forward, chain: readonly Span[]): boolean {
  const passes = (outer: Span): boolean => chain.some((span) => contains(outer, span));
  return passes(region) && !hoisted.some(({ operand }) => passes(operand.span));
}
