/**
 * The conditions on operands from which the rows of the library table build their tests. Each is an allow-list of types
 * or constants. The row of `repeat`, for example, says with `between(0, 2 ** 20)` when the call cannot throw:
 *
 *     @On() pad(m: { id: string; n: number }) {
 *       this.last = m.id.repeat(3); // cannot throw
 *       this.last = m.id.repeat(m.n); // may throw
 *     }
 */
import type { CallOperand, CallTest } from "./row.ts";

export type OperandTest = (operand: CallOperand) => boolean;

/** The types whose conversion to a number cannot throw. */
export const NUMERIC_TYPES = ["string", "number", "boolean", "undefined", "null"];
/** The types whose conversion to a string cannot throw. */
export const PRIMITIVE_TYPES = [...NUMERIC_TYPES, "bigint"];

const MISSING: CallOperand = { types: new Set(["undefined"]), constant: { value: undefined } };

export const anything: OperandTest = () => true;
export const absent = is("undefined");
export const numeric = is(...NUMERIC_TYPES);
export const primitive = is(...PRIMITIVE_TYPES);
export const globalRegExp: OperandTest = (operand) => is("regexp")(operand) && operand.flags?.includes("g") === true;

/** The stack of an error names the generated files. */
export const hasNoError: CallTest = (_, args) =>
  args?.every(({ contents }) => contents?.has("stack") === false) === true;

export function is(...types: readonly string[]): OperandTest {
  return (operand) => [...operand.types].every((type) => types.includes(type));
}

export function either(...conditions: readonly OperandTest[]): OperandTest {
  return (operand) => conditions.some((condition) => condition(operand));
}

/** Holds if the operand has one of the `outer` types, and everything inside it has one of the `inner` types. */
export function holding(outer: readonly string[], inner: readonly string[]): OperandTest {
  return (operand) => {
    if (!is(...outer)(operand)) return false;
    return primitive(operand) || (operand.contents !== undefined && is(...inner)({ types: operand.contents }));
  };
}

/** Holds for a constant integer from `least` to `most`, inclusive. */
export function between(least: number, most: number): OperandTest {
  return ({ constant }) => {
    const value = constant?.value;
    if (typeof value !== "number") return false;
    return Number.isInteger(value) && value >= least && value <= most;
  };
}

export function oneOf(...values: readonly string[]): OperandTest {
  return ({ constant }) => typeof constant?.value === "string" && values.includes(constant.value);
}

/** Tests the receiver and the leading arguments. The member must ignore any further argument. */
export function takes(self: OperandTest, ...parameters: readonly OperandTest[]): CallTest {
  return (receiver, args, each) =>
    self(receiver) &&
    parameters.every((condition, i) =>
      args === undefined ? holdsInSpread(condition, each) : condition(args[i] ?? MISSING),
    );
}

/** Tests an argument that a spread supplies. It is any element of the list, or is missing if the list is short. */
function holdsInSpread(condition: OperandTest, element: CallOperand | undefined): boolean {
  if (condition === anything) return true;
  return element !== undefined && condition(element) && condition(MISSING);
}

/** Tests the receiver and every argument. */
export function takesAll(self: OperandTest, condition: OperandTest): CallTest {
  return (receiver, args, each) =>
    self(receiver) && (args === undefined ? each !== undefined && condition(each) : args.every(condition));
}
