/**
 * Takes an error apart for a copy, and creates the copy's object.
 *
 *     throw new Overdrawn(5); // the receiver sets the prototype, and defines the properties
 *     schema.parse(input);    // a `ZodError` gets its methods from its constructor, so the receiver runs that
 */
import { isDeepStrictEqual } from "node:util";
import { HIDDEN } from "../../../decorators/ambient.ts";
import type { AnyClass } from "../../../decorators/binding.ts";
import { BUILT_IN_ERRORS } from "../../../decorators/conventions.ts";
import { hasToJson } from "../../wire/codec/plainData.ts";
import { describeError } from "../errors.ts";
import { ASSERTION_ERROR, type SharedExports } from "./sharedExports.ts";

export type ErrorProperty = readonly [key: string | symbol, value: unknown, isEnumerable: boolean];

export interface ErrorParts {
  readonly classIndex: number;
  /** Present if the receiver must run the constructor. */
  readonly operands?: readonly unknown[];
  /** Those that the constructor does not set. */
  readonly properties: readonly ErrorProperty[];
}

export interface ErrorRules {
  readonly exports: SharedExports;
  /** The analysis of hosted code does not expect the getters of the author's errors to run. */
  readonly isHosted: boolean;
  readonly hides: (prototype: object) => boolean;
  /** False within the arguments of an error's constructor. */
  readonly constructs: boolean;
}

/** Hosted code and the simulator replace globals. */
const NativeException = DOMException;

export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Finds the nearest known class of an error, and its data. Only its own class can know which of that may be shown. */
export function partsOfError(error: Error, { exports, isHosted, hides, constructs }: ErrorRules): ErrorParts {
  const own = Reflect.getPrototypeOf(error) ?? Error.prototype;
  const chain: object[] = [];
  for (let next: object | null = own; next !== null; next = Reflect.getPrototypeOf(next)) chain.push(next);
  const known = chain.find((prototype) => exports.indexOf(prototype) !== undefined) ?? null;
  const classIndex = exports.indexOf(known) ?? indexByName(error);
  const isOfPackage = known === own && exports.ofPackages.has(classIndex);
  const namesakes = [...exports.ofPackages].filter(([, { name }]) => name === error.constructor.name);
  const runsGetters = !isHosted || isOfPackage || namesakes.length > 0;
  const described = describeError(error);
  const values = new Map<string | symbol, unknown>(Object.entries(described)).set("stack", error.stack);
  // The copy has no `#` fields, and lacks the prototypes of unknown classes.
  for (const [index, prototype] of isHosted ? [] : chain.slice(0, -1).entries())
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
      if (name !== "constructor" && (!("value" in property) || index < chain.indexOf(known ?? own)))
        read(error, name, values);
  const ownKeys = Reflect.ownKeys(error).filter(isPortable);
  for (const key of ownKeys)
    if (runsGetters || "value" in (Reflect.getOwnPropertyDescriptor(error, key) ?? {})) read(error, key, values);
  const showsData = known === own || !(hasToJson(error) || hides(own));
  const isListed = (key: string | symbol): boolean => key !== "stack" && {}.propertyIsEnumerable.call(error, key);
  const isShown = (key: string | symbol): boolean => isListed(key) && (showsData || key in described);
  const keys = new Set([...ownKeys.filter((key) => values.has(key)), ...values.keys()]);
  const properties = [...keys].map((key): ErrorProperty => [key, values.get(key), isShown(key)]);
  const needsConstructor = known !== own || properties.some(([, value]) => typeof value === "function");
  const rebuilt = needsConstructor && constructs ? findConstruction(error, properties, namesakes) : undefined;
  if (rebuilt !== undefined) return rebuilt;
  const assertion = described.name === "AssertionError" && values.get("code") === "ERR_ASSERTION";
  return { classIndex: assertion && classIndex === 0 ? ASSERTION_ERROR : classIndex, properties };
}

/** Under a test runner, the errors of Node's own functions belong to another realm. */
function indexByName({ constructor: { name } }: Error): number {
  return BUILT_IN_ERRORS.findIndex((builtIn) => builtIn.name === name) + 1;
}

/** Only a registered symbol is the same on every thread. */
function isPortable(key: string | symbol): boolean {
  return typeof key === "string" ? !key.startsWith(HIDDEN) : Symbol.keyFor(key) !== undefined;
}

function read(error: Error, key: string | symbol, values: Map<string | symbol, unknown>): void {
  try {
    values.set(key, Reflect.get(error, key));
  } catch {
    // The getter throws for the original too, so no caller relies on it.
  }
}

/**
 * Seeks a class, and at most one of the error's properties, from which the constructor makes an equal error. A function
 * among the properties then refers to the same data as the original's does.
 */
function findConstruction(
  error: Error,
  properties: readonly ErrorProperty[],
  classes: readonly (readonly [number, AnyClass])[],
): ErrorParts | undefined {
  if (classes.length === 0) return undefined;
  const data = properties.filter(([key, value]) => key !== "stack" && typeof value !== "function");
  // The name and the message come first, and are the least likely to determine the rest.
  for (const operands of [...data.map(([, value]) => [value]).reverse(), []])
    for (const [classIndex, candidate] of classes) {
      const rest = propertiesBeyond(() => construct(candidate, operands), error, properties);
      if (rest !== undefined) return { classIndex, operands, properties: rest };
    }
  return undefined;
}

/** Lists what an error has in addition to a specimen, or returns undefined if the two differ in another way. */
function propertiesBeyond(
  create: () => object,
  error: Error,
  properties: readonly ErrorProperty[],
): readonly ErrorProperty[] | undefined {
  try {
    const specimen = create();
    if (Reflect.getPrototypeOf(specimen) !== Reflect.getPrototypeOf(error)) return undefined;
    // A getter may store its result, so all run before the comparison.
    const made = properties.map(([key]): unknown => Reflect.get(specimen, key));
    const rest = properties.filter(([key, value], index) => {
      if (typeof value === "function") return typeof made[index] !== "function";
      return key === "stack" || !(key in specimen) || !isDeepStrictEqual(made[index], value);
    });
    const isAdded = ([key, value]: ErrorProperty): boolean =>
      key === "stack" || (typeof value !== "function" && !(key in specimen));
    return rest.every(isAdded) ? rest : undefined;
  } catch {
    return undefined;
  }
}

export function construct(errorClass: AnyClass, operands: readonly unknown[]): object {
  return withoutStack(() => new (errorClass as new (...values: unknown[]) => object)(...operands));
}

/** `Error.isError` and Node's printing recognise only what an error's constructor has created. */
export function createError(prototype: object, name: string, message: string): object {
  const isException = prototype === NativeException.prototype || prototype instanceof NativeException;
  const error = withoutStack(() => (isException ? new NativeException(message, name) : new Error()));
  return Object.setPrototypeOf(error, prototype) as object;
}

/** The copy brings its stack, and recording another would take longer than the rest of the call. */
function withoutStack(create: () => object): object {
  const { stackTraceLimit } = Error;
  Reflect.set(Error, "stackTraceLimit", 0);
  try {
    return create();
  } finally {
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  }
}
