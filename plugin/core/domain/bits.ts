/**
 * Sets of primitives and of kinds of objects, as bits. Each primitive type has a falsy and a truthy bit, so that a test
 * can narrow it. Here `m.n` begins as `NUMBER | UNDEFINED`, and is a truthy number in the branch, so the 5 is dead
 * code:
 *
 *     @On() put(m: { id: string; n?: number }) { if (m.n) this.totals.set(m.id, m.n ?? 5); }
 */
import type { Constant } from "../ir/ir.ts";

export const UNDEFINED = 1;
export const NULL = 2;
const FALSE = 4;
const TRUE = 8;
/** Zero or NaN. */
const FALSY_NUMBER = 16;
const TRUTHY_NUMBER = 32;
const EMPTY_STRING = 64;
const TRUTHY_STRING = 128;
const FALSY_BIGINT = 256;
const TRUTHY_BIGINT = 512;
export const ARRAY = 1024;
/** An object that is neither an array nor a function. */
export const OBJECT = 2048;
export const FUNCTION = 4096;
/** A missing property, entry or element. No value has this bit: a load turns it into {@link UNDEFINED}. */
export const ABSENT = 8192;

export const NULLISH = UNDEFINED | NULL;
export const BOOLEAN = FALSE | TRUE;
export const NUMBER = FALSY_NUMBER | TRUTHY_NUMBER;
export const STRING = EMPTY_STRING | TRUTHY_STRING;
export const BIGINT = FALSY_BIGINT | TRUTHY_BIGINT;
export const PRIMITIVE = NULLISH | BOOLEAN | NUMBER | STRING | BIGINT;
export const ANY = PRIMITIVE | ARRAY | OBJECT | FUNCTION;
export const FALSY = NULLISH | FALSE | FALSY_NUMBER | EMPTY_STRING | FALSY_BIGINT;
export const TRUTHY = ANY & ~FALSY;

/** The values for which `typeof` gives each result. */
export const TYPEOF: ReadonlyMap<string, number> = new Map([
  ["undefined", UNDEFINED],
  ["boolean", BOOLEAN],
  ["number", NUMBER],
  ["string", STRING],
  ["bigint", BIGINT],
  ["function", FUNCTION],
  ["object", NULL | ARRAY | OBJECT],
]);

export function bitsOfConstant(value: Constant): number {
  if (value === null) return NULL;
  return (TYPEOF.get(typeof value) ?? 0) & (value ? TRUTHY : FALSY);
}
