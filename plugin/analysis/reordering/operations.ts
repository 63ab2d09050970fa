/**
 * Gives operators and built-in functions their meaning in the trials that compare orders of messages. It computes those
 * whose laws a proof may use. Any other function is unknown: a trial draws its results, which are equal for equal
 * arguments.
 *
 * Computed as in JavaScript, because a proof relies on `*` and `>` to keep this threshold true:
 *
 *     if (this.voters.size * 2 > this.others.size) …
 *
 * Unknown, because a proof relies on nothing about `trim` but that it is a function:
 *
 *     this.done.add(m.id.trim());
 */
import { entryFor, isOneOf, MATH_FUNCTIONS, operatorId, type OperatorTable } from "../../model/operator.ts";
import { pureForm } from "../../model/pureForm.ts";
import type { PureTerm } from "../../model/term.ts";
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

type Operation = (args: readonly ConcreteValue[], world: TrialWorld) => ConcreteValue;

/** The operators coerce their operands as JavaScript does, whatever these types say. */
const BINARY: OperatorTable<(a: number, b: number) => ConcreteValue> = {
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
  if (value.kind !== "record") return {};
  return Object.fromEntries([...value.entries].map(([name, property]) => [name, plain(property)]));
}

const WITH_ONE_ARGUMENT: OperatorTable<Operation> = {
  "!": ([a]) => !a,
  "-": ([a]) => -Number(scalarOf(a)),
  "+": ([a]) => Number(scalarOf(a)),
  typeof: ([a]) => typeof a,
  Boolean: ([a]) => Boolean(a),
  Number: ([a]) => Number(scalarOf(a)),
  String: ([a]) => text(a),
  "JSON.stringify": ([a]) => JSON.stringify(plain(a)),
  ".length": size,
  ".size": size,
  sum: ([of], world) =>
    [...world.asCollection(of).entries.values()]
      .map(Number)
      .sort((a, b) => a - b)
      .reduce((total, summand) => total + summand, 0),
};

const WITH_TWO_ARGUMENTS: OperatorTable<Operation> = {
  "===": ([a, b]) => isSame(a, b),
  "!==": ([a, b]) => !isSame(a, b),
  "==": ([a, b]) => isLooselySame(a, b),
  "!=": ([a, b]) => !isLooselySame(a, b),
  entry: listOf,
  "[]": index,
  ".get": index,
  ".has": includes,
  ".includes": includes,
  ".join": ([of, separator], world) => elementsOf(world.asCollection(of)).map(text).join(text(separator)),
};

const MATH: OperatorTable<(...args: number[]) => number> = {
  "Math.max": Math.max,
  "Math.min": Math.min,
  "Math.floor": Math.floor,
  "Math.ceil": Math.ceil,
};

/** Returns the function that a term applies to the values of its arguments. */
export function operationOf(term: PureTerm): Operation {
  const { op, args, injective, gives } = term;
  const { length } = args;
  const known = entryFor([{}, WITH_ONE_ARGUMENT, WITH_TWO_ARGUMENTS][length] ?? {}, op);
  if (known !== undefined) return known;
  const binary = length === 2 ? entryFor(BINARY, op) : undefined;
  if (binary !== undefined) return ([a, b]) => binary(scalarOf(a) as number, scalarOf(b) as number);
  const math = entryFor(MATH, op);
  if (math !== undefined) return (values) => math(...values.map((value) => Number(scalarOf(value))));
  const form = pureForm(term);
  if (form?.kind === "property") return ([of], world) => index([of, form.name], world);
  if (form?.kind === "template") {
    const { texts } = form;
    return (values) => texts.reduce((before, after, i) => before + text(values[i - 1]) + after);
  }
  const type = form?.kind === "binary" || isOneOf(op, MATH_FUNCTIONS) ? "number" : gives;
  const id = operatorId(term);
  return injective
    ? (values, world) => world.applyInjective(id, values, type)
    : (values, world) => world.apply(id, values, type);
}
