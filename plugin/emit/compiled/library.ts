/**
 * The library members that compiled code may use. It may use no others, because any other function could
 * change a container without logging it.
 */

const words = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

/** The methods that `runtime/compiled/loggedCollections.ts` performs. Compiled code may only call them. */
export const MUTATORS = words("set add delete clear push pop shift unshift splice sort reverse fill copyWithin");

/** The members of built-in objects that change nothing, and create no second view of a byte array's memory. */
export const READERS = words(`
  get has size keys values entries forEach length at concat every some filter find findIndex findLast findLastIndex flat
  flatMap includes indexOf lastIndexOf join map reduce reduceRight slice toReversed toSorted toSpliced with next done value
  charAt charCodeAt codePointAt startsWith endsWith localeCompare normalize padStart padEnd repeat replace replaceAll split
  substring substr toLowerCase toUpperCase trim trimStart trimEnd match test exec toString toFixed toPrecision valueOf
  hasOwnProperty getTime toISOString byteLength name message cause
`);

/** The globals that may be used as values. */
export const VALUES = words(`
  undefined NaN Infinity parseInt parseFloat isNaN isFinite encodeURIComponent decodeURIComponent
  Boolean Number String BigInt Array Map Set Uint8Array Error RangeError TypeError
`);

/** Those of them whose `from` and `of` construct any receiver, and fill the result. That could be a container of the state. */
export const WITH_FACTORIES = words("Array Uint8Array");

/** The globals whose members may be used, with those members. Every member of the ones without a list is harmless. */
export const NAMESPACES: ReadonlyMap<string, ReadonlySet<string> | undefined> = new Map([
  ["Math", undefined],
  ["Number", undefined],
  ["String", undefined],
  ["JSON", undefined],
  ["Array", words("from of isArray")],
  ["Object", words("keys values entries fromEntries hasOwn is")],
  ["Buffer", words("from alloc concat byteLength")],
  ["Date", words("now")],
  ["console", words("log info warn error debug")],
]);

/** The exports of `riven` that may be called. Their arguments run outside activations or behind a sink, or are pure. */
export const RIVEN_CALLS = words("peers peer self component journal timers pure injective sink");

/** The other built-in methods that change nothing. Authors give these names to their own members. */
const HARMLESS =
  /^(?:apply|bind|call|compare|equals|inspect|union|intersection|difference|(?:get|is|read|to)[A-Z]\w*)$/;

/** Tests whether a built-in object that a handler can obtain has a method of this name that is not known to be harmless. */
export function mayWrite(name: string): boolean {
  const hasMethod = (owner: object | null): boolean =>
    owner !== null &&
    (typeof Object.getOwnPropertyDescriptor(owner, name)?.value === "function" ||
      hasMethod(Object.getPrototypeOf(owner) as object | null));
  return !READERS.has(name) && !HARMLESS.test(name) && BUILT_INS.some(hasMethod);
}

/** `Error` itself is among them, because its `captureStackTrace` changes an argument. */
const BUILT_INS: readonly object[] = [
  Error,
  ...[Function, Array, Map, Set, Date, RegExp, Buffer].map(({ prototype }) => prototype as object),
];
