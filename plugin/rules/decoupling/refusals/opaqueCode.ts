/** What the analysis does not understand may touch every field of its class, so it stays with whatever uses one. */
import { inferFootprint, type Footprint } from "../../../analysis/footprints/inferFootprints.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { findHandler } from "../../../model/protocol.ts";
import { contains } from "../../../model/span.ts";
import type { Decoupling } from "../../rule.ts";
import { originalOf } from "./dependentComponents.ts";
import type { Half, Split } from "../../split.ts";
import { askedFor } from "../../wording.ts";

/** Refuses to separate a handler that is not understood from one that uses any field of the class. */
export function refuseOpaque(
  step: Decoupling,
  moved: readonly Footprint[],
  staying: readonly Footprint[],
  other: string,
): readonly Diagnostic[] {
  const pairs = [
    ...moved.map((opaque) => ({ dark: opaque, user: staying.find(usesFields) })),
    ...staying.map((opaque) => ({ dark: opaque, user: moved.find(usesFields) })),
  ];
  const troubles = pairs.flatMap(({ dark, user }) => {
    const [why] = dark.opaque;
    return why === undefined || user === undefined ? [] : [{ dark, user, why }];
  });
  const distinct = troubles.filter(({ why }, i) => troubles.findIndex((one) => contains(one.why.span, why.span)) === i);
  return distinct.flatMap(({ dark, user, why }) => {
    const named = findHandler(step.role, user.handler);
    const field = user.uses[0] ?? user.accesses[0]?.cell.field;
    const what = field === undefined ? "the state" : `\`${field}\``;
    const isOne = dark.handler === user.handler;
    const apart = isOne ? "split" : `separated from \`${user.handler}\``;
    const both = isOne ? `all of \`${dark.handler}\`` : `\`${dark.handler}\` and \`${user.handler}\``;
    return [
      createDiagnostic(
        "RVN212",
        `\`${dark.handler}\` cannot be ${apart}: the analysis does not follow ${why.why}, so ` +
          `\`${dark.handler}\` may touch any field${field === undefined ? "" : `, ${what} too`}, ${field === undefined ? `and so may \`${user.handler}\`` : `which \`${user.handler}\` uses`}. ` +
          `(The plan puts one in \`${step.component}\` and the other in \`${other}\`.)`,
        why.span,
        {
          related: [
            ...(named === undefined
              ? []
              : [
                  {
                    message: `\`${user.handler}\` ${field === undefined ? "may use any of them" : `uses ${what}`}.`,
                    span: named.nameSpan,
                  },
                ]),
            ...askedFor(step.handlers[0]?.request, `\`${step.component}\``),
          ],
          scenario: [
            `Suppose that this expression changes ${what}.`,
            `In one node \`${user.handler}\` sees the change; in another component it has its own ${field === undefined ? "state" : what} and does not.`,
          ],
          help: `Write it so that it can be followed, or keep ${both} in one component.`,
        },
      ),
    ];
  });
}

/** The same for the halves of a split. */
export function refuseOpaqueComponents(step: Decoupling, split: Split): readonly Diagnostic[] {
  const { senders, receiver } = split;
  const footprints = ({ role }: Half): readonly Footprint[] =>
    role.handlers.map((handler) => ({
      ...inferFootprint(role, handler),
      handler: originalOf(split, handler.name),
    }));
  return senders.flatMap((sender) => refuseOpaque(step, footprints(receiver), footprints(sender), sender.component));
}

/** Configuration counts: what is not understood may assign it. */
function usesFields({ uses, opaque: everything }: Footprint): boolean {
  return uses.length > 0 || everything.length > 0;
}
