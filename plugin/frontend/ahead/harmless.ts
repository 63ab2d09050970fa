/** Lists the parts of the library that only compute. */
import { ts } from "ts-morph";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { nameOf, type CallGraph } from "./callGraph.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";

/** The functions, classes and constants of the language and of Node, with their members. */
const LIBRARY: ReadonlySet<string> = new Set([
  ...["String", "Number", "BigInt", "Boolean", "JSON", "Math", "Object", "RegExp", "NaN", "Infinity"],
  ...["Array", "ReadonlyArray", "Map", "ReadonlyMap", "Set", "ReadonlySet", "Error", "TypeError", "RangeError"],
  ...TYPED_ARRAYS,
  ...["Buffer", "TextEncoder", "TextDecoder", "parseInt", "parseFloat", "atob", "btoa"],
  ...["encodeURIComponent", "decodeURIComponent", "structuredClone"],
  ...["createHash", "createHmac", "Hash", "Hmac", "createPublicKey", "timingSafeEqual"],
]);

/** The members of those that draw, or that change an argument. */
const EXCLUDED: ReadonlySet<string> = new Set([
  ...["random", "assign", "copy", "encodeInto", "defineProperty", "defineProperties", "setPrototypeOf"],
  ...["freeze", "seal", "preventExtensions"],
]);

export function isHarmlessLibrary(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined || ts.isSourceFile(declaration) || !isOfStandardLibrary(declaration)) return false;
  const isMember = ts.isClassElement(declaration) || ts.isTypeElement(declaration);
  const owner = nameOf(isMember ? declaration.parent : declaration).replace(/Constructor$/, "");
  return LIBRARY.has(owner) && !EXCLUDED.has(nameOf(declaration));
}

export function isCallable({ checker }: CallGraph, node: ts.Node): boolean {
  return checker.getTypeAtLocation(node).getNonNullableType().getCallSignatures().length > 0;
}
