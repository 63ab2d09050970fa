/**
 * Gives each field that changes a single owner. Every other argument assumes that conflict order arises only within a
 * component. A step compares just the components that it separates, so this rule compares the final code of all of
 * them.
 *
 * Accepts `{ a: { moves: ["stats"] }, b: { moves: ["get"] } }` here, where `get` forwards its last statement to `a`:
 *
 *     @Ask() put() { return ++this.count; }
 *     @Ask() stats() { return this.total; }
 *     @On() get(m: object, from: Ref<Client>) { from.got({ n: ++this.hits }); this.total += 1; }
 *
 * Refuses it (RVN216) if that forward would read `count` in `a`, while `put` writes it in `main`:
 *
 *     @On() get(m: object, from: Ref<Client>) { from.got({ n: ++this.hits }); this.total += this.count; }
 *
 * The plans of these examples declare the network unordered.
 */
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { neededInBoth, verbOf } from "../wording.ts";

export const soleOwner: CompositionRule = {
  name: "sole owner",
  needsValidPlan: true,
  check,
};

function check({ components, codeOf }: Composition): readonly Diagnostic[] {
  if (components.length === 1) return [];
  const accesses = components.flatMap(({ name }) => {
    const code = codeOf(name);
    return code.handlers.flatMap((handler) =>
      inferFootprint(code, handler).accesses.map((access) => ({ ...access, name })),
    );
  });
  for (const write of accesses.filter((access) => access.write !== undefined)) {
    const { field } = write.cell;
    const other = accesses.find(({ cell, name }) => cell.field === field && name !== write.name);
    if (other === undefined) continue;
    const message = neededInBoth(field, other.name, write.name);
    return [
      createDiagnostic("RVN216", message, other.span, {
        label: `this ${verbOf(other)} \`${field}\` in \`${other.name}\``,
        related: [{ message: `this ${verbOf(write)} it in \`${write.name}\``, span: write.span }],
        scenario: [`\`${other.name}\` would have its own copy of \`${field}\`, which misses this write.`],
        help: `merge \`${other.name}\` and \`${write.name}\`.`,
      }),
    ];
  }
  return [];
}
