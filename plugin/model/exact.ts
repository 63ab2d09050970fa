/**
 * Separates exact code from summaries. An analysis that relies on guards, regions or the distinctness of cells takes
 * `Exact` code, which only {@link exactly} returns.
 */
import type { HandlerBody, OpaqueConstruct } from "./effect.ts";
import type { Handler, Role } from "./protocol.ts";

declare const EXACT: unique symbol;

type Code = HandlerBody | Handler | Role;

/** Code in which every effect happens if and only if its guard holds. */
export type Exact<T extends Code> = T extends Role
  ? Omit<Role, "handlers"> & { readonly handlers: readonly Exact<Handler>[] }
  : T extends Handler
    ? Omit<Handler, "body"> & { readonly body: Exact<HandlerBody> | undefined }
    : HandlerBody & { readonly [EXACT]: true };

/** The first construct that prevents an exact analysis. For a handler or a role, `handler` names its place. */
export type Inexact<T extends Code = Handler> = OpaqueConstruct &
  (T extends HandlerBody ? unknown : { readonly handler: string });

/**
 * Returns a body, a handler or a role unchanged if all of it is exact, and otherwise the reason to refuse it.
 *
 * @example
 * const exact = exactly(role);
 * if ("why" in exact) return refuse(exact.why, exact.span);
 */
export function exactly<T extends Code>(code: T): Exact<T> | Inexact<T>;
export function exactly(code: Code): Code | OpaqueConstruct {
  if ("effects" in code) return code.opaque[0] ?? code.inexact[0] ?? code;
  for (const { name, body } of "handlers" in code ? code.handlers : [code]) {
    const exact = body === undefined ? undefined : exactly(body);
    if (exact !== undefined && "why" in exact) return Object.assign({ handler: name }, exact);
  }
  return code;
}

/**
 * Like {@link exactly}, but also admits a reply, `clearTimeout`, a `try` whose block cannot throw, and `async` code that waits for no promise. Such a handler runs in program order and
 * ends within its activation, so its guards and terms are exact. It may also read, but not write, an aliased entry or a part of one. Other
 * handlers may then change that value by another path (`Shape.isAliased`). The caller must account for `body.sequence`, and must not slice it.
 */
export function sequentially(handler: Handler): Exact<Handler> | Inexact {
  const { body } = handler;
  return exactly(
    body?.sequence === undefined ? handler : { ...handler, body: { ...body, inexact: body.sequence.inexact } },
  );
}
