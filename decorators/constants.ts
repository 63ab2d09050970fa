/** The terms on which the compiler, the loader and the runtime agree in order to guard a protocol's constants. */
import { mutatorsOf } from "./collections.ts";

/** In the path of a part of a constant, it stands for every property, element and entry. */
export const ANY_KEY = "*";

/** The classes of typed arrays. A `Buffer` is a `Uint8Array`. */
export const TYPED_ARRAYS: readonly string[] = [
  ...["Int8Array", "Uint8Array", "Uint8ClampedArray", "Int16Array", "Uint16Array", "Int32Array", "Uint32Array"],
  ...["Float32Array", "Float64Array", "BigInt64Array", "BigUint64Array"],
];

/** The classes of `Intl` that a role may use. Their instances never change. */
export const INTL_CLASSES: readonly string[] = [
  ...["Collator", "DateTimeFormat", "DisplayNames", "ListFormat"],
  ...["NumberFormat", "PluralRules", "RelativeTimeFormat", "Segmenter"],
];

export function holdsBigints(typedArray: string): boolean {
  return typedArray === "BigInt64Array" || typedArray === "BigUint64Array";
}

const OF_TYPED_ARRAYS = ["copyWithin", "fill", "reverse", "set", "sort"];

/** The methods that may change their receiver, by the name of its built-in class. */
export const MUTATORS: ReadonlyMap<string, readonly string[]> = new Map([
  ["Array", ["copyWithin", "fill", "pop", "push", "reverse", "shift", "sort", "splice", "unshift"]],
  ["Map", mutatorsOf("Map")],
  ["Set", mutatorsOf("Set")],
  ["Date", Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith("set"))],
  ...[...TYPED_ARRAYS, "Buffer"].map((name) => [name, OF_TYPED_ARRAYS] as const),
]);

/** A shallow copy of an object, taken without running any code of the author. */
export interface Content {
  /**
   * The names of the own properties. One that has a getter and a setter is repeated at the end, for the setter. An array,
   * a map, a set and a date have none.
   */
  readonly names: readonly string[];
  /** The values or accessors of those properties, or else the elements, the keys and values in turn, or the time. */
  readonly values: readonly unknown[];
  readonly prototype: unknown;
}

/** The top-level variables of a module, by name. */
export type ModuleScope = ReadonlyMap<string, unknown>;

/** The loader's record of the modules; see plugin/loader/helpers/loadedModules.ts. */
export interface LoadedModules {
  /** The content of each class and prototype when its definition began to run. */
  readonly defined: WeakMap<object, Content>;
  /** The content of each object at the end of the first module that reached it. */
  readonly loaded: WeakMap<object, Content>;
  /** For the value of a top-level variable, the modules that have such a variable. */
  readonly scopes: WeakMap<object, readonly ModuleScope[]>;
  /** For each frozen object, a function that throws the error for a write to it. */
  readonly refusals: WeakMap<object, () => never>;
  /** For a top-level class, the prototypes of the error classes that had loaded by the end of its module, by name. */
  readonly errors: WeakMap<object, ReadonlyMap<string, object>>;
}
