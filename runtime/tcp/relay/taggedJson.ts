/**
 * Converts payloads to and from JSON. A value that JSON lacks becomes an object whose only property begins with `$`;
 * docs/reference/relay.md lists these tags.
 */
import { kindOf, MAX_NESTING } from "../../wire/codec/plainData.ts";
import { isDate } from "../../wire/codec/dates.ts";
import { haveCollisions } from "../../wire/codec/collidingKeys.ts";

/** JSON that represents no payload. The message completes the phrase "the payload has ...". */
export class TaggedJsonError extends Error {
  override readonly name = "TaggedJsonError";
}

/** A pattern with a repeated group would exhaust the stack on a long string, so the length is checked separately. */
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
/** A time zone is required, so that the date does not depend on the machine. */
const DATE = /^[+-]?\d{4,6}-\d\d-\d\dT[\d:.]{5,20}(?:Z|[+-]\d\d:\d\d)$/;
const INTEGER = /^(?:0|-?[1-9]\d*)$/;
const NUMBERS: ReadonlyMap<string, number> = new Map([
  ["Infinity", Infinity],
  ["-Infinity", -Infinity],
  ["-0", -0],
  ["NaN", NaN],
]);

/** Converts a payload to a value for `JSON.stringify`. */
export function toTaggedJson(payload: unknown): unknown {
  switch (typeof payload) {
    case "undefined":
      return { $undefined: true };
    case "bigint":
      return { $bigint: String(payload) };
    case "number":
      return Number.isFinite(payload) && !Object.is(payload, -0)
        ? payload
        : { $number: Object.is(payload, -0) ? "-0" : String(payload) };
    case "object":
      return payload === null ? null : objectToJson(payload);
    case "string":
    case "boolean":
    case "function":
    case "symbol":
      return payload;
  }
}

function objectToJson(value: object): unknown {
  if (isDate(value)) return { $date: value.toJSON() };
  switch (kindOf(value)) {
    case "bytes":
      return { [Buffer.isBuffer(value) ? "$buffer" : "$bytes"]: Buffer.from(value as Uint8Array).toString("base64") };
    case "map":
      return { $map: [...(value as ReadonlyMap<unknown, unknown>)].map((entry) => entry.map(toTaggedJson)) };
    case "set":
      return { $set: [...(value as ReadonlySet<unknown>)].map(toTaggedJson) };
    case "array":
      return (value as readonly unknown[]).map(toTaggedJson);
    case "record":
    case "other": {
      const record = Object.fromEntries(Object.entries(value).map(([name, content]) => [name, toTaggedJson(content)]));
      return tagOf(record) === undefined ? record : { $record: record };
    }
  }
}

/**
 * Converts a result of `JSON.parse` to a payload.
 *
 * @throws TaggedJsonError when a tag is invalid or the nesting is too deep.
 */
export function fromTaggedJson(json: unknown, depth = 0): unknown {
  if (typeof json !== "object" || json === null) return json;
  if (depth > MAX_NESTING) throw new TaggedJsonError(`more than ${String(MAX_NESTING)} levels`);
  const read = (inner: unknown): unknown => fromTaggedJson(inner, depth + 1);
  if (Array.isArray(json)) return json.map(read);
  const tag = tagOf(json);
  if (tag === undefined) return readRecord(json, read);
  const content: unknown = Object.values(json)[0];
  switch (tag) {
    case "$bytes":
    case "$buffer":
      if (typeof content !== "string" || content.length % 4 !== 0 || !BASE64.test(content)) break;
      return tag === "$buffer" ? Buffer.from(content, "base64") : new Uint8Array(Buffer.from(content, "base64"));
    case "$date":
      if (typeof content === "string" && DATE.test(content) && !Number.isNaN(Date.parse(content)))
        return new Date(content);
      break;
    case "$bigint":
      if (typeof content === "string" && INTEGER.test(content)) return BigInt(content);
      break;
    case "$number": {
      const number = typeof content === "string" ? NUMBERS.get(content) : undefined;
      if (number !== undefined) return number;
      break;
    }
    case "$undefined":
      if (content === true) return undefined;
      break;
    case "$set":
      if (Array.isArray(content)) return new Set(screened(content.map(read), (member) => member));
      break;
    case "$map":
      if (Array.isArray(content))
        return new Map(
          screened(
            content.map((entry: unknown) => readEntry(entry, read)),
            ([key]) => key,
          ),
        );
      break;
    case "$record":
      if (typeof content === "object" && content !== null && !Array.isArray(content)) return readRecord(content, read);
  }
  throw new TaggedJsonError(`${tag} with an invalid value`);
}

function screened<T>(items: readonly T[], keyOf: (item: T) => unknown): readonly T[] {
  if (haveCollisions(items.map(keyOf))) throw new TaggedJsonError("a Set or a Map with too many colliding keys");
  return items;
}

/** Returns the name of an object's only property, if it begins with `$`. */
function tagOf(json: object): string | undefined {
  const names = Object.keys(json);
  return names.length === 1 && names[0]?.startsWith("$") === true ? names[0] : undefined;
}

function readEntry(entry: unknown, read: (inner: unknown) => unknown): readonly [unknown, unknown] {
  if (Array.isArray(entry) && entry.length === 2) return [read(entry[0]), read(entry[1])];
  throw new TaggedJsonError("$map with an entry that is not a pair");
}

/** Builds a record in which `__proto__` is an ordinary property. */
function readRecord(json: object, read: (inner: unknown) => unknown): Record<string, unknown> {
  return Object.fromEntries(Object.entries(json).map(([name, content]) => [name, read(content)]));
}
