/** The rules' verdict on moving a handler to a separate component. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { KeyOptions, RoleRewrites } from "../../planner/inferRewrites.ts";

export type OwnComponent =
  | { readonly kind: "legal"; readonly rule: string; readonly statement: string; readonly with: readonly string[] }
  | { readonly kind: "refused"; readonly refusals: readonly Diagnostic[] }
  /** The handler is the role's only one. */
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

/** Returns the partition keys for the group of handlers that share state with `handler`. */
export function keysOf(rewrites: RoleRewrites, handler: string): KeyOptions {
  return rewrites.groups.find(({ handlers }) => handlers.includes(handler))?.keys ?? rewrites.keys;
}
