/**
 * Describes the values that have been seen at one place of a payload, so that code can be generated for them. Layouts
 * are learned at run time, because no type tells the order of properties, and forwards have no declared type.
 *
 *     leader.voted({ id: "b1", slots: [4, 7] });
 *
 * After this message, the payload is a record with exactly `id` and `slots`, and the elements of `slots` are numbers.
 */
import { DEEP_NESTING, isMap, isObject } from "./plainData.ts";

export type LeafKind = "string" | "number" | "boolean" | "null" | "undefined" | "bytes" | "date";

type Names = readonly string[];

export type RecordLayout =
  /** Every record has had these properties, in this order. */
  | { readonly form: "fixed"; readonly fields: Map<string, PayloadLayout> }
  /** The records have had some of these properties, in any order. `orders` lists the first few combinations. */
  | { readonly form: "optional"; readonly fields: Map<string, PayloadLayout>; readonly orders: readonly Names[] }
  /** The names are data. */
  | { readonly form: "dictionary"; readonly values: PayloadLayout };

/** Each part is one alternative. Values of other kinds, such as Sets, are not described. */
export interface PayloadLayout {
  readonly leaves: Set<LeafKind>;
  record?: RecordLayout;
  /** In place of `record`: an enclosing place, whose records have had the same names, as the nodes of a tree do. */
  recursion?: PayloadLayout | undefined;
  elements?: PayloadLayout | undefined;
  mapValues?: PayloadLayout | undefined;
}

/** Bounds the generated code, which a peer could otherwise use to exhaust CPU time or memory. */
const MAX_PLACES = 256;
const MAX_DEPTH = 12;
/** Generated code recurses only above this level. It thus never gets near the nesting limit, and need not test that. */
export const DEEPEST_RECURSION = DEEP_NESTING - MAX_DEPTH - 1;
const MAX_FIELDS = 64;
/** If the records at one place have this many more names than the current one, the names are probably data. */
const MAX_ABSENT_FIELDS = 24;
/** A record that holds more objects than this, and nothing else, is probably a table. */
const MAX_OBJECT_FIELDS = 16;
const MAX_ORDERS = 16;
const SAMPLED_PARTS = 64;
/** Matches short, printable ASCII, which has one byte for each character. `__proto__` would set a literal's prototype. */
const EMBEDDABLE_NAME = /^(?!__proto__$)[ -~]{1,64}$/;

export function emptyLayout(): PayloadLayout {
  return { leaves: new Set() };
}

/** Widens a layout so that it describes a decoded payload, as far as the bounds allow. */
export function observe(layout: PayloadLayout, payload: unknown): void {
  new Observation(MAX_PLACES - countPlaces(layout)).add(layout, payload, [], 0);
}

/** Tests whether a layout may have no room for a further record. */
export function isFull(layout: PayloadLayout): boolean {
  return countPlaces(layout) + MAX_FIELDS > MAX_PLACES;
}

/** Tests whether every described value has a fixed number of primitives, and nothing else. */
export function isFlat({ leaves, record, recursion, elements, mapValues }: PayloadLayout): boolean {
  if (leaves.has("bytes") || leaves.has("date") || (recursion ?? elements ?? mapValues) !== undefined) return false;
  return record === undefined || (record.form === "fixed" && [...record.fields.values()].every(isFlat));
}

function countPlaces(layout: PayloadLayout | undefined): number {
  if (layout === undefined) return 0;
  const { record, elements, mapValues } = layout;
  const inRecord = record?.form === "dictionary" ? [record.values] : (record?.fields.values() ?? []);
  return [...inRecord, elements, mapValues].reduce((sum, part) => sum + countPlaces(part), 1);
}

class Observation {
  #placesLeft: number;

  constructor(placesLeft: number) {
    this.#placesLeft = placesLeft;
  }

  /** @param outer The places that enclose this one. */
  add(layout: PayloadLayout, value: unknown, outer: readonly PayloadLayout[], depth: number): void {
    const leaf = leafKindOf(value);
    if (leaf !== undefined) layout.leaves.add(leaf);
    else if (isObject(value) && depth < MAX_DEPTH) this.#addContainer(layout, value, outer, depth);
  }

  #addContainer(layout: PayloadLayout, value: object, outer: readonly PayloadLayout[], depth: number): void {
    const addParts = (place: PayloadLayout | undefined, parts: readonly unknown[]): void => {
      if (place !== undefined) for (const part of sampleOf(parts)) this.add(place, part, [...outer, layout], depth + 1);
    };
    if (Array.isArray(value)) return addParts((layout.elements ??= this.#newPlace()), value);
    if (isMap(value)) return addParts((layout.mapValues ??= this.#newPlace()), [...value.values()]);
    if (Object.getPrototypeOf(value) !== Object.prototype) return;

    if (layout.record === undefined) layout.recursion ??= outer.find(({ record }) => hasHadNames(record, value));
    const { recursion } = layout;
    if (recursion !== undefined) return this.add(recursion, value, outer.slice(0, outer.indexOf(recursion)), depth);
    const record = this.#widen(layout.record, value);
    if (record === undefined) return;
    layout.record = record;
    if (record.form === "dictionary") return addParts(record.values, Object.values(value));
    for (const [name, part] of Object.entries(value)) addParts(record.fields.get(name), [part]);
  }

  #newPlace(): PayloadLayout | undefined {
    return this.#claim(1) ? emptyLayout() : undefined;
  }

  /** Returns a layout that covers the names of a record, or undefined if there is no room for one. */
  #widen(known: RecordLayout | undefined, value: object): RecordLayout | undefined {
    if (known?.form === "dictionary" || hasHadNames(known, value)) return known;
    const names = Object.keys(value);
    const added = names.filter((name) => known?.fields.has(name) !== true);
    if (looksLikeDictionary(value, names, (known?.fields.size ?? 0) + added.length))
      return known !== undefined || this.#claim(1) ? { form: "dictionary", values: emptyLayout() } : undefined;
    if (!this.#claim(added.length)) return undefined;
    const fields = new Map([...(known?.fields ?? []), ...added.map((name) => [name, emptyLayout()] as const)]);
    if (known === undefined && names.length > 0) return { form: "fixed", fields };
    return { form: "optional", fields, orders: [...ordersOf(known), names].slice(0, MAX_ORDERS) };
  }

  #claim(places: number): boolean {
    if (places > this.#placesLeft) return false;
    this.#placesLeft -= places;
    return true;
  }
}

/** Where the last sampled part lay, as a share of its collection. */
let sampledShare = 0;

/** Steps by the golden ratio, which follows no period of the data, and reaches other parts in each payload. */
function sampleOf(values: readonly unknown[]): readonly unknown[] {
  if (values.length <= SAMPLED_PARTS) return values;
  return Array.from({ length: SAMPLED_PARTS }, () => {
    sampledShare = (sampledShare + (Math.sqrt(5) - 1) / 2) % 1;
    return values[Math.floor(sampledShare * values.length)];
  });
}

function ordersOf(record: RecordLayout | undefined): readonly Names[] {
  if (record?.form === "fixed") return [[...record.fields.keys()]];
  return record?.form === "optional" ? record.orders : [];
}

function hasHadNames(record: RecordLayout | undefined, value: object): boolean {
  const names = Object.keys(value);
  return ordersOf(record).some(
    (order) => order.length === names.length && order.every((name, index) => name === names[index]),
  );
}

/** @param fieldCount The number of names that this record and the earlier ones have together. */
function looksLikeDictionary(record: object, names: readonly string[], fieldCount: number): boolean {
  if (fieldCount > Math.min(MAX_FIELDS, names.length + MAX_ABSENT_FIELDS)) return true;
  if (!names.every((name) => EMBEDDABLE_NAME.test(name))) return true;
  return names.length > MAX_OBJECT_FIELDS && Object.values(record).every(isObject);
}

function leafKindOf(value: unknown): LeafKind | undefined {
  if (value === null) return "null";
  if (value instanceof Uint8Array) return "bytes";
  if (value instanceof Date) return "date";
  const type = typeof value;
  return (["string", "number", "boolean", "undefined"] as const).find((kind) => kind === type);
}
