/**
 * The methods of `Map` and `Set`, from which the compiler, the loader and the runtime take their lists. A method that a
 * later engine adds is opaque to the compiler, and throws on state, constants and received collections until it is here.
 */

export type CollectionName = "Map" | "Set";

/** The methods that insert a missing entry, and return the entry. */
export const UPSERTS = ["getOrInsert", "getOrInsertComputed"] as const;

/** The methods whose first argument is a key. */
export const KEYED_METHODS: readonly string[] = ["get", "has", "set", "add", "delete", ...UPSERTS];

/** The methods that combine or compare two sets, and change neither. */
export const SET_OPERATIONS: readonly string[] = [
  ...["union", "intersection", "difference", "symmetricDifference"],
  ...["isSubsetOf", "isSupersetOf", "isDisjointFrom"],
];

const READERS = ["has", "keys", "values", "entries", "forEach"];

export const METHODS = {
  Map: { readers: ["get", ...READERS], mutators: ["set", "delete", "clear", ...UPSERTS] },
  Set: { readers: [...READERS, ...SET_OPERATIONS], mutators: ["add", "delete", "clear"] },
};

/** Lists the methods that Riven knows, whether or not this engine has them. */
export function knownMethods(name: CollectionName): readonly string[] {
  return [...METHODS[name].readers, ...METHODS[name].mutators];
}

/** Lists the methods of this engine that Riven does not know. */
export function unknownMethods(name: CollectionName): readonly string[] {
  const known = ["constructor", "size", ...knownMethods(name)];
  return Object.getOwnPropertyNames({ Map, Set }[name].prototype).filter((method) => !known.includes(method));
}

/** Lists the methods that may change a collection, which includes the unknown ones. */
export function mutatorsOf(name: CollectionName): readonly string[] {
  return [...METHODS[name].mutators, ...unknownMethods(name)];
}
