/** Tests whether a binary operator assigns its left operand, like `=`, `+=` and `??=`. */
export function isAssignment(operator: string): boolean {
  return operator.endsWith("=") && !["==", "===", "!=", "!==", "<=", ">="].includes(operator);
}
