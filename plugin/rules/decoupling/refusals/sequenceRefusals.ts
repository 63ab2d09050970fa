/** One order for everything exists only where everything comes from one component. */
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { names } from "../../../analysis/quote.ts";
import type { Decoupling, Part } from "../../rule.ts";
import type { Split } from "../../split.ts";
import { askedFor } from "../../wording.ts";

export function refuseTwoSequences(step: Decoupling, split: Split, from: readonly Part[]): readonly Diagnostic[] {
  const [slice] = split.slices;
  const places = names(from.map(({ name }) => name));
  const handlers = names([...new Set(split.slices.map(({ handler }) => handler))]);
  return [
    createDiagnostic(
      "RVN227",
      `\`${step.component}\` would be forwarded to from ${places === "" ? "no other component" : places}: ${handlers} have no order among themselves there.`,
      slice?.slice.region.span ?? step.role.nameSpan,
      {
        related: askedFor(slice?.part.request, `\`${step.component}\``),
        scenario: [
          `${handlers} run in ${places}, one after the other, and each forwards to \`${step.component}\`.`,
          "The second forward arrives first: what one node would have done last is done first.",
        ],
        help: `Keep ${handlers} in one component.`,
      },
    ),
  ];
}
