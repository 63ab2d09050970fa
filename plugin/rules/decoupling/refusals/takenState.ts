/**
 * A moved handler takes its state along. A refusal about that state begins at the access that has taken it.
 *
 * This file decides nothing: it adds one step to the path of another refusal.
 *
 * `{ other: { moves: ["give"] } }` does not name `total`, so its refusal (RVN218) first shows that `give` takes it
 * along:
 *
 *     @On() order(m: object, from: Ref<Client>) { this.total += 1; from.got({ n: ++this.count }); }
 *     @On() give(m: object, from: Ref<Client>) { this.total += 10; from.got({ n: this.total }); }
 */
import { accessesBy } from "../../../analysis/footprints/inferFootprints.ts";
import { clearestAccess } from "../../../analysis/footprints/ties.ts";
import { withEarlierStep } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { catalog } from "../../../diagnostics/catalog.ts";
import { overlap } from "../../../model/span.ts";
import { statefulFragments, type DecouplingStep } from "../../rule.ts";
import { verbOf } from "../../wording.ts";

/** @param named The fields that the plan moves itself. */
export function withTakenState(step: DecouplingStep, named: readonly string[], refusal: Diagnostic): Diagnostic {
  const { role, handlers, component } = step;
  // The path of an alias begins at its cause already.
  if (catalog[refusal.code].reportsOpacity === true && refusal.step !== undefined) return refusal;
  const forwarding = statefulFragments(step).flatMap(({ handler }) => accessesBy(role, handler));
  const concerned = [refusal, ...refusal.related]
    .flatMap(({ span }) => forwarding.filter((access) => overlap(span, access.span)))
    .map(({ cell }) => cell.field)
    .filter((field) => step.owned.includes(field) && !named.includes(field));
  const moved = handlers.flatMap(({ handler }) => accessesBy(role, handler));
  const taker = concerned[0] === undefined ? undefined : clearestAccess(moved, concerned[0]);
  if (taker === undefined) return refusal;
  const what = `\`${taker.handler}\` ${verbOf(taker)} \`${taker.cell.field}\`, which therefore moves to \`${component}\``;
  return withEarlierStep(refusal, { what, span: taker.span });
}
