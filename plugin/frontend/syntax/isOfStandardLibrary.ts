import type { ts } from "ts-morph";

/** Tests whether the language or Node declares something. */
export function isOfStandardLibrary(declaration: ts.Node): boolean {
  return /\/lib\.[\w.]+\.d\.ts$|\/@types\/node\//.test(declaration.getSourceFile().fileName);
}
