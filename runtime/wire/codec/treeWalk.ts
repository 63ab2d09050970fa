/**
 * Decides whether the encoding of a value would keep all of it. That holds for a tree of plain data.
 *
 *     { captain: { name: "ada" }, players: [] } // a tree
 *     { captain: ada, players: [ada] }          // none: the receiver would get two objects
 *     Object.groupBy(rows, byTeam)              // none: the copy would have a prototype
 *
 * Generated writers decide that while they write, and leave to this walk what they leave to the general routine.
 */
import { isModuleNamespaceObject, isProxy } from "node:util/types";
import { isDate } from "./dates.ts";
import { classOf, DEEP_NESTING, isObject, kindOf, lacksPrototype } from "./plainData.ts";
import { typedArrayTag } from "./typedArrays.ts";

export interface TreeRules {
  /** The objects whose identity the receiver must get. Undefined if there are none. */
  readonly constants: ReadonlyMap<object, unknown> | undefined;
  /** Tests whether an instance of a class without methods may become a record. */
  becomesRecord(instance: object): boolean;
  /** The application is the sender, whose code no proof has read, so each record is tested with {@link hidesData}. */
  readonly isReceived?: boolean;
}

/** The number of further properties and elements among which walks may look for hidden ones, which takes longer than encoding. */
export interface InspectionBudget {
  inspections: number;
}

export const FIRST_INSPECTIONS = 50_000;

/** Most values have so few objects that a search is faster than giving each a hash. */
const FEW_OBJECTS = 24;

export class TreeWalk {
  /** The number of objects that are remembered. */
  count = 0;
  readonly #rules: TreeRules;
  readonly #constants: TreeRules["constants"];
  readonly #budget: InspectionBudget | undefined;
  #first: object[] | undefined;
  #all: Set<object> | undefined;

  constructor(rules: TreeRules, budget?: InspectionBudget) {
    this.#rules = rules;
    this.#constants = rules.constants;
    this.#budget = budget;
  }

  /**
   * Follows the walk of an object's parts, and returns false if the object has occurred before, or is a constant. Only an
   * object that holds no other is remembered, because any other occurs twice only together with those that it holds.
   *
   * @param before The value of {@link count} before that walk.
   */
  leave(object: object, before: number): boolean {
    if (this.#constants?.has(object) === true) return false;
    if (this.count !== before) return true;
    this.count++;
    const all = this.#all;
    if (all !== undefined) return all.add(object).size === this.count;
    const first = this.#first;
    if (first === undefined) this.#first = [object];
    else if (first.includes(object)) return false;
    else if (first.push(object) === FEW_OBJECTS) this.#all = new Set(first);
    return true;
  }

  get isReceived(): boolean {
    return this.#rules.isReceived === true;
  }

  restarted(): TreeWalk {
    return new TreeWalk(this.#rules);
  }

  /** Tests an object of the kind `record`. */
  isRecord(object: object): boolean {
    if (classOf(object) !== undefined) return this.#rules.becomesRecord(object);
    return !lacksPrototype(object);
  }

  isTree(value: unknown, depth = 0): boolean {
    if (!isObject(value)) return typeof value !== "function" && typeof value !== "symbol";
    const before = this.count;
    // A cycle ends here too.
    return depth <= DEEP_NESTING && this.#hasTreeParts(value, depth) && this.leave(value, before);
  }

  #hasTreeParts(value: object, depth: number): boolean {
    // Reading the prototype would call V8's runtime.
    const { constructor } = value;
    if (constructor === Object) return this.#hasTreeProperties(value, depth + 1);
    switch (constructor === Array && Array.isArray(value) ? "array" : kindOf(value)) {
      case "record":
        return this.isRecord(value) && this.#hasTreeProperties(value, depth + 1);
      case "array":
        return this.#hasTreeElements(value as readonly unknown[], depth + 1);
      case "map":
        for (const [key, entry] of value as ReadonlyMap<unknown, unknown>)
          if (isObject(key) || !this.isTree(key) || !this.isTree(entry, depth + 1)) return false;
        return true;
      case "set":
        for (const member of value as ReadonlySet<unknown>) if (isObject(member) || !this.isTree(member)) return false;
        return true;
      case "bytes":
      case "other":
        return isLeaf(value);
    }
  }

  #hasTreeProperties(record: object, depth: number): boolean {
    let size = 0;
    for (const name in record) {
      if (!this.isTree(record[name as keyof object], depth)) return false;
      size++;
    }
    if (this.isReceived && hidesData(record, size)) return false;
    return !(this.#inspects(size) && (hasTraps(record) || hasHiddenProperties(record)));
  }

  #inspects(size: number): boolean {
    const budget = this.#budget;
    if (budget === undefined || budget.inspections <= 0) return false;
    budget.inspections -= size + 1;
    return true;
  }

  #hasTreeElements(array: readonly unknown[], depth: number): boolean {
    if (isMatch(array)) return false;
    for (let index = 0; index < array.length; index++) {
      // See `writeArray`.
      const element = array.at(index);
      if (element === undefined ? !(index in array) : !this.isTree(element, depth)) return false;
    }
    return !(this.#inspects(array.length) && hasNamedProperties(array));
  }
}

/** Tests for a date or a typed array that the codec carries with its class. */
export function isLeaf(value: object): boolean {
  if (isDate(value)) return value.constructor.name === "Date";
  if (!(value instanceof Uint8Array)) return typedArrayTag(value) !== undefined;
  return value.constructor === Uint8Array || value.constructor === Buffer;
}

/** Tests for the result of a regular expression, or for its `indices`. */
export function isMatch(array: readonly unknown[]): boolean {
  return "groups" in array;
}

/** Only a list of all keys shows the named properties of an array, and that has a string for each element. */
export function hasNamedProperties(dense: readonly unknown[]): boolean {
  return Reflect.ownKeys(dense).length > dense.length + 1;
}

/** Tests for an object that looks like a record, but computes its properties. */
export function hasTraps(object: object): boolean {
  return isProxy(object) || isModuleNamespaceObject(object);
}

/** Tests whether code may read more from a record than its enumerable properties. That takes about 30 nanoseconds. */
export function hidesData(record: object, size = Object.keys(record).length): boolean {
  return isProxy(record) || Object.getOwnPropertyNames(record).length > size;
}

/** Tests for what `for … in` does not show: a symbol, an accessor, or a property that is not enumerable. */
function hasHiddenProperties(record: object): boolean {
  return Reflect.ownKeys(record).some((key) => {
    const property = Reflect.getOwnPropertyDescriptor(record, key) ?? {};
    if (typeof key === "symbol") return property.enumerable === true;
    return property.enumerable !== true || !("value" in property);
  });
}
