/** An idiom for state: a kind of field, and the statements that typically use it. */
import type { Statement, Term } from "../../protocolTree.ts";
import type { Body, RoleStyle, StateField } from "../body.ts";

export type Use = (body: Body, key: Term, field: StateField) => readonly Statement[];

export interface FieldKind {
  readonly kind: string;
  readonly names: readonly string[];
  /** The declaration after the name, with `KEY` for the key type. */
  readonly code: string;
  readonly readonly: boolean;
  /** The relative frequency of the field in roles of each style. */
  readonly weight: { readonly [M in RoleStyle]: number };
  /** True for collections, false for scalars. */
  readonly keyed: boolean;
  readonly uses: readonly { readonly weight: number; readonly monotone?: boolean; readonly use: Use }[];
}

export const stmt = (code: string, ...args: Term[]): Statement => ({ code, args });

/** Generates statements that use a fresh local name. */
export function local(body: Body, hint: string, make: (name: string) => readonly Statement[]): readonly Statement[] {
  return make(body.fresh(hint));
}

export function when(code: string, args: readonly Term[], ...blocks: (readonly Statement[])[]): readonly Statement[] {
  return blocks.every((block) => block.length === 0) ? [] : [{ code, args, blocks }];
}

/** Generates an early return under the condition `code`, where returning is allowed. */
export function unless(body: Body, code: string, ...args: Term[]): readonly Statement[] {
  return body.options.mayEnd ? [{ code: `if (${code}) {{0}}`, args, blocks: [body.ending()] }] : [];
}

/** The default weights of fields that have no key. */
export const WHOLE = { keyed: 0, loose: 4, monotone: 1, epochs: 0 } as const;
