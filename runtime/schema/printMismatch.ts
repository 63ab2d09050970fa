/**
 * Describes mismatches in one line each. The text stays short, because the value may be hostile.
 *
 *     @On() put(m: { key: string }) { … }
 *
 * A client that sends `{ key: 1 }` to this handler reads `payload.key is 1, but must be a string`.
 */
import type { Schema } from "../../decorators/schema.ts";
import { classOf, isObject, kindOf } from "../wire/codec/plainData.ts";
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
  const subject = root + path.map(printStep).join("");
  if (expected.kind === "union" && expected.members.length === 0) return `${subject} is not declared by the type`;
  const problem = isObject(found) ? describeInstance(found, expected) : undefined;
  return `${subject} ${problem ?? `is ${printValue(found)}, but must be ${printSchema(expected)}`}`;
}

/** Says what is wrong with an instance of a class. Returns undefined for any other object. */
function describeInstance(found: object, expected: Schema): string | undefined {
  if (ArrayBuffer.isView(found) || isDate(found)) return undefined;
  const kind = kindOf(found);
  if (kind === "other") {
    const { name } = found.constructor;
    const members = expected.kind === "union" ? expected.members : [expected];
    const classes = members.flatMap((member) => (member.kind === "object" ? (member.class ?? []) : []));
    if (classes.includes(name)) return "cannot be copied, because it holds a function or a cycle";
    return `is an instance of ${name}, but must be ${classes.length > 0 ? printSchema(expected) : "plain data"}`;
  }
  if (expected.kind === "unknown" && kind === "record" && classOf(found) !== undefined)
    return `is an instance of ${found.constructor.name} that cannot be copied, so it must be an object literal`;
  return undefined;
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
  if (kind === "map") return "a Map";
  if (kind === "set") return "a Set";
  return kind === "bytes" ? "a Uint8Array" : "an object";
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
      if (schema.rest !== undefined) return `an array of length ${String(least)} or more`;
      return `an array of length ${String(least)}${most > least ? ` to ${String(most)}` : ""}`;
    }
    case "union": {
      const members = [...new Set(schema.members.map(printSchema))];
      return [...members.slice(0, MOST_MEMBERS), ...(members.length > MOST_MEMBERS ? ["…"] : [])].join(" or ");
    }
  }
}
