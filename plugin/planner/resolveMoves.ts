/** Resolves the names in a plan's `moves` to handlers, sends and fields. */
import { ALL_INITIAL_TIMERS, isInitialTimer } from "../../decorators/conventions.ts";
import { inferEffectFootprint, inferFootprint, stateFields } from "../analysis/footprints/inferFootprints.ts";
import { names } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../diagnostics/diagnostic.ts";
import { nearestName } from "../diagnostics/nearestName.ts";
import { printReason } from "../model/reason.ts";
import { printSend } from "../model/effect.ts";
import { findHandler, sendsIn, type Field, type Handler, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedMove } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import type { MovedHandler, MovedFragment } from "../rules/rule.ts";
import { headline, relatedAt } from "../rules/wording.ts";
import { handlersNamed } from "../model/variants.ts";

export interface ResolvedComponent {
  readonly request: RequestedComponent;
  readonly handlers: readonly MovedHandler[];
  /** Handlers that move whole because all their effects concern the named fields. */
  readonly taken: readonly MovedHandler[];
  readonly sends: readonly MovedFragment[];
  readonly fields: readonly { readonly name: string; readonly request: Span | undefined }[];
}

/** One piece of code that a name in `moves` refers to. */
type Target =
  | { readonly kind: "handler"; readonly handler: string; readonly move: RequestedMove }
  | { readonly kind: "send"; readonly handler: string; readonly effect: number; readonly move: RequestedMove }
  | {
      readonly kind: "field";
      readonly handler: string;
      readonly field: string;
      readonly effects: readonly number[];
      readonly move: RequestedMove;
    };

export function resolveMoves(
  role: Role,
  components: readonly RequestedComponent[],
): { readonly components: readonly ResolvedComponent[]; readonly diagnostics: readonly Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  const resolved = components.map((request) => {
    const targets = (request.moves ?? []).flatMap((move) => {
      const result = resolveMove(role, move);
      if (!("diagnostic" in result)) return result.targets;
      diagnostics.push(result.diagnostic);
      return [];
    });
    return { request, targets };
  });
  const gathered = resolved.map(({ request, targets }) => ({ request, ...gather(role, targets) }));
  diagnostics.push(
    ...repetitions(
      resolved.flatMap(({ request, targets }) => targets.map((target) => ({ component: request.name, ...target }))),
    ),
    ...takenTwice(gathered),
  );
  return { components: gathered, diagnostics };
}

function resolveMove(
  role: Role,
  move: RequestedMove,
): { readonly targets: readonly Target[] } | { readonly diagnostic: Diagnostic } {
  const text = move.text.trim();
  if (text.includes("->")) return resolveSend(role, move);
  // Whether the intervals have numbers depends on the other handlers, so this name always stands for all of them.
  const handlers =
    text === ALL_INITIAL_TIMERS ? role.handlers.filter(({ name }) => isInitialTimer(name)) : handlersNamed(role, text);
  if (handlers.length > 0) return { targets: handlers.map(({ name }) => ({ kind: "handler", handler: name, move })) };
  const field = role.fields.find(({ name }) => name === text);
  if (field === undefined) return { diagnostic: unknownMove(role, move, text) };
  const parts = role.fields.filter(
    ({ name, is }) => is.kind === "state" && (name === text || name.startsWith(`${text}.`)),
  );
  if (parts.length === 0) {
    const { kind, note, help } = describeImmovable(role, field);
    return {
      diagnostic: createDiagnostic("RVN450", `cannot move \`${text}\`: it is ${kind}`, move.span, {
        label: "this field cannot move",
        scenario: [note],
        help,
        related: [{ message: `\`${text}\` is declared here`, span: field.nameSpan }],
      }),
    };
  }
  const targets = role.handlers.flatMap((handler): readonly Target[] => {
    const footprint = inferFootprint(role, handler);
    return parts
      .filter(({ name }) => stateFields(footprint).includes(name))
      .map(({ name }) => ({
        kind: "field",
        handler: handler.name,
        field: name,
        effects: effectsOn(handler, name),
        move,
      }));
  });
  return { targets };
}

/** Explains why a field that is not state cannot be moved. */
function describeImmovable(
  role: Role,
  { is }: Field,
): { readonly kind: string; readonly note: string; readonly help: string } {
  switch (is.kind) {
    case "journal":
      return {
        kind: "a journal",
        note: "each component that appends to a journal has its own.",
        help: "move the handlers that append to it.",
      };
    case "timers":
      return {
        kind: "a set of timers",
        note: "a timer belongs to the handlers that arm it.",
        help: "move the handlers that arm these timers.",
      };
    case "state":
    case "configuration":
    case "peers":
    case "peer":
    case "self":
      return {
        kind: "configuration",
        note: `no handler of \`${role.name}\` changes it, so every component already has it.`,
        help: "name the handlers to move, or a field that they change.",
      };
  }
}

/** Returns the writes to a field, and the sends that the field guards or feeds. */
function effectsOn({ body }: Handler, field: string): readonly number[] {
  return (body?.effects ?? [])
    .filter((effect) => {
      const { reads, writes } = inferEffectFootprint(effect);
      return writes?.field === field || (effect.kind === "send" && reads.some(({ cell }) => cell.field === field));
    })
    .map(({ id }) => id);
}

const SEND =
  /^([\p{IDC}$]+(?:[:#][\p{IDC}$\-]+)?)\s*->\s*([\p{IDC}$]+(?:\s*\|\s*[\p{IDC}$]+)*)\.([\p{IDC}$]+)\s*(?:#(\d+))?$/u;

function resolveSend(
  role: Role,
  move: RequestedMove,
): { readonly targets: readonly Target[] } | { readonly diagnostic: Diagnostic } {
  const [, from = "", roles = "", message = "", ordinal = "1"] = SEND.exec(move.text.trim()) ?? [];
  const handler = findHandler(role, from);
  if (handler === undefined) return { diagnostic: unknownMove(role, move, from === "" ? move.text : from) };
  const receivers = roles.split("|").map((name) => name.trim());
  const found = sendsIn(handler).find(
    (send) =>
      send.message === message &&
      send.ordinal === Number(ordinal) &&
      receivers.every((name) => send.roles.includes(name)),
  );
  if (found !== undefined) return { targets: [{ kind: "send", handler: from, effect: found.id, move }] };
  const known = sendsIn(handler).map((send) => printSend(handler.name, send));
  // The cause of opaque code is reported in only one of the handlers that reach it.
  const [unknown] = [handler, ...role.handlers].flatMap((suspect) => inferFootprint(role, suspect).opaque);
  const help = helpForUnknownSend(move, from, known, unknown !== undefined);
  return {
    diagnostic: createDiagnostic(
      "RVN450",
      unknown === undefined ? `\`${from}\` has no such send` : `Riven finds no such send in \`${from}\``,
      move.span,
      {
        help,
        scenario:
          unknown === undefined
            ? []
            : [`the analysis may miss sends, because it does not follow ${printReason(unknown.why)}.`],
        related: [
          { message: `\`${from}\` is declared here`, span: handler.nameSpan },
          ...relatedAt(unknown?.span, "this code is opaque"),
        ],
      },
    ),
  };
}

function helpForUnknownSend(move: RequestedMove, handler: string, known: readonly string[], isOpaque: boolean): string {
  const suggestion = nearestName(move.text.trim(), known);
  if (suggestion !== undefined) return `did you mean \`${suggestion}\`?`;
  if (isOpaque) return "send the message outside the opaque code, or move the whole handler.";
  if (known.length === 0) return `remove this entry, because \`${handler}\` sends nothing.`;
  return `name one of its sends: ${names(known, "or")}.`;
}

function helpForUnknownName(role: Role, name: string, known: readonly string[]): string {
  const suggestion = nearestName(name, known);
  if (suggestion !== undefined) return `did you mean \`${suggestion}\`?`;
  if (known.length === 0) return `remove this entry; \`${role.name}\` has no handlers or state.`;
  return `name one of ${names(known, "or")}.`;
}

function unknownMove(role: Role, move: RequestedMove, name: string): Diagnostic {
  const state = role.fields.filter(({ is }) => is.kind === "state").map((field) => field.name);
  const handlers = role.handlers.map((handler) => handler.name);
  const isMethod = role.members.some((member) => member.name === name);
  const help = isMethod
    ? `put \`@Stage()\` on the method \`${name}\`, so that it can move.`
    : helpForUnknownName(role, name, [...new Set([...handlers, ...(role.stages ?? []), ...state])]);
  const message = headline(`\`${role.name}\` has no handler or field \`${name}\``, "unknown handler or field");
  const whole = handlers.find((handler) => name.startsWith(`${handler}:`));
  return createDiagnostic("RVN450", message, move.span, {
    label: "unknown name",
    scenario:
      whole === undefined
        ? []
        : [`\`${whole}\` has variants only if its payload is a union of object types that it treats differently.`],
    related: [{ message: `\`${role.name}\` is declared here`, span: role.nameSpan }],
    help,
  });
}

/** Groups a component's targets by handler. A handler moves whole if the named fields take all its effects. */
function gather(role: Role, targets: readonly Target[]): Omit<ResolvedComponent, "request"> {
  const handlers: MovedHandler[] = [];
  const taken: MovedHandler[] = [];
  const sends: MovedFragment[] = [];
  for (const handler of role.handlers) {
    const own = targets.filter((target) => target.handler === handler.name);
    const whole = own.find(({ kind }) => kind === "handler");
    const field = own.find((target) => target.kind === "field");
    const single = own.filter((target) => target.kind === "send");
    const fieldEffects = own.flatMap((target) => (target.kind === "field" ? target.effects : []));
    const effects = new Set([...fieldEffects, ...single.map(({ effect }) => effect)]);
    const [first] = single;
    if (whole !== undefined) handlers.push({ handler: handler.name, request: whole.move.span });
    else if (field !== undefined && handler.body?.effects.every(({ id }) => effects.has(id)) === true) {
      taken.push({ handler: handler.name, request: field.move.span });
    } else if (first !== undefined) {
      sends.push({
        handler: handler.name,
        effects: [...new Set(single.map(({ effect }) => effect))],
        field: undefined,
        request: first.move.span,
      });
    }
  }
  const fields = new Map(
    targets.flatMap((target) => (target.kind === "field" ? [[target.field, target.move.span] as const] : [])),
  );
  return { handlers, taken, sends, fields: [...fields].map(([name, request]) => ({ name, request })) };
}

/**
 * Reports code that is moved twice. Naming both a field and its handlers for one component is redundant but allowed.
 */
function repetitions(all: readonly (Target & { readonly component: string })[]): readonly Diagnostic[] {
  return all.flatMap((later, i) => {
    const earlier = all.slice(0, i).find((target) => overlaps(target, later));
    if (earlier === undefined) return [];
    const name = later.kind === "send" ? later.move.text.trim() : later.handler;
    const where =
      earlier.component === later.component ? "twice" : `to \`${earlier.component}\` and to \`${later.component}\``;
    const first =
      earlier.kind === "field"
        ? `this field takes code of \`${earlier.handler}\` to \`${earlier.component}\``
        : `first moved to \`${earlier.component}\` here`;
    return [movedTwice(name, where, later.move.span, { message: first, span: earlier.move.span })];
  });
}

/** Reports a handler that one component names while the fields of another take all its effects. */
function takenTwice(components: readonly ResolvedComponent[]): readonly Diagnostic[] {
  return components.flatMap(({ request, taken }) =>
    taken.flatMap((whole) => {
      const other = components.find(
        (component) =>
          component.request !== request && component.handlers.some(({ handler }) => handler === whole.handler),
      );
      const named = other?.handlers.find(({ handler }) => handler === whole.handler);
      if (other === undefined || named?.request === undefined || whole.request === undefined) return [];
      const where = `to \`${other.request.name}\` and to \`${request.name}\``;
      return [
        movedTwice(whole.handler, where, whole.request, {
          message: `first moved to \`${other.request.name}\` here`,
          span: named.request,
        }),
      ];
    }),
  );
}

function movedTwice(name: string, where: string, span: Span, earlier: Related): Diagnostic {
  const message = headline(`the plan moves \`${name}\` ${where}`, "the plan moves the same code twice");
  return createDiagnostic("RVN450", message, span, {
    label: "moved again here",
    help: "remove one of the two entries.",
    related: [earlier],
  });
}

function overlaps(
  earlier: Target & { readonly component: string },
  later: Target & { readonly component: string },
): boolean {
  if (earlier.handler !== later.handler) return false;
  const sameComponent = earlier.component === later.component;
  if (earlier.kind === "field" || later.kind === "field") {
    if (sameComponent) return false;
    // A send may leave any handler, including one whose field moves elsewhere.
    if (earlier.kind === "send" || later.kind === "send") return false;
    // A field's effects may leave a handler that has already moved, and different fields may go to different
    // components.
    if (earlier.kind === "field" && later.kind === "field") {
      return earlier.effects.some((id) => later.effects.includes(id));
    }
    return earlier.kind === "field";
  }
  if (earlier.kind === "handler" && later.kind === "handler") return true;
  if (earlier.kind === "send" && later.kind === "send") return earlier.effect === later.effect;
  return sameComponent;
}
