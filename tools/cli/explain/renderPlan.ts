/** Renders the components that the plan produces, with the justification for each rewrite. */
import { count, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { PlannedComponent, RolePlanSummary } from "../../../plugin/internal.ts";

export function renderPlan(roles: readonly RolePlanSummary[], colours: Colours): string {
  return roles
    .map(({ role, components, restarts }) =>
      [
        `Plan for ${colours.bold(role)}`,
        ...components.map((component) => renderComponent(component, colours)),
        wrap(restarts, "  "),
      ].join("\n"),
    )
    .join("\n\n");
}

function renderEntry(title: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [wrap(`${title}: ${items.join("; ")}`, "    ", "      ")];
}

function renderComponent(component: PlannedComponent, colours: Colours): string {
  const { name, handlers, forwards, partitions, keys, proofs } = component;
  const runs = [...handlers, ...forwards];
  const suffix = partitions > 1 ? ` (${count(partitions, "partition")})` : "";
  return [
    `  component ${colours.cyan(name)}${suffix}`,
    ...renderEntry("runs", runs.length === 0 ? ["nothing"] : runs),
    ...renderEntry("routes", keys),
    ...renderEntry("partitioned state", component.partitionedFields),
    ...renderEntry("replicated state", component.replicatedFields),
    ...renderEntry("runs on all partitions", component.replicatedHandlers),
    ...renderEntry("loans", component.loans ?? []),
    ...proofs.flatMap(({ rule, statement, facts }) => [
      wrap(`safe by ${rule}: ${statement}`, "    ", "      "),
      ...facts.map((fact) => wrap(`- ${fact}`, "      ", "        ")),
    ]),
  ].join("\n");
}
