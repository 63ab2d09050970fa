/** Checks the assumptions that `@Determines` declares against the messages of a run. */
import { describeDependencies } from "../../../decorators/markers.ts";
import type { Dependency } from "../../../decorators/markerTypes.ts";
import { decodePayload, printPayload } from "../../../runtime/index.ts";
import type { LogicalMessage, SimulatedRun } from "../../simulator/index.ts";
import { columnAt, printDeterminant } from "../../simulator/workload/assumptions.ts";
import { describeMessage } from "../describe.ts";
import type { Problem } from "../verdict.ts";

/**
 * Finds the first two messages to the handlers of one declaration, at one node, that agree on a determinant but differ
 * on its dependent column. Routing relies on the assumption, so this violation takes precedence over the differences
 * that it causes.
 */
export function findViolatedAssumption(run: SimulatedRun): Problem | undefined {
  const first = new Map<string, LogicalMessage>();
  for (const { cause } of run.activations) {
    if (cause.kind !== "message") continue;
    const { message } = cause;
    for (const dependency of assumptionsAbout(run, message)) {
      const { from, to, handlers } = dependency;
      const name = [
        message.to.role,
        message.to.id,
        handlers,
        from,
        to,
        ...from.map((column) => printDeterminant(columnOf(message, column))),
      ].join("\n");
      const earlier = first.get(name);
      if (earlier === undefined) first.set(name, message);
      else if (printPayload(columnOf(earlier, to)) !== printPayload(columnOf(message, to)))
        return describe(dependency, earlier, message);
    }
  }
  return undefined;
}

function assumptionsAbout({ deployment }: SimulatedRun, { to, handler }: LogicalMessage): readonly Dependency[] {
  const role = deployment.roles.get(to.role);
  return role === undefined ? [] : describeDependencies(role.roleClass, handler);
}

function columnOf({ from, payload }: LogicalMessage, column: string): unknown {
  if (column === "from.id") return from.id;
  return columnAt(decodePayload(payload), column.split("."));
}

function describe({ from, to }: Dependency, earlier: LogicalMessage, later: LogicalMessage): Problem {
  const node = `${later.to.role} ${later.to.id}`;
  return {
    kind: "assumption",
    handler: `${later.to.role}.${later.handler}`,
    summary: `@Determines(${JSON.stringify(from.length === 1 ? from[0] : from)}, "${to}") on ${later.to.role}.${later.handler} is violated: two messages to ${later.to.id} have the same ${from.join(" and ")} but a different ${to}.`,
    trace: [earlier, later].map((message) => `${node} handled ${describeMessage(message)} from ${message.from.id}`),
  };
}
