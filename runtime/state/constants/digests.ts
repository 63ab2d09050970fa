/**
 * Computes digests of the values from which the components and partitions of a node start: constants, constructor
 * arguments and initial fields. Each process evaluates those by itself, and they must come out equal.
 *
 *     instances(Server, 1, process.env.SECRET);                 // equal digests, if all have the same environment
 *     instances(Server, 1, process.env.SECRET ?? randomUUID()); // without it, each process would have its own secret
 */
import { createHash, KeyObject } from "node:crypto";
import { isDate } from "../../wire/codec/dates.ts";
import { kindOf } from "../../wire/codec/plainData.ts";
import { printLibraryValue } from "./libraryValues.ts";
import { findConstant, hasIdentity, mayChange, nameIn, type ModuleConstant } from "./moduleConstant.ts";

/** A digest of an argument, a constant, a field or a part. It may reveal a weak secret, so only siblings get it. */
export interface StartingValue {
  /** For example `the argument options.secret of Server/server-1`. */
  readonly name: string;
  readonly digest: string;
}

/** Tests for a part that may differ between processes, because no rewrite relies on it. */
export type IsExempt = (value: unknown, path: readonly string[]) => boolean;

/** A table has many properties, and a handshake must stay small. */
const MOST_NAMED_PROPERTIES = 16;

/** Names the first value for which two processes have different digests. */
export function findDifference(own: readonly StartingValue[], others: readonly StartingValue[]): string | undefined {
  const digests = new Map(others.map(({ name, digest }) => [name, digest]));
  return own.find(({ name, digest }) => (digests.get(name) ?? digest) !== digest)?.name;
}

/** Lists the properties of a value before the whole, so that a difference gets the longer name. */
export function digestsOf(
  value: unknown,
  nameOf: (path: readonly string[]) => string,
  isExempt: IsExempt,
): readonly StartingValue[] {
  const hasProperties = hasIdentity(value) && kindOf(value) === "record" && !isExempt(value, []);
  const properties = hasProperties ? partsOf(value).slice(0, MOST_NAMED_PROPERTIES) : [];
  return [
    ...properties.map(([key, part]) => ({ name: nameOf([key]), digest: digestOf(part, [key], isExempt) })),
    { name: nameOf([]), digest: digestOf(value, [], isExempt) },
  ];
}

export function digestsOfConstant(constant: ModuleConstant, value: unknown): readonly StartingValue[] {
  const nameOf = (path: readonly string[]): string => nameIn(constant, path);
  return digestsOf(value, nameOf, (_, path) => mayChange(constant, path));
}

export function digestsOfConstants(constants: readonly ModuleConstant[]): readonly StartingValue[] {
  return constants.flatMap((constant) => digestsOfConstant(constant, findConstant(constant).value));
}

export function digestOf(root: unknown, start: readonly string[] = [], isExempt: IsExempt = () => false): string {
  const hash = createHash("sha256");
  const numbers = new Map<object, number>();
  const pending = [{ value: root, path: start }];
  for (const { value, path } of pending) {
    const isNestedCode = typeof value === "function" && path.length > 0;
    if (isNestedCode || isExempt(value, path)) continue;
    const isNew = hasIdentity(value) && !numbers.has(value);
    if (isNew) numbers.set(value, numbers.size);
    const parts = isNew ? partsOf(value) : [];
    const content = hasIdentity(value) ? [numbers.get(value), kindOf(value), parts.map(([key]) => key)] : String(value);
    hash.update(JSON.stringify([path.at(-1), typeof value, content]));
    for (const [key, part] of parts) pending.push({ value: part, path: [...path, key] });
  }
  return hash.digest("base64url");
}

/** The prototypes of the objects whose content {@link partsOf} lists. */
const PLAIN_PROTOTYPES: ReadonlySet<unknown> = new Set([null, Object.prototype, Array.prototype]);
const SLOT_PROTOTYPES: ReadonlySet<unknown> = new Set([Map.prototype, Set.prototype, Date.prototype, RegExp.prototype]);

/** Tests whether equal digests imply equal values. A digest misses what a closure, a getter or a `#` field holds. */
export function isFullyDigested(root: unknown): boolean {
  const values = new Set([root]);
  for (const value of values) {
    if (typeof value === "function") return false;
    if (!hasIdentity(value) || ArrayBuffer.isView(value) || value instanceof KeyObject) continue;
    if (!SLOT_PROTOTYPES.has(Object.getPrototypeOf(value)) && !isPlain(value)) return false;
    for (const [, part] of partsOf(value)) values.add(part);
  }
  return true;
}

function isPlain(object: object): boolean {
  const isListed = (key: string | symbol): boolean => {
    const property = Reflect.getOwnPropertyDescriptor(object, key) ?? {};
    const isDataProperty = typeof key === "string" && "value" in property;
    return isDataProperty && (property.enumerable === true || key === "length");
  };
  return PLAIN_PROTOTYPES.has(Object.getPrototypeOf(object)) && Reflect.ownKeys(object).every(isListed);
}

/** Lists the content of an object without running a getter. The names in collections are those of `isSharedAt`. */
export function partsOf(object: object): readonly (readonly [string, unknown])[] {
  if (object === process.env) return [];
  if (ArrayBuffer.isView(object))
    return [["bytes", Buffer.from(object.buffer, object.byteOffset, object.byteLength).toString("base64")]];
  if (object instanceof KeyObject) return [[object.type, exportKey(object).toString("base64")]];
  if (isDate(object)) return [["time", object.getTime()]];
  if (object instanceof RegExp) return [["pattern", String(object)]];
  if (object instanceof Set) return [...(object as Set<unknown>)].map((member) => ["value", member]);
  if (object instanceof Map)
    return [...(object as Map<unknown, unknown>)].flatMap(([key, value]) => Object.entries({ key, value }));
  const text = printLibraryValue(object);
  if (text !== undefined) return [["text", text]];
  return Object.keys(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)?.value]);
}

export function exportKey(key: KeyObject): Buffer {
  if (key.type === "secret") return key.export();
  return key.export({ format: "der", type: key.type === "public" ? "spki" : "pkcs8" });
}
