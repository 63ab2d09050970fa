import type { Edit } from "../diagnostics/diagnostic.ts";
import type { Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import { insertAt, spanIn, textOf, type FixContext } from "./candidate.ts";

/**
 * Adds an option such as `order: "any"` to a partitioned component: in its plan, or in the decorator of a service.
 * Returns undefined if the component is not partitioned.
 */
export function addOption(
  context: FixContext,
  role: Role,
  { into }: RequestedComponent,
  option: string,
): Edit | undefined {
  if (into === undefined) return undefined;
  const { file, end } = into.span;
  if (role.isService !== true) return insertAt(context, file, end, `, ${option}`);
  return addServiceOption(context, into.span, option);
}

export function addServiceOption(context: FixContext, decorator: Span, option: string): Edit {
  const span = argumentOfService(context, decorator);
  const written = textOf(context, span).replace(/[\s,]*\}[\s,]*$/, "");
  if (["", "{"].includes(written.trim())) return { span, newText: `{ ${option} }` };
  return insertAt(context, span.file, span.start + written.length, `, ${option}`);
}

/** Returns the span between the parentheses of `@Service(…)`. */
export function argumentOfService(context: FixContext, decorator: Span): Span {
  const start = decorator.start + textOf(context, decorator).indexOf("(") + 1;
  return spanIn(context, decorator.file, start, decorator.end - 1);
}
