/** Abstract types: sets of values, as a bit set of primitives and a points-to set. */
import type { Constant } from "../ir/ir.ts";
import type { HeapObject, ObjectKind } from "./heap.ts";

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

export interface Type {
  /** The primitives, and {@link ABSENT}. */
  readonly bits: number;
  readonly objects: readonly HeapObject[];
}

export const NOTHING: Type = { bits: 0, objects: [] };

export function primitive(bits: number): Type {
  return { bits, objects: [] };
}

export function pointerTo(object: HeapObject): Type {
  return { bits: 0, objects: [object] };
}

/** Returns the union of two types, which is `a` itself if it contains `b`. */
export function union(a: Type, b: Type): Type {
  const added = b.objects.filter((object) => !a.objects.includes(object));
  if (added.length === 0 && (b.bits & ~a.bits) === 0) return a;
  return { bits: a.bits | b.bits, objects: added.length === 0 ? a.objects : [...a.objects, ...added] };
}

export function present({ bits, objects }: Type): Type {
  return { bits: bits & ~ABSENT, objects };
}

/** Returns the type of a load, which yields undefined for a missing property. */
export function loaded({ bits, objects }: Type): Type {
  return { bits: bits & ABSENT ? (bits & ~ABSENT) | UNDEFINED : bits, objects };
}

export function isEmpty({ bits, objects }: Type): boolean {
  return bits === 0 && objects.length === 0;
}

export function bitsOfKind(kind: ObjectKind): number {
  if (kind === "foreign") return ANY;
  return kind === "array" ? ARRAY : kind === "function" ? FUNCTION : OBJECT;
}

/** Returns the bits of a type's primitives and objects. */
export function allBits({ bits, objects }: Type): number {
  return objects.reduce((all, { kind }) => all | bitsOfKind(kind), bits);
}

export function bitsOfConstant(value: Constant): number {
  if (value === null) return NULL;
  return (TYPEOF.get(typeof value) ?? 0) & (value ? TRUTHY : FALSY);
}
