/**
 * Answers questions about the author's classes, such as whether one has methods, getters or a `toString`. The heap
 * knows a class by its prototype.
 *
 * A `Point` can be sent as a record, because its class has no methods:
 *
 *     class Point { x = 0; }
 *     @Ask() origin(): unknown { return new Point(); }
 *
 * With this class, the same reply may throw, because the codec refuses the instance:
 *
 *     class Point { x = 0; move() { this.x++; } }
 */
import type { Reason } from "../../model/reason.ts";
import { WELL_KNOWN } from "../ir/ir.ts";
import { leavesOf } from "./choices.ts";
import { isClassPrototype, type HeapObject } from "./heap.ts";
import type { Terms } from "./terms.ts";
import { ABSENT, NOTHING } from "./types.ts";
import type { LocalObject, Value } from "./values.ts";

function objectsIn(value: Value): readonly HeapObject[] | undefined {
  if (value.kind !== "choice") return value.kind === "data" ? value.objects : undefined;
  const [yes, no] = [objectsIn(value.yes), objectsIn(value.no)];
  return yes && no && [...yes, ...no];
}

/**
 * Lists the prototypes that an object may have at any distance. Returns undefined unless they end in
 * `Object.prototype`, or in that of another class of the library that `isRoot` accepts.
 */
export function prototypesOf(
  { prototype }: Pick<LocalObject | HeapObject, "prototype">,
  isRoot = (base: string | undefined): boolean => base === "Object",
): readonly HeapObject[] | undefined {
  if (typeof prototype !== "object") return prototype === "Object" ? [] : undefined;
  const chain = new Set("kind" in prototype ? objectsIn(prototype) : prototype.objects);
  for (const { prototype: base, escape, kind, elements } of chain) {
    if (escape !== undefined || kind !== "record" || elements !== NOTHING) return undefined;
    if (typeof base === "object") for (const object of base.objects) chain.add(object);
    else if (!isRoot(base)) return undefined;
  }
  return chain.size === 0 ? undefined : [...chain];
}

/** Lists an object and those from which it inherits. */
export function chainOf(object: HeapObject): readonly HeapObject[] {
  const chain = new Set([object]);
  for (const { prototype } of chain)
    if (typeof prototype === "object") for (const base of prototype.objects) chain.add(base);
  return [...chain];
}

/**
 * Lists the objects that a value may be, and those from which they inherit. The heap may not know the base of a local
 * object yet.
 */
export function ancestryOf(terms: Terms, value: Value): readonly HeapObject[] {
  return leavesOf(terms, value).flatMap((leaf) => {
    if (leaf.kind !== "local") return leaf.objects.flatMap(chainOf);
    const { site, prototype } = leaf.object;
    return [...chainOf(site), ...(typeof prototype === "object" ? ancestryOf(terms, prototype) : [])];
  });
}

export function isClassOrPrototype(object: HeapObject): boolean {
  return object.properties.has("prototype") || isClassPrototype(object);
}

/** Tests for an instance of a class without methods and accessors, which the codec sends as a record. */
export function isDataInstance(object: LocalObject | HeapObject): boolean {
  return (
    typeof object.prototype === "object" &&
    prototypesOf(object)?.every(({ properties }) => properties.size === 1) === true
  );
}

/**
 * Tests whether some chain of prototypes may lack all methods and accessors, which only the running program then
 * decides.
 */
export function mayBeDataInstance({ prototype }: HeapObject): boolean {
  const mayBeBare = ({ escape, properties }: HeapObject): boolean =>
    escape !== undefined || [...properties].every(([name, { bits }]) => name === "constructor" || bits & ABSENT);
  const chain = new Set(typeof prototype === "object" ? prototype.objects.filter(mayBeBare) : []);
  for (const { prototype: base } of chain) {
    if (typeof base === "object") for (const inherited of base.objects.filter(mayBeBare)) chain.add(inherited);
    else if (base === undefined || base === "Object") return true;
  }
  return false;
}

/** Tests whether some code can tell an instance from a record with the same properties by its class. */
export function isClassObserved(object: LocalObject | HeapObject): boolean {
  return (
    typeof object.prototype === "object" &&
    prototypesOf(object)?.some(({ flags }) => flags.has("classTested")) !== false
  );
}

const CONVERSIONS: ReadonlySet<string> = new Set(["toString", "valueOf", "toJSON", "toLocaleString", "then", "length"]);

/** Tests whether the library could run a member of an object's class while it converts or serialises the object. */
export function hasConversion(object: LocalObject | HeapObject): boolean {
  const converts = ({ properties }: HeapObject): boolean =>
    [...properties.keys()].some((name) => CONVERSIONS.has(name));
  if (typeof object.prototype !== "object") return false;
  const ordinary = prototypesOf(object);
  if (ordinary !== undefined) return ordinary.some(converts);
  const ofError = prototypesOf(object, (base) => base?.endsWith("Error") === true);
  return ofError?.some((prototype) => converts(prototype) || computesText(prototype)) !== false;
}

/** Tests whether an object may inherit a method such as `[Symbol.iterator]`. */
export function hasWellKnownMethod(object: LocalObject | HeapObject): boolean {
  return (prototypesOf(object, () => true) ?? []).some(({ properties }) =>
    [...properties.keys()].some((name) => name.startsWith(WELL_KNOWN)),
  );
}

/** The text of an error consists of its `name` and `message`, which a prototype may compute. */
export function computesText({ properties }: HeapObject): boolean {
  return [...properties].some(([name, { objects }]) =>
    objects.some(({ kind }) => kind === "accessor" || name === "name" || name === "message"),
  );
}

/**
 * Tests whether printing an object may convert an object that its class has as its `name`. A plain method runs no code
 * then.
 */
export function hasComputedName(object: LocalObject | HeapObject): boolean {
  const classes = (prototypesOf(object, () => true) ?? []).flatMap(
    ({ properties }) => properties.get("constructor")?.objects ?? [],
  );
  return (object.kind === "function" && !("log" in object) ? [object] : classes)
    .flatMap(({ properties }) => properties.get("name")?.objects ?? [])
    .some(({ kind, properties }) => kind !== "function" || properties.size > 0);
}

export function hasAccessor(object: LocalObject | HeapObject): boolean {
  const types = prototypesOf(object)?.flatMap(({ properties }) => [...properties.values()]) ?? [];
  return types.some(({ objects }) => objects.some(({ kind }) => kind === "accessor"));
}

/** Lists the names of the classes that an object may be a direct instance of. */
export function classNamesOf({ prototype }: HeapObject): readonly string[] {
  return (typeof prototype === "object" ? prototype.objects : [])
    .flatMap(({ properties }) => properties.get("constructor")?.objects ?? [])
    .flatMap(({ callee }) => (callee?.kind === "closure" ? [callee.closure.code().name] : []));
}

/**
 * Describes a method of an array or a string that code uses as a value, which happens if parsed JSON has a property of
 * that name.
 */
export function describeBuiltInMethod(object: LocalObject | HeapObject): Reason | undefined {
  const callee = "log" in object ? undefined : object.callee;
  if (callee?.kind !== "library") return undefined;
  const [, name] = /^(?:Array|String)\.prototype\.(?!constructor$)(\w+)$/.exec(callee.name) ?? [];
  if (name === undefined) return undefined;
  return {
    what: `the method \`${name}\` of an array or a string, which a value of the type \`any\` may be`,
    fix: "read the property from a copy, such as `{ ...JSON.parse(text) }`",
  };
}
