/**
 * Decides whether the analysis has described a handler exactly, or has only summarised it. An analysis that relies on
 * guards, regions or the distinctness of cells takes `Exact` code, which only the functions of this file return.
 *
 * Accepted by `exactly`, because the one exception comes before every effect:
 *
 *     @On() put(m: { id: string; text: string }) { const n = BigInt(m.text); this.seen.add(m.id); this.big = n; }
 *
 * Refused, because the first write may happen without the second, although their guards are equal:
 *
 *     @On() put(m: { id: string; text: string }) { this.seen.add(m.id); this.big = BigInt(m.text); }
 */
import type { HandlerBody, OpaqueConstruct } from "./effect.ts";
import type { Handler, Role } from "./protocol.ts";
import { hasKind, type ReasonKind } from "./reason.ts";

declare const EXACT: unique symbol;

const LATE_THROW = {
  what: "an exception that may follow an effect",
  fix: "evaluate whatever may throw before the handler's first write or send",
};

type Code = HandlerBody | Handler | Role;

/** Code in which every effect happens if and only if its guard holds, unless an exception has ended the handler. */
export type Exact<T extends Code> = T extends Role
  ? Omit<Role, "handlers"> & { readonly handlers: readonly Exact<Handler>[] }
  : T extends Handler
    ? Omit<Handler, "body"> & { readonly body: Exact<HandlerBody> | undefined }
    : HandlerBody & { readonly [EXACT]: true };

/** The first construct that prevents an exact analysis. For a handler or a role, `handler` says where it is. */
export type Inexact<T extends Code = Handler> = OpaqueConstruct &
  (T extends HandlerBody ? unknown : { readonly handler: string });

/**
 * Returns a body, a handler or a role unchanged if all of it is exact, and otherwise the reason to refuse it. A late
 * throw site is such a reason, so an activation has either all effects whose guards hold, or none.
 *
 * @example
 * const exact = exactly(role);
 * if ("why" in exact) return refuse(exact.why, exact.span);
 */
export function exactly<T extends Code>(code: T): Exact<T> | Inexact<T>;
export function exactly(code: Code): Code | OpaqueConstruct {
  return refuseFirst(code, (body) => findSummary(body) ?? findLateThrow(body));
}

/**
 * Like {@link exactly}, but admits late throw sites. A guard is then necessary for its effect, but not sufficient: in
 * `a(); mayThrow(); b()`, the effects have equal guards, and only `a` may happen. Each caller says why it can allow
 * that.
 */
export function exactlyUntilThrow<T extends Code>(code: T): Exact<T> | Inexact<T>;
export function exactlyUntilThrow(code: Code): Code | OpaqueConstruct {
  return refuseFirst(code, findSummary);
}

function refuseFirst(code: Code, find: (body: HandlerBody) => OpaqueConstruct | undefined): Code | OpaqueConstruct {
  if ("effects" in code) return find(code) ?? code;
  for (const { name, body } of "handlers" in code ? code.handlers : [code]) {
    const construct = body && find(body);
    if (construct !== undefined) return Object.assign({ handler: name }, construct);
  }
  return code;
}

function findSummary({ opaque, inexact }: HandlerBody): OpaqueConstruct | undefined {
  return opaque[0] ?? inexact[0];
}

/** Considers only the effects that the body still lists, so a metric such as `this.hits++` makes no site late. */
function findLateThrow({ throws, effects }: HandlerBody): OpaqueConstruct | undefined {
  const late = throws.find(({ follows }) => effects.some(({ id }) => follows.includes(id)));
  return late && { why: { ...LATE_THROW, fix: late.fix ?? LATE_THROW.fix }, span: late.span };
}

/**
 * Like {@link exactlyUntilThrow}, but also admits a reply, `clearTimeout`, a `try` whose block cannot throw, and
 * `async` code that waits for no promise. Such a handler runs in program order and ends within its activation, so its
 * guards and terms are exact. It may also read, but not write, an aliased entry or a part of one. Other handlers may
 * then change that value by another path (`Shape.isAliased`). The caller must account for `body.sequence`.
 */
export function sequentially(handler: Handler): Exact<Handler> | Inexact {
  const { body } = handler;
  return exactlyUntilThrow(
    body?.sequence === undefined ? handler : { ...handler, body: { ...body, inexact: body.sequence.inexact } },
  );
}

/** Each of these constructs is recorded in every statement whose accesses, exceptions or variables it affects. */
const LOCAL: readonly ReasonKind[] = ["reply", "continuation", "try", "aliased", "untracked", "generic"];

/**
 * Admits a handler to slicing, which moves only statements without `Region.inexact`. Such a statement has exactly the
 * accesses of its region whenever it runs.
 *
 * @param needsGuards The caller relies on how often a statement runs, and in which activation.
 */
export function byStatement(handler: Handler, needsGuards: boolean): Exact<Handler> | Inexact {
  const { body } = handler;
  if (needsGuards || body === undefined) {
    const exact = sequentially(handler);
    return "why" in exact ? exact : (handler as Exact<Handler>);
  }
  const construct = body.opaque[0] ?? body.inexact.find(({ why }) => !LOCAL.some((kind) => hasKind(why, kind)));
  return construct === undefined ? (handler as Exact<Handler>) : { ...construct, handler: handler.name };
}

/**
 * Admits a handler to the slicing of sends, which needs no guards, but must know in which activation a statement runs.
 * An alias makes only the statements that use the object inexact: in
 * `this.log.push(entry); backup.prepare({ entry })`, the send is exact whatever else holds `log`.
 */
export function bySend(handler: Handler): Exact<Handler> | Inexact {
  const { body } = handler;
  if (body === undefined) return handler as Exact<Handler>;
  const affectsOnlyItsStatement = ({ why }: OpaqueConstruct): boolean =>
    hasKind(why, "aliased") || hasKind(why, "untracked");
  const construct = body.opaque[0] ?? (body.sequence ?? body).inexact.find((other) => !affectsOnlyItsStatement(other));
  return construct === undefined ? (handler as Exact<Handler>) : { ...construct, handler: handler.name };
}
