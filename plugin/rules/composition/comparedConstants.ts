/**
 * Keeps the code of a role together if it compares its state with a constant by identity. The result depends on whether the
 * runtime lends a view. That in turn depends on the other fields of the class, and on what the activation has stored so far.
 * A partition has all fields that the handlers use, and runs each keyed activation as a whole. With `@Forget`, the role is opaque.
 */
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { CompositionRule } from "../rule.ts";

export const comparedConstants: CompositionRule = {
  name: "compared constants",
  precondition:
    "A role that compares its state with a constant by identity divides neither its class nor an activation.",
  needsValidPlan: true,
  check: ({ role: { name, comparedConstant }, components }) => {
    const isDivided =
      components.length > 1 || components.some(({ partitioning }) => partitioning?.replication !== undefined);
    if (comparedConstant === undefined || !isDivided) return [];
    return [
      createDiagnostic("RVN207", `cannot divide \`${name}\`: it depends on object identity`, comparedConstant, {
        label: "this compares a part of the state with a constant by identity",
        scenario: ["a component could receive a view of the constant where the original receives the constant itself."],
        help: "compare a property that identifies the constant, or store that property instead.",
      }),
    ];
  },
};
