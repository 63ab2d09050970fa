/** Renders the state and handlers of each role. */
import type { Colours } from "../../../plugin/diagnostics/index.ts";
import type { FieldDescription, HandlerDescription, RoleDescription } from "../../../plugin/internal.ts";

/** @param showsEffects Lists every effect with its guard, instead of the footprint. */
export function renderRoles(roles: readonly RoleDescription[], showsEffects: boolean, colours: Colours): string {
  return roles.map((role) => renderRole(role, showsEffects, colours)).join("\n\n");
}

function renderRole(role: RoleDescription, showsEffects: boolean, colours: Colours): string {
  const outside = role.external ? colours.dim(" (external)") : "";
  return [
    `${colours.bold(role.name)}${outside}  ${colours.dim(role.place)}`,
    ...renderFields("state", role.state),
    ...renderFields("configuration", role.configuration),
    ...role.handlers.flatMap((handler) => renderHandler(handler, showsEffects, colours)),
  ].join("\n");
}

function renderFields(title: string, fields: readonly FieldDescription[]): readonly string[] {
  return fields.map(({ name, is }, i) => entry(2, i === 0 ? title : "", `${name}: ${is}`));
}

function renderHandler(handler: HandlerDescription, showsEffects: boolean, colours: Colours): readonly string[] {
  const footprint = [
    ...list("reads", handler.reads),
    ...list("writes", handler.writes),
    ...list("sends", handler.sends),
    ...list("calls stage", handler.stages ?? []),
  ];
  return [
    `  ${colours.cyan(handler.signature)}`,
    ...(showsEffects ? list("effects", handler.effects) : footprint),
    ...list("may throw", handler.mayThrow),
    ...list("opaque", handler.opaque),
  ];
}

function list(title: string, entries: readonly string[]): readonly string[] {
  return entries.map((text, i) => entry(4, i === 0 ? title : "", text));
}

const TITLE_WIDTH = 16;

function entry(indent: number, title: string, text: string): string {
  return `${" ".repeat(indent)}${title.padEnd(TITLE_WIDTH - indent)}${text}`;
}
