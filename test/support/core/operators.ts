/** The operators of the IR, on real values. Operands have any type; `number` only satisfies the checker. */
import type { BinaryOperator, UnaryOperator } from "../../../plugin/core/ir/ir.ts";

export const UNARY: Readonly<Record<UnaryOperator, (a: number) => unknown>> = {
  "!": (a) => !a,
  "-": (a) => -a,
  // oxlint-disable-next-line typescript/no-unnecessary-type-conversion -- the operand may have any type
  "+": (a) => +a,
  "~": (a) => ~a,
  typeof: (a) => typeof a,
  string: (a) => `${a}`,
  numeric: (a) => -(-a),
  "++": (a) => (typeof a === "bigint" ? BigInt(a) + 1n : a + 1),
  "--": (a) => (typeof a === "bigint" ? BigInt(a) - 1n : a - 1),
};

export const BINARY: Readonly<Record<BinaryOperator, (a: number, b: number) => unknown>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  "**": (a, b) => a ** b,
  "&": (a, b) => a & b,
  "|": (a, b) => a | b,
  "^": (a, b) => a ^ b,
  "<<": (a, b) => a << b,
  ">>": (a, b) => a >> b,
  ">>>": (a, b) => a >>> b,
  "===": (a, b) => a === b,
  "!==": (a, b) => a !== b,
  "==": (a, b) => a == b,
  "!=": (a, b) => a != b,
  "<": (a, b) => a < b,
  ">": (a, b) => a > b,
  "<=": (a, b) => a <= b,
  ">=": (a, b) => a >= b,
  instanceof: (a: unknown, b: unknown) => a instanceof (b as ObjectConstructor),
};
