/** Reports requests that are invalid under every rule. `readPlans` has already checked their syntax. */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { handlersNamed } from "../model/variants.ts";

export function validateComponent(
  protocol: Protocol,
  role: Role,
  component: RequestedComponent,
): readonly Diagnostic[] {
  const { name, nameSpan, by, into } = component;
  const diagnostics: Diagnostic[] = [];
  const className = role.name + name.charAt(0).toUpperCase() + name.slice(1);
  const taken = findRole(protocol, className);
  if (taken !== undefined) {
    diagnostics.push(
      createDiagnostic(
        "RVN450",
        `the class of component \`${name}\` would have the same name as the role \`${className}\``,
        nameSpan,
        {
          label: `this component's class is named \`${className}\``,
          help: "rename the component.",
          related: [{ message: "the role is declared here", span: taken.nameSpan }],
        },
      ),
    );
  }
  if (by !== undefined && into === undefined) {
    const message = `\`${name}\` has a key but no number of partitions`;
    diagnostics.push(createDiagnostic("RVN455", message, by.span, { label: "this key has no effect without `into`" }));
  }
  if (component.restart !== undefined && (into === undefined || component.ahead !== undefined)) {
    const details = { label: "this has no effect", help: "remove `restart`, or move it to a partitioned component." };
    diagnostics.push(
      createDiagnostic("RVN450", `\`${name}\` has no partitions with state`, component.restart, details),
    );
  }
  for (const { text, span } of component.borrows ?? []) {
    if (handlersNamed(role, text).length > 0) continue;
    const details = { label: "this names an unknown handler", help: `remove \`"${text}"\` from \`borrows\`.` };
    diagnostics.push(createDiagnostic("RVN450", `\`${role.name}\` has no handler \`${text}\``, span, details));
  }
  return diagnostics;
}
