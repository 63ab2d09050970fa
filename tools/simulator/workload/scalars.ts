/** The strings and numbers that generated clients send. */
import type { WorkloadSpec } from "../../../decorators/schema.ts";
import type { Choose } from "../../../runtime/index.ts";
import { pick, type ValueSource } from "./generateValue.ts";

/** Values at the edges of their types, and strings that convert to such values or name inherited properties. */
export const BOUNDARY_STRINGS = [
  "",
  "0",
  "1",
  "10",
  "9",
  "-1",
  "1e999",
  "A",
  " ",
  "é😀",
  "\ud800",
  "constructor",
  "a".repeat(300),
];
export const BOUNDARY_NUMBERS = [-1, 0.1, 0.2, 0.7, -0, Infinity, -Infinity, 2 ** 53, 1e300, 1000, NaN];
/** Composite keys collide only if their segments contain the separator. */
const SEPARATORS = [" ", "/", ":", ""];

export interface ScalarOptions extends Pick<WorkloadSpec, "strings" | "numbers"> {
  /** The number of distinct ordinary values. Few of them make operations conflict. */
  readonly keys: number;
  /** Replaces {@link keys} for strings. */
  readonly stringKeys?: number;
  /** The number of values in ten that are drawn from outside the ordinary ones. */
  readonly variety: number;
  readonly boundary: boolean;
  /** The ids of nodes, the client's own first. */
  readonly ids: readonly string[];
  /** A string that no other operation uses. */
  readonly fresh: string;
  /** The number of the operation, for sequence numbers. */
  readonly operation: number;
}

/** Creates the generators of strings and numbers for one operation. */
export function scalars(choose: Choose, options: ScalarOptions): Pick<ValueSource, "string" | "number"> {
  const { keys, variety, boundary, strings, numbers, ids, fresh, operation } = options;
  const from = <T>(values: readonly T[]): (() => T)[] => (values.length === 0 ? [] : [() => pick(choose, values)]);
  const edges = <T>(values: readonly T[]): (() => T)[] =>
    boundary ? [...from(values), ...from(values), ...from(values)] : [];
  const mix =
    <T>(ordinary: () => T, others: readonly (() => T)[]) =>
    (): T =>
      choose(10) < 10 - variety ? ordinary() : pick(choose, others)();
  const key = (): string => keyName(choose(options.stringKeys ?? keys));
  const small = (): number => choose(keys + 1);
  const joined = (): string => `${key()}${pick(choose, SEPARATORS)}${key()}`;
  const nearLiteral = from(numbers).map((literal) => () => literal() + pick(choose, [0, 1, -1]));
  return {
    string: mix(key, [
      ...from(strings),
      ...from(ids),
      () => ids[0] ?? fresh,
      () => fresh,
      joined,
      ...edges(BOUNDARY_STRINGS),
    ]),
    number: mix(small, [...nearLiteral, () => operation, () => choose(10), ...edges(BOUNDARY_NUMBERS)]),
  };
}

/** Returns `a`, `b`, …, `z`, `a1`, `b1`, …. */
function keyName(index: number): string {
  return String.fromCharCode(97 + (index % 26)) + (index < 26 ? "" : String(Math.floor(index / 26)));
}

/** Returns a deterministic stream of choices for a text (FNV-1a, then the finaliser of MurmurHash3 over a counter). */
export function choicesOf(text: string): Choose {
  let state = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) state = Math.imul(state ^ text.charCodeAt(i), 0x01000193);
  return (n) => {
    state = (state + 0x9e3779b9) | 0;
    let bits = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
    return ((bits ^ (bits >>> 16)) >>> 0) % n;
  };
}
