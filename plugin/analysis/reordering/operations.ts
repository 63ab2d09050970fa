/** The meaning of the operators and built-in functions whose laws a proof may use. Any other function is unknown. */
import { lookUp } from "../../model/lookUp.ts";
import { pureForm, unescapeTemplate } from "../../model/pureForm.ts";
import type { Term } from "../../model/term.ts";
import {
  elementsOf,
  get,
  has,
  isContainer,
  isMissing,
  isSame,
  listOf,
  scalarOf,
  type ConcreteValue,
} from "./values.ts";
import type { TrialWorld } from "./world.ts";

export type Pure = Extract<Term, { readonly kind: "pure" }>;
type Operation = (args: readonly ConcreteValue[], world: TrialWorld) => ConcreteValue;

/** The operators coerce their operands as JavaScript does, whatever these types say. */
const BINARY: { readonly [operator: string]: (a: number, b: number) => ConcreteValue } = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
};

const isLooselySame = (a: ConcreteValue, b: ConcreteValue): boolean => isSame(a ?? undefined, b ?? undefined);
const text = (value: ConcreteValue): string => String(scalarOf(value));
const size: Operation = ([of], world) => world.asCollection(of).entries.size;
const includes: Operation = ([of, key], world) =>
  isContainer(of) && of.kind !== "array" ? has(of, key) : elementsOf(world.asCollection(of)).includes(key);
const index: Operation = ([of, key], world) => {
  if (isContainer(of) || isMissing(of)) return get(of, key);
  const isBeyondEnd = /^\d+$/.test(text(key)) && world.happens("lacks", [of, key]);
  return isBeyondEnd ? undefined : world.apply(`.${text(key)}`, [of]);
};

/** Converts a value to what `JSON.stringify` sees of it. */
function plain(value: ConcreteValue): unknown {
  if (!isContainer(value)) return value;
  if (value.kind === "array") return elementsOf(value).map(plain);
  return Object.fromEntries(value.kind === "record" ? [...value.entries].map(([key, one]) => [key, plain(one)]) : []);
}

/** By name and number of arguments. */
const OPERATIONS: { readonly [signature: string]: Operation } = {
  "=== 2": ([a, b]) => isSame(a, b),
  "!== 2": ([a, b]) => !isSame(a, b),
  "== 2": ([a, b]) => isLooselySame(a, b),
  "!= 2": ([a, b]) => !isLooselySame(a, b),
  "! 1": ([a]) => !a,
  "- 1": ([a]) => -Number(scalarOf(a)),
  "+ 1": ([a]) => Number(scalarOf(a)),
  "typeof 1": ([a]) => typeof a,
  "Boolean 1": ([a]) => Boolean(a),
  "Number 1": ([a]) => Number(scalarOf(a)),
  "String 1": ([a]) => text(a),
  "JSON.stringify 1": ([a]) => JSON.stringify(plain(a)),
  "entry 2": listOf,
  "[] 2": index,
  ".get 2": index,
  ".has 2": includes,
  ".includes 2": includes,
  ".length 1": size,
  ".size 1": size,
  ".join 2": ([of, separator], world) => elementsOf(world.asCollection(of)).map(text).join(text(separator)),
  "sum 1": ([of], world) =>
    [...world.asCollection(of).entries.values()]
      .map(Number)
      .sort((a, b) => a - b)
      .reduce((total, one) => total + one, 0),
};

const MATH: { readonly [name: string]: (...args: number[]) => number } = {
  "Math.max": Math.max,
  "Math.min": Math.min,
  "Math.floor": Math.floor,
  "Math.ceil": Math.ceil,
};

/** Returns the function that a term applies to the values of its arguments. */
export function operationOf({ name, args, injective, gives }: Pure): Operation {
  const { length } = args;
  const known = lookUp(OPERATIONS, `${name} ${String(length)}`);
  if (known !== undefined) return known;
  const binary = length === 2 ? lookUp(BINARY, name) : undefined;
  if (binary !== undefined) return ([a, b]) => binary(scalarOf(a) as number, scalarOf(b) as number);
  const math = lookUp(MATH, name);
  if (math !== undefined) return (values) => math(...values.map((value) => Number(scalarOf(value))));
  const form = pureForm(name, length);
  if (form?.kind === "property") return ([of], world) => index([of, form.name], world);
  if (form?.kind === "template") {
    const texts = form.texts.map(unescapeTemplate);
    return (values) => texts.reduce((before, after, i) => before + text(values[i - 1]) + after);
  }
  const type = form?.kind === "binary" || name.startsWith("Math.") ? "number" : gives;
  return injective
    ? (values, world) => world.applyInjective(name, values, type)
    : (values, world) => world.apply(name, values, type);
}
