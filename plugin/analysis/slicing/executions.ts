/**
 * Finds the ways in which a role reaches a statement. A forward replaces the statement's text, and so affects every
 * execution of it. A statement of a helper that several handlers call can therefore move only if it moves for all of
 * them alike.
 *
 * The send can move, because each handler runs it once, and one forward can serve both:
 *
 *     @On() add(m: { id: string }, from: Ref<Client>) { this.seen.add(m.id); this.confirm(from); }
 *     @On() drop(m: { id: string }, from: Ref<Client>) { this.seen.delete(m.id); this.confirm(from); }
 *     private confirm(to: Ref<Client>) { to.counted({ n: this.epoch }); this.epoch = 1; }
 *
 * It cannot if one handler runs it twice:
 *
 *     @On() add(m: { id: string }, from: Ref<Client>) { this.confirm(from); this.seen.add(m.id); this.confirm(from); }
 */
import type { Region } from "../../model/effect.ts";
import type { Role } from "../../model/protocol.ts";
import { contains, keyOf, type Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import { byStatement } from "../../model/exact.ts";

interface Execution {
  readonly handler: string;
  readonly region: Region;
  /** A helper with several call sites lies on the way to the region. */
  readonly isInSharedHelper: boolean;
}

const executionsIn = memoise((role: Role): ReadonlyMap<string, readonly Execution[]> => {
  const found = new Map<string, Execution[]>();
  const visit = (handler: string, region: Region, isInside: boolean): void => {
    const isInSharedHelper = isInside || (region.helper?.callSites ?? 0) > 1;
    if (region.position !== undefined || region.kind === "call") {
      const key = keyOf(region.span);
      found.set(key, [...(found.get(key) ?? []), { handler, region, isInSharedHelper }]);
    }
    if (region.answer?.via === "resolver") visit(handler, { ...region.answer, children: [] }, isInSharedHelper);
    for (const child of region.children) visit(handler, child, isInSharedHelper);
  };
  for (const { name, body } of role.handlers) for (const child of body?.root.children ?? []) visit(name, child, false);
  return found;
});

/** Tests whether a statement runs in one way only, or else in a shared helper and once per handler. */
export function isReplaceable(role: Role, { position, span }: Region): boolean {
  if (position === undefined) return true;
  const all = executionsIn(role).get(keyOf(span)) ?? [];
  const isShared =
    all.every((execution) => execution.isInSharedHelper) && handlersRunning(role, span).length === all.length;
  // The statements of a stored function have effects, but no regions.
  const isHidden = role.handlers.some(
    ({ name, body }) =>
      all.every((execution) => execution.handler !== name) &&
      body?.effects.some((effect) => contains(span, effect.span)),
  );
  if (position.isPinned || isHidden || all.length === 0) return false;
  return all.length === 1 || isShared;
}

/**
 * Tests whether handlers, each with one call, account for every mention of a helper. Another mention may be a
 * call in the constructor.
 */
export function areAllCallsKnown(role: Role, { helper, span }: Region): boolean {
  const summaries = role.handlers.filter((handler) => "why" in byStatement(handler, false)).map(({ name }) => name);
  const calls = executionsIn(role).get(keyOf(span)) ?? [];
  const sites = calls.flatMap(({ handler, region }) =>
    summaries.includes(handler) ? [] : (region.helper?.site ?? []),
  );
  return new Set(sites.map(keyOf)).size === helper?.callSites && handlersRunning(role, span).length === calls.length;
}

/** Lists the handlers that run the statement at a span. */
export function handlersRunning(role: Role, statement: Span): readonly string[] {
  return [
    ...new Set(
      executionsIn(role)
        .get(keyOf(statement))
        ?.map(({ handler }) => handler),
    ),
  ];
}
