import { ts, type Node, type Type } from "ts-morph";

const FORMAT: ts.TypeFormatFlags =
  ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope;

/** Prints a type as text that is valid at a node, never cut short. */
export function typeText(type: Type, at: Node): string {
  return type.getBaseTypeOfLiteralType().getText(at, FORMAT);
}

/** Like {@link typeText}, for the checker's own types. */
export function printType(type: ts.Type, at: ts.Node, checker: ts.TypeChecker): string {
  return checker.typeToString(checker.getBaseTypeOfLiteralType(type), at, FORMAT);
}
