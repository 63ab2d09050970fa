import type { Edit } from "../diagnostics/diagnostic.ts";
import type { Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { insertAt, textOf, type FixContext } from "./candidate.ts";

/**
 * Adds an option such as `order: "any"` to a partitioned component: in its plan, or in the decorator of a service.
 * Returns undefined if the component is not partitioned.
 */
export function addOption(
  context: FixContext,
  role: Role,
  { into, span: options }: RequestedComponent,
  option: string,
): Edit | undefined {
  if (into === undefined) return undefined;
  const { file, end } = into.span;
  if (role.isService !== true) return insertAt(context, file, end, `, ${option}`);
  // The `into` of a service is implicit, and has the span of the whole decorator.
  if (options === undefined) return insertAt(context, file, end - ")".length, `{ ${option} }`);
  const written = textOf(context, options).replace(/[\s,]*\}$/, "");
  if (written === "{") return { span: options, newText: `{ ${option} }` };
  return insertAt(context, file, options.start + written.length, `, ${option}`);
}
