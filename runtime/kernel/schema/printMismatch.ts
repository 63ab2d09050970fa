/** Describes mismatches in one line each. The text stays short, because the value may be hostile. */
import type { Schema } from "../../../decorators/schema.ts";
import { classOf, kindOf } from "../wire/codec/plainData.ts";
import type { Mismatch } from "./findMismatch.ts";
import { isDate } from "../wire/codec/dates.ts";

const LONGEST_STRING = 40;
const MOST_MEMBERS = 8;
const IDENTIFIER = /^[A-Za-z_$][\w$]{0,39}$/;

/**
 * Prints a mismatch, such as `payload.operation is null, but must be an object`.
 *
 * @param root the name of the whole value
 */
export function printMismatch(root: string, { path, expected, found }: Mismatch): string {
  const place = root + path.map(printStep).join("");
  if (expected.kind === "union" && expected.members.length === 0) return `${place} is not declared by the type`;
  const isOther =
    typeof found === "object" && found !== null && !ArrayBuffer.isView(found) && kindOf(found) === "other";
  if (isOther && !isDate(found)) {
    const { name } = found.constructor;
    const members = expected.kind === "union" ? expected.members : [expected];
    const classes = members.flatMap((member) => (member.kind === "object" ? (member.class ?? []) : []));
    if (classes.includes(name)) return `${place} cannot be copied, because it holds a function or a cycle`;
    return `${place} is an instance of ${name}, but must be ${classes.length > 0 ? printSchema(expected) : "plain data"}`;
  }
  if (expected.kind === "unknown" && typeof found === "object" && found !== null && kindOf(found) === "record")
    if (classOf(found) !== undefined)
      return `${place} is an instance of ${found.constructor.name} that cannot be copied, so it must be an object literal`;
  return `${place} is ${printValue(found)}, but must be ${printSchema(expected)}`;
}

function printStep(step: string | number): string {
  if (typeof step === "number") return `[${String(step)}]`;
  return IDENTIFIER.test(step) ? `.${step}` : `[${quote(step)}]`;
}

/** Quotes the beginning of a text. */
function quote(text: string): string {
  return JSON.stringify(text.length > LONGEST_STRING ? `${text.slice(0, LONGEST_STRING)}…` : text);
}

function printValue(value: unknown): string {
  if (value === undefined) return "missing";
  if (typeof value === "string") return quote(value);
  if (value === null || typeof value === "number" || typeof value === "boolean") return String(value);
  if (typeof value !== "object") return `a ${typeof value}`;
  if (Array.isArray(value)) return `an array of length ${String(value.length)}`;
  if (isDate(value)) return "a Date";
  const kind = kindOf(value);
  return kind === "map" ? "a Map" : kind === "set" ? "a Set" : kind === "bytes" ? "a Uint8Array" : "an object";
}

function printSchema(schema: Schema): string {
  switch (schema.kind) {
    case "string":
    case "number":
    case "bigint":
    case "boolean":
      return `a ${schema.kind}`;
    case "unknown":
      return "plain data";
    case "null":
      return schema.kind;
    case "undefined":
      return "absent";
    case "literal":
      return JSON.stringify(schema.value);
    case "bigintLiteral":
      return `${schema.digits}n`;
    case "template": {
      const spans = schema.spans.map(({ kind }) => `\${${kind}}`);
      return `a string of the form \`${schema.texts.map((text, index) => text + (spans[index] ?? "")).join("")}\``;
    }
    case "typedArray":
      return `of type ${schema.name}${schema.length === undefined ? "" : ` with length ${String(schema.length)}`}`;
    case "lattice":
    case "reference":
      return `of type ${schema.name}`;
    case "opaque":
      return `of type ${schema.type}, which is not serializable`;
    case "array":
      return "an array";
    case "set":
      return "a Set";
    case "map":
      return "a Map";
    case "date":
      return "a Date";
    case "object":
      return schema.class === undefined ? "an object" : `an instance of ${schema.class}`;
    case "tuple": {
      const least = schema.required + (schema.rest?.trailing.length ?? 0);
      const most = schema.elements.length;
      const range = schema.rest !== undefined ? " or more" : most > least ? ` to ${String(most)}` : "";
      return `an array of length ${String(least)}${range}`;
    }
    case "union": {
      const members = [...new Set(schema.members.map(printSchema))];
      return [...members.slice(0, MOST_MEMBERS), ...(members.length > MOST_MEMBERS ? ["…"] : [])].join(" or ");
    }
  }
}
