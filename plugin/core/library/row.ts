/**
 * The types of the rows of the library table. A row describes one built-in, and its class says how:
 *
 *     @On() put(m: { ids: string[] }) {
 *       const now = Date.now(); // "input"
 *       m.ids.forEach((id) => this.totals.set(id.trim(), now)); // "model", "memory" and "pure"
 *       console.log(now); // "sink"
 *     }
 *
 * Rows are named `Math`, `Math.floor`, `Map.prototype.get`, `new Map` or `riven#peers`. The prototypes are those of the
 * receiver's actual kind, whatever its declared type says. The helpers of models begin with `$`.
 */
import type { Operator } from "../../model/operator.ts";
import type { Input } from "../../model/term.ts";

/** The member that a loop over an instance of the library calls. */
export const ITERATOR_KEY = "@@iterator";

/** The possible values of a result. */
export type CallResult =
  | "string"
  | "number"
  | "bigint"
  | "boolean"
  | "undefined"
  | "null"
  /** A fresh array of strings. */
  | "strings"
  /** A fresh `Uint8Array`. */
  | "bytes"
  /** A fresh `Buffer`. */
  | "buffer"
  /** Fresh plain data of any shape, which shares no object with the arguments. */
  | "data"
  /** The same, but only records and arrays. */
  | "json"
  /** Fresh plain data with a record at the top. */
  | "record"
  /** The array that a regular expression yields, with `index`, `input` and `groups`. */
  | "match"
  /** A fresh iterator of matches. */
  | "matches"
  /** A fresh iterator of strings, of pairs of strings, or of the records of `Intl.Segmenter`. */
  | ("texts" | "pairs" | "segments")
  /** The fresh array of records that `formatToParts` returns. */
  | "parts"
  /**
   * A fresh object that the codec cannot reproduce, and whose members are the rows of `<instance>.prototype`. Those
   * rows are all pure, so only one that `changes` alters the object. A regular expression has `flags`. With
   * `indexed`, it is a typed array, which the heap describes as it does a `Uint8Array`.
   */
  | { readonly instance: string; readonly indexed?: "number" | "bigint"; readonly flags?: string };

/** What the analysis knows about the receiver or an argument of a call. */
export interface CallOperand {
  /**
   * The possible results of `typeof`, with `null` for null, `array` for an array, `regexp` for a regular expression,
   * `bytes` for a `Uint8Array`, `error` for an error, and the name of an `instance` for that instance. Promises,
   * lattices and the other parts of the runtime have names of their own too.
   */
  readonly types: ReadonlySet<string>;
  /**
   * The types of everything that is nested inside, `cycle` if the value may be cyclic, and `stack` if it is or holds an
   * error. Absent if they are unknown.
   */
  readonly contents?: ReadonlySet<string>;
  /** Present if the value is a constant. */
  readonly constant?: { readonly value: string | number | bigint | boolean | null | undefined };
  /** Set if the value can be no object other than a record. */
  readonly isRecord?: true;
  /** Set for a hash that this activation has created and has not finished. */
  readonly isOpen?: true;
  /** Set for a `Date` whose time is not NaN. */
  readonly isValid?: true;
  /** Present if the value is a regular expression literal. */
  readonly flags?: string;
  /** Present if the value is a regular expression literal. */
  readonly pattern?: string;
}

/**
 * Tests a call. `args` is undefined if their number is unknown, and `each` may then describe all of them. The receiver
 * of a function is `undefined`.
 */
export type CallTest = (receiver: CallOperand, args: readonly CallOperand[] | undefined, each?: CallOperand) => boolean;

/**
 * A deterministic function of the contents of its receiver and arguments, which reads all of them and changes nothing.
 * The call is opaque if one of them is, or contains, a function or an instance of a class, because a conversion could
 * run it.
 */
export interface PureRow {
  readonly class: "pure";
  readonly result: readonly CallResult[];
  /**
   * Holds if the call cannot throw. Exhausting memory, the stack or the maximum string length does not
   * count. @defaultValue never
   */
  readonly total?: CallTest;
  /** Returns the part of `result` that is possible for these operands. */
  readonly narrow?: (receiver: CallOperand, args: readonly CallOperand[] | undefined) => readonly CallResult[];
  /** The call is opaque unless this holds. @defaultValue always */
  readonly applies?: CallTest;
  /** The member is an accessor: reading the property is the call. */
  readonly getter?: true;
  /** The member compares its operands, or their elements, by identity, and never converts or calls them. */
  readonly compares?: true;
  /** The member detects cycles by identity, so its result may show whether two cyclic parts are the same object. */
  readonly seesCycles?: true;
  /** With one object as operand, the member reads only its own properties, and runs no getter of its class. */
  readonly enumerates?: true;
  /**
   * The member reads and writes the `lastIndex` of a global regular expression. A sticky expression is always opaque.
   */
  readonly stateful?: true;
  /**
   * The member reads the `lastIndex` of a global regular expression, or sets it to zero. That is an access only if a
   * `stateful` member or a store can reach the same expression.
   */
  readonly rewinds?: true;
  /** The static function creates an instance of its receiver. */
  readonly constructs?: true;
  /**
   * The member also changes its receiver, which must be an instance that this code has created. An object that it
   * returns is a part of the receiver. @defaultValue the verdict of the table of built-ins
   */
  readonly changes?: boolean;
  /**
   * Holds if the result may depend on the time zone, on which only the processes of one node agree. @defaultValue never
   */
  readonly zoned?: CallTest;
  /**
   * Holds if the call consults the time zone or the locale whatever its values are, which contradicts
   * `pure`. @defaultValue the verdict of the table of built-ins
   */
  readonly local?: CallTest;
  /**
   * No result shows the local text of a date among the arguments. The methods of a date never convert their receiver.
   */
  readonly isUniversal?: true;
  /** The model that applies instead if an argument is a function, as for `replace`. */
  readonly withCallback?: string;
  /** What to write in place of a callback that has no model. */
  readonly withoutCallback?: string;
}

/** A member of a hash, which is a mutable object. Its content is the list of the calls that it has received. */
export interface DigestRow {
  readonly class: "digest";
  /** `start` returns a new hash, and `update` returns its receiver. After `finish`, every call may throw. */
  readonly step: "start" | "update" | "finish";
  /** The call as a function of its operands. For `start`, the result names the class of the hash. */
  readonly call: PureRow;
}

/** The clock or a random source. The host supplies the result, and records it for replays. */
export interface InputRow {
  readonly class: "input";
  readonly source: Input["source"];
  readonly result: CallResult;
  /** The number of random bits, or `per byte` for eight times the first argument. @defaultValue 0 */
  readonly bits?: number | "per byte";
  /**
   * The member applies this row to its arguments, and takes the input only in place of missing ones, as `new Date`
   * does.
   */
  readonly applied?: PureRow;
  /** The member takes up to two numbers, which limit the result, and throws if they leave no choice. */
  readonly bounded?: true;
}

/** A member whose behaviour is the TypeScript function of the same name in `models.ts`. */
export interface ModelRow {
  readonly class: "model";
  /** The argument that must be a function, even if the member never calls it. */
  readonly callback?: { readonly at: number; readonly isOptional?: true };
  /**
   * If set, and no argument is a function, the fresh result is this pure function of the receiver and the arguments.
   */
  readonly term?: Operator;
  /** The member is an accessor: reading the property is the call. */
  readonly getter?: true;
}

/**
 * A member that moves the elements of an array or of bytes. It converts its other arguments to numbers, and is opaque
 * if one of them is a function.
 */
export interface RearrangeRow {
  readonly class: "rearrange";
  /** `removed` is a fresh array of former elements. */
  readonly result: "receiver" | "element" | "removed" | "number" | "undefined";
  /** The arguments from this position up to `insertsUntil` (exclusive, by default all) become elements. */
  readonly inserts?: number;
  readonly insertsUntil?: number;
  /** The same object may end up at several positions. */
  readonly repeats?: true;
  /** The member reads the elements of its first argument, and throws if they do not fit. */
  readonly copies?: true;
  /** The member changes its first argument, and reads its receiver instead. */
  readonly into?: true;
}

/** The operations that the analysis implements itself. Every other member is built from them. */
export type Intrinsic =
  /** Methods of maps and sets, and of the lattices that behave like them. `size` is an accessor. */
  | ("get" | "set" | "has" | "add" | "delete" | "clear" | "size")
  /** `Array.prototype.push` */
  | "push"
  /** Methods that return an iterator over a map, a set or an array, and the `next` method of such an iterator. */
  | ("keys" | "values" | "entries" | "next")
  /** `$elements(array)` iterates as `forEach` does: up to the initial length, and without holes. */
  | "elements"
  /** `$slots(array)` iterates as `find` does: up to the initial length, with undefined for a hole. */
  | "slots"
  /** `$backwards(iterator)` reverses the order of a new `$elements` or `$slots` iterator, and returns it. */
  | "backwards"
  /** `$position(iterator)` is the index of the element that one of these iterators has yielded last. */
  | "position"
  /**
   * `$align(out, iterator)` follows a loop that has pushed one value for each element of an `$elements` iterator. It
   * inserts a hole into `out` for each index that the iterator has skipped, so it does nothing if the array has no
   * holes and has not shrunk.
   */
  | "align"
  /**
   * `$allKeys(object)` iterates as `for...in` does: over inherited keys too, and without those that are deleted
   * meanwhile.
   */
  | "allKeys"
  /** `$define(object, key, value)` is the `define` instruction. */
  | "define"
  /**
   * `$assign(target, source, key, value)` is `target[key] = value`, where `value` is the own property `source[key]`.
   */
  | "assign"
  /**
   * `$assignAll(target, source)` copies all properties as a spread does, if no code can tell the difference, and says
   * whether it has.
   */
  | "assignAll"
  /** `subarray`, whose result shares the memory of its receiver. */
  | "view"
  /** `$likeTyped(source, items)` creates a typed array of the class of `source`. */
  | "likeTyped"
  /** `$printed(value)` stands for the description of a value in the message of a failed assertion. */
  | "printed"
  /** `$decorate` applies a decorator. `metadata` is a call that at most records metadata; see `decoratorRows.ts`. */
  | ("decorate" | "metadata")
  /** `$refuse(what, fix, value)` makes a call opaque that its model does not describe. The value escapes. */
  | "refuse"
  /** `$emitOf(service)` returns its `emit`. */
  | "emitOf"
  /**
   * `$requireSet(value)` and `$requireIterable(value)` throw for a primitive. They are opaque for an object that is no
   * map or set, or is not iterable, because the engine would call its methods.
   */
  | ("requireSet" | "requireIterable")
  /** `$weakSet()` creates a `WeakSet`, and `$weakUse(set, member)` stands for any method of one. */
  | ("weakSet" | "weakUse")
  /** `Function.prototype.call` */
  | "call"
  /** `$ownKeys(object)`, `$ownValues(object)` and `$ownEntries(object)` iterate as `Object.entries` does. */
  | ("ownKeys" | "ownValues" | "ownEntries")
  /** `$map()` and `$set()` allocate an empty collection. `$holes(n)` allocates an array of that length, or throws. */
  | ("newMap" | "newSet" | "holes")
  /** `$sort(array, compare)` sorts in place, and returns the array. `compare` may be undefined. */
  | "sort"
  /** `Object.create` with one argument, `Object.freeze`, `Object.hasOwn` and `Array.isArray`. */
  | ("create" | "freeze" | "hasOwn" | "isArray")
  /** `$isIterable(value)`, and `$isMapOrSet(value)`, which holds for a map or a set. */
  | ("isIterable" | "isMapOrSet")
  /** `$mayHaveHoles(array)` is false only if the array has no holes. */
  | "mayHaveHoles"
  /** The constructors of `Error` and its standard subclasses, with or without `new`. */
  | "error"
  /**
   * `Object.setPrototypeOf`, if the object already has that prototype, or is a new error. Error classes call it for the
   * sake of ES5.
   */
  | "setPrototype"
  | "captureStack"
  /** Riven's own functions and methods; `riven.ts` lists them. */
  | RivenPrimitive;

export type RivenPrimitive =
  | ("peers" | "peer" | "port" | "component" | "self" | "journal" | "timers" | "pure" | "injective" | "inert" | "sink")
  | ("at" | "append" | "setTimer" | "clearTimer")
  | ("lattice" | "growMapAt" | "maxMerge" | "counterAdd" | "counterOf" | "counterValue")
  | ("tallyAdd" | "tallyHas" | "tallyCount");

/**
 * `$deferred()` is `Promise.withResolvers()`, `$either()` is true or false, `$timeout(delay)` creates a timer, and
 * `$changeTimeout` stands for any method of one.
 */
export type ContinuationPrimitive = "deferred" | "either" | "timeout" | "initialTimer" | "changeTimeout";

export type Row =
  | PureRow
  | ModelRow
  | RearrangeRow
  | { readonly class: "memory"; readonly primitive: Intrinsic }
  | { readonly class: "continuation"; readonly primitive: ContinuationPrimitive }
  /** An object that only holds other rows, such as `Math`, or a class that cannot be called without `new`. */
  | { readonly class: "namespace" }
  /** A primitive such as `Math.PI` or `Infinity`. */
  | { readonly class: "constant"; readonly value: number | undefined }
  | InputRow
  | DigestRow
  /**
   * Reads its arguments for a log. A member of `console` returns undefined. `$sink` stands for whatever `sink` has
   * wrapped, and is also each of its own members and results.
   */
  | { readonly class: "sink" };
