/**
 * Requires the statements of a helper with several callers to move in the same way for all of them.
 *
 * Let two handlers send through one helper:
 *
 *     @On() open() { this.tell(1); }
 *     @On() close() { this.tell(-1); }
 *     private tell(step: number) { const n = (this.count += step); for (const c of this.clients) c.got({ n }); }
 *
 * Accepts `{ sender: { moves: ["open -> Client.got", "close -> Client.got"] } }`. Refuses
 * `{ sender: { moves: ["open -> Client.got"] } }` (RVN209), because the forward would replace the loop for `close` too.
 */
import { handlersRunning } from "../../../analysis/slicing/executions.ts";
import type { PlacedSlice } from "../../../analysis/slicing/projectComponent.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { printSend, regionsIn, type Region } from "../../../model/effect.ts";
import { findHandler, sendsIn, type Role } from "../../../model/protocol.ts";
import { keyOf, type Span } from "../../../model/span.ts";
import type { DecouplingStep } from "../../rule.ts";
import { cannotSlice, requestedAt } from "../../wording.ts";

/** @param slices All slices that one rule moves in one step. */
export function refuseUnevenSlices(
  { role, component, fragments }: DecouplingStep,
  slices: readonly PlacedSlice[],
): readonly Diagnostic[] {
  const refusals = slices.flatMap((moved) => {
    const statements = statementsOf(role, moved.handler, moved.slice.region.span);
    const isAlike = (name: string): boolean =>
      slices.some((other) => other.handler === name && textOf(other) === textOf(moved));
    const other = statements.flatMap(({ span }) => handlersRunning(role, span)).find((name) => !isAlike(name));
    if (other === undefined) return [];
    const { span } = moved.slice.region;
    const effects = statementsOf(role, other, span).flatMap((region) => region.effects);
    const sends = sendsIn(findHandler(role, other)).filter(({ id }) => effects.includes(id));
    const moves = sends.map((send) => printSend(other, send));
    const refusal = refuseSharedStatement(role, component, moved.handler, other, span);
    const request = fragments.find(({ handler }) => handler === moved.handler)?.request;
    const planEdits = moves.length === 0 ? [] : [{ kind: "move", component, moves } as const];
    return [{ ...refusal, related: [...refusal.related, ...requestedAt(request, "the move")], planEdits }];
  });
  return refusals.slice(0, 1);
}

/** Describes all that determines the generated call and the method that receives it. */
function textOf({ slice: { region, live, references, hoisted, probe, yields } }: PlacedSlice): string {
  return JSON.stringify([
    keyOf(region.span),
    region.uses.flatMap(({ name, binding }) => (binding === "sender" ? [name] : [])),
    live.map(({ name, type, columns, columnFacts }) => [name, type, columns, columnFacts.map((column) => column.type)]),
    references,
    probe,
    yields?.kind === "later" ? [yields.name, keyOf(yields.answer.span)] : yields,
    hoisted.map(({ name, operand }) => [name, keyOf(operand.span), operand.type]),
  ]);
}

/** @param edit A smaller change than a copy of the helper, if one is known. */
export function refuseSharedStatement(
  role: Role,
  component: string,
  handler: string,
  other: string,
  span: Span,
  edit?: string,
): Diagnostic {
  return createDiagnostic("RVN209", cannotSlice(handler, component, `\`${other}\` runs the same statement`), span, {
    label: `this would not move in the same way for \`${other}\``,
    related: [
      { message: "this handler calls the same helper", span: findHandler(role, other)?.nameSpan ?? role.nameSpan },
    ],
    scenario: [
      "one forward would replace the statement for both handlers, with the same values and the same routing key.",
    ],
    help: `${edit === undefined ? "" : `${edit}, or `}give \`${other}\` its own copy of the helper.`,
  });
}

function statementsOf(role: Role, handler: string, span: Span): readonly Region[] {
  const root = findHandler(role, handler)?.body?.root;
  return root === undefined ? [] : regionsIn(root, span);
}
