/** A deletion by `@Forget` belongs to no statement. It runs in the same component as the write that triggers it. */
import type { Access, Effect, HandlerBody, WriteEffect } from "../../model/effect.ts";
import { contains } from "../../model/span.ts";

/** Adds to the effects `ids` the `@Forget` deletions from the fields that they write. */
export function withForgetting({ effects }: HandlerBody, ids: Iterable<number>): ReadonlySet<number> {
  const together = new Set(ids);
  const written = new Set(
    effects.flatMap((effect) => (effect.kind === "write" && together.has(effect.id) ? [effect.cell.field] : [])),
  );
  for (const effect of effects) if (forgets(effect) && written.has(effect.cell.field)) together.add(effect.id);
  return together;
}

/** Lists the fields from which `@Forget` may delete entries after the effects `ids`. */
export function fieldsForgottenAfter(body: HandlerBody, ids: Iterable<number>): readonly string[] {
  const together = withForgetting(body, ids);
  return body.effects.flatMap((effect) => (forgets(effect) && together.has(effect.id) ? [effect.cell.field] : []));
}

/** Tests whether a span lies in the condition of a `@Forget` deletion among `ids`. */
export function isInForgetCondition(
  { effects }: HandlerBody,
  ids: ReadonlySet<number>,
  { span }: Pick<Access, "span">,
): boolean {
  return effects.some((effect) => forgets(effect) && ids.has(effect.id) && contains(effect.span, span));
}

function forgets(effect: Effect): effect is WriteEffect {
  return effect.kind === "write" && effect.forgets === true;
}
