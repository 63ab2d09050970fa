/** Classifies the methods of arrays, maps, sets and iterators by how their results alias the receiver. */

/** Methods that return an element of the receiver. */
export const ELEMENT_METHODS: ReadonlySet<string> = new Set(["get", "at", "find", "findLast", "pop", "shift", "next"]);

/** Methods that return the receiver or an iterator over it. */
export const SAME_METHODS: ReadonlySet<string> = new Set([
  "values",
  "keys",
  "entries",
  "set",
  "add",
  "sort",
  "reverse",
  "fill",
]);

/** Methods that return a shallow copy. */
export const COPY_METHODS: ReadonlySet<string> = new Set([
  "slice",
  "filter",
  "concat",
  "toSorted",
  "toReversed",
  "toSpliced",
  "with",
]);

/** Functions that return a new array of their argument's elements. */
export const COPY_FUNCTIONS: ReadonlySet<string> = new Set([
  "Array.from",
  "Object.values",
  "Object.keys",
  "Object.entries",
]);

/** Methods that pass each element to a callback as its first argument. */
export const CALLBACK_METHODS: ReadonlySet<string> = new Set([
  "forEach",
  "map",
  "filter",
  "some",
  "every",
  "find",
  "findLast",
  "findIndex",
  "flatMap",
]);
