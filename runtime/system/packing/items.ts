/**
 * The form in which the codec carries a graph of objects: one flat list. It begins with the root, after which the
 * content of each object follows, in the order of their first mentions. So neither side recurses, and cycles need no care.
 *
 *     { a: list, b: list } // RECORD · "a" ARRAY 1 · "b" ~1 · END · PRIMITIVE 7 · END
 *
 * A value is one of these codes with its operands, or the complement of the number of an object that has occurred.
 */

/** The value. */
export const PRIMITIVE = 0;
/** An object without parts that the codec carries: a date, a typed array, or an array of primitives. */
export const LEAF = 1;
/** Its content is a list of properties. */
export const RECORD = 2;
export const WITHOUT_PROTOTYPE = 3;
/** The number of its class. */
export const INSTANCE = 4;
/** The number of elements that follow as its content, before its properties. Those after a hole are properties. */
export const ARRAY = 5;
/** Their sizes. */
export const MAP = 6;
export const SET = 7;
/** The number of its class, and the arguments from which it is created. */
export const BUILT_IN = 8;
/** Its place in a constant. */
export const CONSTANT = 9;
/** The number of its nearest known class, that of the application's own prototype or 0, its class's name, its name and its message. */
export const ERROR = 10;
/** The number of its class, and the items of the constructor's arguments. */
export const CONSTRUCTED = 11;
/** The reason why a property has no copy. Reading it throws. */
export const OMITTED = 12;
/** Whether it is a function. Its content is one value, the outcomes of its members; see standIn.ts. */
export const STAND_IN = 13;

/** A property is its name, or a list with the key of its registered symbol, and then its value. These may precede it. */
export const NOT_ENUMERABLE = false;
export const END = null;
