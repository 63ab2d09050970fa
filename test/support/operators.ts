import { methodOperator, propertyOperator, type Operator } from "../../plugin/model/operator.ts";
/** A short notation for operators, in which tests write terms. */

/**
 * Reads `+`, `.slice`, `.length`, `Math.max`, `` `${}/${}` ``, `/a/g`, `file.ts#exported` and `file.ts#(hidden)`. Any other
 * text stands for itself, so a test may invent an operator that no analysis knows.
 */
export function operatorNamed(text: string, arity = 1): Operator {
  if (text.startsWith("`")) return { kind: "template", texts: text.slice(1, -1).split("${}") };
  const [, file, parenthesis, declared] = /^(.+)#(\(?)([\w$.]+)\)?$/.exec(text) ?? [];
  if (file !== undefined && declared !== undefined)
    return { kind: "module", file, name: declared, exported: parenthesis === "" };
  const [, pattern, flags = ""] = /^\/(.+)\/(\w*)$/.exec(text) ?? [];
  if (pattern !== undefined) return { kind: "regexp", pattern, flags };
  const [, member, call] = /^\.([\w$]+)(\(\))?$/.exec(text) ?? [];
  if (member === undefined) return text as Operator;
  const isMethod = call !== undefined || arity > 1 || typeof methodOperator(member) === "string";
  return isMethod ? methodOperator(member) : propertyOperator(member);
}
