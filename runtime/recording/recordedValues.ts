/**
 * Converts recorded values to JSON and back. Records, collections and strings stay readable, so that an author can
 * see what a recording holds.
 *
 *     { id: "a", tags: new Set(["x"]) }   // { "id": "a", "tags": { "$": "set", "of": ["x"] } }
 */
import { types } from "node:util";
import { deserialize, serialize } from "node:v8";
import type { Json } from "../../decorators/schema.ts";

/** Larger values would make the replay slow. */
const MOST_BYTES = 65_536;

const UNDEFINED = { $: "undefined" };

/** Encodes a copy, in which an instance is a record. A value that cannot be copied is undefined. */
export function encodeValue(value: unknown): Json {
  try {
    const bytes = serialize(value);
    return bytes.length > MOST_BYTES ? UNDEFINED : toJson(deserialize(bytes), new Set());
  } catch {
    return UNDEFINED;
  }
}

/** @throws Error if the value has a cycle. */
function toJson(value: unknown, outer: Set<unknown>): Json {
  if (value === undefined) return UNDEFINED;
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number" && Number.isFinite(value) && !Object.is(value, -0)) return value;
  if (outer.has(value)) throw new Error("The value has a cycle.");
  const within = (parts: Iterable<unknown>): readonly Json[] => {
    outer.add(value);
    const encoded = Array.from(parts, (part) => toJson(part, outer));
    outer.delete(value);
    return encoded;
  };
  if (Array.isArray(value)) return within(value);
  if (types.isMap(value)) return { $: "map", of: within(value) };
  if (types.isSet(value)) return { $: "set", of: within(value) };
  if (!isRecord(value)) return { $: "v8", of: serialize(value).toString("base64") };
  const entries = within(Object.entries(value)) as readonly (readonly [string, Json])[];
  return "$" in value ? { $: "record", of: entries } : Object.fromEntries(entries);
}

function isRecord(value: unknown): value is object {
  return Object.prototype.toString.call(value) === "[object Object]";
}

/** @throws Error if `encodeValue` cannot have returned this. */
export function decodeValue(json: Json): unknown {
  if (typeof json !== "object" || json === null) return json;
  if (Array.isArray(json)) return json.map(decodeValue);
  const { $: tag, of = null } = json as { readonly $?: Json; readonly of?: Json };
  const entries = (): Iterable<[string, unknown]> => decodeValue(of) as [string, unknown][];
  if (tag === undefined)
    return Object.fromEntries(Object.entries(json).map(([name, part]: [string, Json]) => [name, decodeValue(part)]));
  if (tag === "undefined") return undefined;
  if (tag === "map") return new Map(entries());
  if (tag === "set") return new Set(entries());
  if (tag === "record") return Object.fromEntries(entries());
  if (tag === "v8" && typeof of === "string") return deserialize(Buffer.from(of, "base64"));
  throw new Error(`${JSON.stringify(tag)} is no kind of value.`);
}
