/**
 * Proposes edits to `moves`: add the conflicting handlers or fields, move only a handler's sends, or remove an entry.
 */
import { inferFootprint, usedFields } from "../analysis/footprints/inferFootprints.ts";
import { names as quoted } from "../analysis/quote.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { distinctBy } from "../model/lists.ts";
import type { Handler, Role } from "../model/protocol.ts";
import type { RequestedMove } from "../model/requestedPlan.ts";
import { contains, type Span } from "../model/span.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { insertAt, spanIn, type FixContext } from "./candidate.ts";
import { sendsOf, usersOf } from "../planner/steps.ts";

export function changeMoves(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ role, component: { moves } }) => {
    if (moves === undefined) return [];
    const moved = moves.map(({ text }) => text.trim());
    const locations = [diagnostic, ...diagnostic.related, ...(diagnostic.otherRefusals ?? [])].map(({ span }) => span);
    const involved = handlersAt(role, locations);
    const fields = fieldsAt(role, diagnostic.span);
    const users = usersOf(role, fields);
    const named = (handlers: readonly Handler[]): readonly string[] =>
      handlers.map(({ name }) => name).filter((name) => !moved.includes(name));
    const additions = distinct([named(involved), named(users), fields.filter((field) => !moved.includes(field))]);
    // Moving every handler that has state would only rename the role.
    const leavesSome = (names: readonly string[]): boolean =>
      usedFields(
        role,
        role.handlers.filter(({ name }) => !moved.includes(name) && !names.includes(name)),
      ).length > 0;
    return [
      ...additions.filter(leavesSome).flatMap((names) => addMoves(context, moves, names)),
      ...narrowings(moves, involved),
      ...moves.flatMap((move) => removeMove(context, moves, move, involved, fields)),
    ];
  });
}

function fieldsAt(role: Role, span: Span): readonly string[] {
  const accesses = role.handlers.flatMap((handler) => inferFootprint(role, handler).accesses);
  const touched = new Set(accesses.filter((access) => contains(span, access.span)).map(({ cell }) => cell.field));
  return role.fields.filter(({ name, is }) => is.kind === "state" && touched.has(name)).map(({ name }) => name);
}

/** Returns the handlers that contain one of the spans, directly or in a helper. */
function handlersAt(role: Role, locations: readonly Span[]): readonly Handler[] {
  return role.handlers.filter((handler) => {
    const { body } = handler;
    const inside = [...(body?.effects ?? []), ...(body?.reads ?? [])].map(({ span }) => span);
    return locations.some(
      (location) =>
        contains(handler.span, location) ||
        inside.some((span) => span.file === location.file && contains(location, span)),
    );
  });
}

function distinct(lists: readonly (readonly string[])[]): readonly (readonly string[])[] {
  return distinctBy(lists, (names) => names.toSorted().join()).filter(({ length }) => length > 0);
}

function addMoves(context: FixContext, moves: readonly RequestedMove[], names: readonly string[]): readonly Fix[] {
  const last = moves.at(-1)?.span;
  if (last === undefined) return [];
  const newText = names.map((name) => `, ${JSON.stringify(name)}`).join("");
  return [{ title: `Add ${quoted(names)} to \`moves\``, edits: [insertAt(context, last.file, last.end, newText)] }];
}

/**
 * Proposes to move a handler's sends instead of the handler. The values that they need are then computed beside the
 * state and forwarded.
 */
function narrowings(moves: readonly RequestedMove[], involved: readonly Handler[]): readonly Fix[] {
  return involved.flatMap((handler) => {
    const move = moves.find(({ text }) => text.trim() === handler.name);
    const names = sendsOf([handler]).map(({ name }) => name);
    if (move === undefined || names.length === 0) return [];
    return [
      {
        title: `Move only the sends of \`${handler.name}\``,
        edits: [{ span: move.span, newText: [...new Set(names)].map((name) => JSON.stringify(name)).join(", ") }],
      },
    ];
  });
}

function removeMove(
  context: FixContext,
  moves: readonly RequestedMove[],
  move: RequestedMove,
  involved: readonly Handler[],
  fields: readonly string[],
): readonly Fix[] {
  const name = move.text.trim();
  const isInvolved = fields.includes(name) || involved.some((handler) => handler.name === /^[\w$]+/.exec(name)?.[0]);
  return isInvolved && moves.length > 1
    ? [{ title: `Remove \`${name}\` from \`moves\``, edits: [without(context, moves, move)] }]
    : [];
}

/** Removes an entry and its comma from the list. */
function without(context: FixContext, moves: readonly RequestedMove[], { span }: RequestedMove): Edit {
  const next = moves.find((move) => move.span.start >= span.end)?.span;
  const previous = moves.findLast((move) => move.span.end <= span.start)?.span;
  const start = next === undefined ? (previous?.end ?? span.start) : span.start;
  return { span: spanIn(context, span.file, start, next?.start ?? span.end), newText: "" };
}
