import type { NumericLiteral } from "ts-morph";

/** Parses a numeric literal. ts-morph's `getLiteralValue` stops at the exponent, and reads `1e21` as 1. */
export function numberOf(literal: NumericLiteral): number {
  return Number(literal.compilerNode.text);
}
