/**
 * Casts cannot be trusted. A string cast to a number is still a string: `Math.max` may turn it into NaN, and `>`
 * compares two strings lexicographically.
 */
import type { Column, Role } from "../../../model/protocol.ts";
import type { Primitive, Term } from "../../../model/term.ts";
import { isUndefined } from "./normaliseTerms.ts";
import { payloadShapeOf } from "./payloadPaths.ts";

/**
 * Tests whether the structure of a term proves that its value, if present, has `type`. For configuration, only the
 * types of whole fields and of peer counts are known.
 */
export function isOfType(role: Role, columns: readonly Column[], term: Term, type: Primitive): boolean {
  const fits = (part: Term): boolean => isOfType(role, columns, part, type);
  if (term.kind === "literal")
    return isUndefined(term) || type === (typeof term.value === "object" ? "bigint" : typeof term.value);
  if (isText(term)) return type === "string";
  if (term.kind === "pure") {
    if (term.name === "?:") return term.args.slice(1).every(fits);
    if (term.name === "??") return term.args.every(fits);
    if (term.name === "+") return type === "string" ? term.args.some(fits) : term.args.every(fits);
    if (term.name === "-") return type !== "string" && term.args.every(fits);
  }
  if (term.kind === "element" && term.of.kind === "pure" && term.of.name === "array") return term.of.args.every(fits);
  if (term.kind === "configuration") return configuredType(role, term) === type;
  const shape = payloadShapeOf(columns, term);
  return shape.kind === "scalar" && shape.gives === type;
}

function configuredType({ fields }: Role, term: Extract<Term, { kind: "configuration" }>): string | undefined {
  const field = fields.find(({ name }) => name === term.field);
  const part = term.path.slice(`this.${term.field}`.length);
  if (field?.is.kind === "peers" && (part === ".size" || part === ".others.size")) return "number";
  if (part !== "") return undefined;
  return Number.isFinite(Number(field?.type)) ? "number" : field?.type; // `readonly floor = 5` has type 5
}

function isText(term: Term): boolean {
  if (term.kind === "pure") return term.name === "String" || term.name.startsWith("`");
  return term.kind === "sender" || term.kind === "self" || term.kind === "timerKey";
}
