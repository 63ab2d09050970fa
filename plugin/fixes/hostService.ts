/** Proposes the options that make a service hosted, for one that cannot run plain. */
import { names } from "../analysis/quote.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { isSameSpan } from "../model/span.ts";
import { addServiceOption } from "./addOption.ts";
import type { FixContext } from "./candidate.ts";

export function hostService({ code, span }: Diagnostic, context: FixContext): readonly Fix[] {
  return context.services.flatMap((service): readonly Fix[] => {
    if (!("refusals" in service) || !service.refusals.some((refusal) => isSameSpan(refusal.span, span))) return [];
    const add = (option: string, title: string): Fix => ({
      title,
      edits: [addServiceOption(context, service.decorator, option)],
      clears: service.span,
    });
    const hosting = add(
      "hosted: true",
      `Add \`hosted: true\` to \`${service.name}\`, which then follows the rules of roles`,
    );
    const methods = [...new Set(service.refusals.flatMap(({ method }) => method ?? []))];
    if (methods.length === 0 || !["RVN303", "RVN305"].includes(code)) return [hosting];
    const borrowing = add(
      `borrows: [${methods.map((method) => JSON.stringify(method)).join(", ")}]`,
      `Let ${names(methods)} borrow, which pauses all partitions and may be slower than the plain class`,
    );
    // Only the author knows whether those methods are rare.
    return [hosting, { ...borrowing, addsAssumption: true }];
  });
}
