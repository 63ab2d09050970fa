import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { memberOfField } from "../../model/protocol.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { durableWritesOf } from "./startupDurability.ts";

/**
 * Keeps the properties of a durable helper object in one component. The log stores the object as a whole, so two components
 * would each store a copy in which only their own properties are current, and no later plan could tell which.
 */
export const durableHelpers: CompositionRule = {
  name: "durable helpers",
  precondition: "One component writes all properties of a durable object.",
  needsValidPlan: true,
  check,
};

function check({ role, components }: Composition): readonly Diagnostic[] {
  const writes = components
    .flatMap((component) => durableWritesOf(role, component, components))
    .flatMap(({ component, effect }) =>
      effect.kind === "write" && effect.forgets !== true
        ? [{ component, field: effect.cell.field, span: effect.span }]
        : [],
    );
  for (const { component, field, span } of writes) {
    const member = memberOfField(field);
    const other = writes.find(
      (one) => one.component !== component && one.field !== field && memberOfField(one.field) === member,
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
