/** Whether a handler can be a component of its own, as far as the rules were asked. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { KeyOptions, RoleRewrites } from "../../planner/inferRewrites.ts";

export type OwnComponent =
  | { readonly kind: "legal"; readonly rule: string; readonly statement: string; readonly with: readonly string[] }
  | { readonly kind: "refused"; readonly refusals: readonly Diagnostic[] }
  /** It is all that the role does. */
  | { readonly kind: "alone" };

export function ownComponentOf(rewrites: RoleRewrites, handler: string): OwnComponent {
  const group = rewrites.groups.find(({ handlers }) => handlers.includes(handler));
  if (group?.proof !== undefined) {
    const { rule, statement } = group.proof;
    return { kind: "legal", rule, statement, with: group.handlers.filter((name) => name !== handler) };
  }
  const forwarding = rewrites.handlers.find((option) => option.handler === handler);
  if (forwarding !== undefined) {
    const { rule, statement } = forwarding.proof;
    return { kind: "legal", rule, statement, with: [] };
  }
  const refusals = group?.singleMoves.find((option) => option.handler === handler)?.refusals ?? [];
  return refusals.length === 0 ? { kind: "alone" } : { kind: "refused", refusals };
}

/** The keys that a handler can be spread by together with those that share its state. */
export function keysOf(rewrites: RoleRewrites, handler: string): KeyOptions {
  return rewrites.groups.find(({ handlers }) => handlers.includes(handler))?.keys ?? rewrites.keys;
}
