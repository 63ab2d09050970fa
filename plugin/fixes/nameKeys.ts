/** Proposes per-handler keys, for a message that carries the key under a different column name. */
import { inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { Handler, Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import type { FixContext } from "./candidate.ts";
import { messageOf } from "../model/variants.ts";

export function nameKeys(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ role, component }) => {
    const { by } = component;
    const handler = role.handlers.find(({ payload, nameSpan }) => [payload?.span, nameSpan].includes(diagnostic.span));
    const [key, ...more] = by?.kind === "everywhere" ? by.key : [];
    if (handler === undefined || by === undefined) return [];
    if (key === undefined || key.kind === "pure" || more.length > 0) return [];
    const usual = key.kind === "sender" ? "from.id" : key.path.join(".");
    const others = handlersOf(role, component, context).filter(({ name }) => name !== handler.name);
    return columnsOf(handler).map((column) => {
      const keys = [...others.map(({ name }) => [name, usual] as const), [handler.name, column] as const];
      const written = keys
        .map(([name, key]) => `${name.includes(":") ? JSON.stringify(name) : name}: ${JSON.stringify(key)}`)
        .join(", ");
      return {
        title: `Route \`${handler.name}\` by \`${column}\` and the other messages by \`${usual}\``,
        edits: [{ span: by.span, newText: `{ ${written} }` }],
      };
    });
  });
}

function columnsOf({ payload, from }: Handler): readonly string[] {
  const columns = (payload?.columns ?? []).filter(({ keyable, optional }) => keyable && !optional);
  return [...columns.map(({ path }) => path.join(".")), ...(from === undefined ? [] : ["from.id"])];
}

/** Returns the message handlers whose messages or forwards the component may receive. */
function handlersOf(role: Role, component: RequestedComponent, { plans }: FixContext): readonly Handler[] {
  const messages = role.handlers.filter(({ trigger }) => trigger.kind === "message");
  const components = plans.find((plan) => plan.role === role.name)?.components ?? [];
  const named = (requested: RequestedComponent): readonly string[] =>
    (requested.moves ?? []).map(({ text }) => text.trim());
  if (component.moves === undefined) {
    const elsewhere = new Set(components.flatMap(named));
    return messages.filter(({ name }) => !elsewhere.has(name));
  }
  const moved = named(component);
  return messages.filter((handler) => {
    const fields = inferFootprint(role, handler).accesses.map(({ cell }) => cell.field);
    const isNamed = moved.some(
      (text) => text === handler.name || text === messageOf(handler) || text.startsWith(`${handler.name} `),
    );
    return isNamed || fields.some((field) => moved.includes(field));
  });
}
