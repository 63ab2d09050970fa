/** Requires the statements of a helper with several callers to move in the same way for all of them. */
import { handlersRunning } from "../../../analysis/slicing/executions.ts";
import type { PlacedSlice } from "../../../analysis/slicing/projectComponent.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { regionsIn } from "../../../model/effect.ts";
import { findHandler, type Role } from "../../../model/protocol.ts";
import { keyOf, type Span } from "../../../model/span.ts";
import { cannotSlice } from "../../wording.ts";

/** @param slices All slices that one rule moves in one step. */
export function refuseUnevenSlices(
  role: Role,
  component: string,
  slices: readonly PlacedSlice[],
): readonly Diagnostic[] {
  const refusals = slices.flatMap((one) => {
    const root = findHandler(role, one.handler)?.body?.root;
    const statements = root === undefined ? [] : regionsIn(root, one.slice.region.span);
    const isAlike = (name: string): boolean =>
      slices.some((other) => other.handler === name && textOf(other) === textOf(one));
    const other = statements.flatMap(({ span }) => handlersRunning(role, span)).find((name) => !isAlike(name));
    return other === undefined
      ? []
      : [refuseSharedStatement(role, component, one.handler, other, one.slice.region.span)];
  });
  return refusals.slice(0, 1);
}

/** Describes all that determines the generated call and the method that receives it. */
function textOf({ slice: { region, live, references, hoisted, probe, yields } }: PlacedSlice): string {
  return JSON.stringify([
    keyOf(region.span),
    region.uses.flatMap(({ name, binding }) => (binding === "sender" ? [name] : [])),
    live.map(({ name, type, columns, columnFacts }) => [name, type, columns, columnFacts.map((one) => one.type)]),
    references,
    probe,
    yields?.kind === "later" ? [yields.name, keyOf(yields.answer.span)] : yields,
    hoisted.map(({ name, operand }) => [name, keyOf(operand.span), operand.type]),
  ]);
}

export function refuseSharedStatement(
  role: Role,
  component: string,
  handler: string,
  other: string,
  span: Span,
): Diagnostic {
  return createDiagnostic("RVN209", cannotSlice(handler, component, `\`${other}\` runs the same statement`), span, {
    label: `this would not move in the same way for \`${other}\``,
    related: [
      { message: "this handler calls the same helper", span: findHandler(role, other)?.nameSpan ?? role.nameSpan },
    ],
    scenario: [
      "one forward would replace the statement for both handlers, with the same values and the same routing key.",
    ],
    help: `move the same statement for \`${other}\` too, or give that handler its own copy of the helper.`,
  });
}
