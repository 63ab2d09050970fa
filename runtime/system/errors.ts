/**
 * Decides how much of a handler's error its asker receives: always the name, the message and the codes, and the class
 * and the other data only if the protocol exports that class.
 *
 *     export class Overdrawn extends Error { missing = 5; }
 *     throw new Overdrawn();        // the asker gets an `Overdrawn` with `missing`
 *     new URL("redis://a:secret#"); // it gets a `TypeError` without `input`, which holds the password
 */
import { ambient } from "../../decorators/ambient.ts";
import { descriptorOf } from "../../decorators/metadata.ts";
import { BUILT_IN_ERRORS, ERROR_CODES } from "../../decorators/conventions.ts";
import { rawOf } from "../state/membraneViews.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import { PayloadError } from "../wire/codec/payloadError.ts";
import { limitedTo, UNRESTRICTED, type PayloadRules } from "../wire/codec/payloadRules.ts";
import { classOf, hasToJson, isInstance, isObject, kindOf } from "../wire/codec/plainData.ts";

/** The only prototypes that a peer can choose for an error, by the names of their classes. */
export type ErrorClasses = ReadonlyMap<unknown, object>;

/** Finds the exported classes among those that are given, or that the loader had seen at the end of the roles' modules. */
export function errorClassesOf(
  roles: readonly object[],
  exported: readonly string[],
  given: { readonly [name: string]: { readonly prototype: object } } = {},
): ErrorClasses {
  const classes = new Map<string, object>(BUILT_IN_ERRORS.map(({ name, prototype }) => [name, prototype]));
  for (const name of exported) {
    const [prototype] = roles.flatMap((role) => ambient.modules?.errors.get(role)?.get(name) ?? []);
    if (prototype !== undefined) classes.set(name, prototype);
  }
  for (const [name, { prototype }] of Object.entries(given)) classes.set(name, prototype);
  return classes;
}

/**
 * Returns the payload of a reply that rejects its request. Only the author of a class can know that its data is fit for
 * callers: the `TypeError` of `new URL("redis://app:hunter2#@cache")` has the password in its `input`.
 *
 * @param staysInProcess The error is that of a port, or goes to the application from one of its threads. Its receiver
 *   may need a detail such as the violated constraint.
 */
export function rejectionOf(
  thrown: unknown,
  classes: ErrorClasses,
  staysInProcess = false,
  sender = ANY_SENDER,
): object {
  const name = nearestClass(Object(thrown) as object, classes);
  // An unexported `class DbError extends AppError` may add a connection string to the data of its exported base.
  const own = Reflect.getPrototypeOf(Object(thrown) as object);
  const isOfOwnClass = classes.get(name) === own && !withPrivateData.has(thrown as object);
  const isExported = isOfOwnClass && !BUILT_IN_ERRORS.some(({ prototype }) => prototype === own);
  const isHiding = hidesProperties(thrown, sender);
  const sendsData = isExported || staysInProcess;
  const causes = sendsData ? causesOf(thrown, MAX_CAUSES) : [];
  const rejection: { [property: string]: unknown } = {
    error: sendsData ? dataOfError(thrown, sender.rules) : describeError(thrown),
  };
  if (name !== undefined) rejection["class"] = name;
  if (causes.length > 0) rejection["causes"] = causes;
  if (staysInProcess && !isExported) rejection["isPrivate"] = true;
  if (sendsData && isHiding) rejection[isExported ? "needsClass" : "isHidden"] = true;
  return rejection;
}

interface Sender {
  readonly rules: PayloadRules;
  readonly hides: (prototype: object) => boolean;
}

const ANY_SENDER: Sender = { rules: UNRESTRICTED, hides: () => false };

/** Tests for a thrown object of which a copy without its class could show more than a serialiser shows of the original. */
export function hidesProperties(thrown: unknown, { rules, hides } = ANY_SENDER): boolean {
  if (!isObject(thrown)) return false;
  const prototype = classOf(thrown);
  if (hasToJson(thrown) || hiddenNames.has(thrown)) return true;
  if (prototype === undefined) return false;
  // The errors of packages are unknown to the compiler, and a caller needs their details.
  return thrown instanceof Error ? hides(prototype) : !rules.admits(prototype);
}

/** The copies of a port's errors that have the prototype of an exported base, but the data of another class. */
const withPrivateData = new WeakSet<object>();

/** For the copy of an error whose class hides data, the properties that code can read, but no serialiser lists. */
const hiddenNames = new WeakMap<object, readonly string[]>();

function hideData(error: Error): void {
  const described = describeError(error);
  const names = Object.keys(error).filter((name) => !Object.hasOwn(described, name));
  for (const name of names) Object.defineProperty(error, name, { enumerable: false });
  hiddenNames.set(error, names);
}

/** For the copy of an error from a worker thread, the lines of its stack there. Each begins with a line break. */
export const remoteFrames = new WeakMap<Error, string>();

/** The runtime's folder as stacks name it, which depends on source maps. */
let runtimeFolder: string | undefined;

function isOfAuthor(frame: string): boolean {
  runtimeFolder ??= /at [^(\n]*\((.*)system[\\/]errors\./.exec(String(new Error().stack))?.[1] ?? "(node:";
  return !frame.includes(runtimeFolder) && !/[( ](?:node:|riven:\/\/generated\/)/.test(frame);
}

/** Returns the lines of an error's stack that are the author's, in the form of {@link remoteFrames}. */
export function framesOf(error: unknown): string {
  const stack = readProperty(error, "stack");
  const frames = typeof stack === "string" ? (stack.match(/\n +at .*/g) ?? []) : [];
  return frames.filter(isOfAuthor).join("").slice(0, LONGEST_TEXT);
}

/** A chain of causes may be a cycle. */
const MAX_CAUSES = 8;

/** Describes the objects in a chain of causes. It omits their other data, because a cause is often a package's error. */
function causesOf(error: unknown, limit: number): readonly object[] {
  const cause = ownData(error).find(([name]) => name === "cause")?.[1];
  return limit > 0 && isObject(cause) ? [describeError(cause), ...causesOf(cause, limit - 1)] : [];
}

/** Reverses {@link rejectionOf}. */
export function errorOfRejection(rejection: { readonly [property: string]: unknown }, classes: ErrorClasses): Error {
  const { error: data, class: name, causes } = rejection;
  const lacksClass = rejection["needsClass"] === true && !classes.has(name);
  const error = copyOfError(lacksClass ? describeError(data) : data, classes.get(name));
  if (rejection["isPrivate"] === true) withPrivateData.add(error);
  if (rejection["isHidden"] === true) hideData(error);
  if (typeof rejection["frames"] === "string") remoteFrames.set(error, rejection["frames"]);
  let last = error;
  for (const cause of Array.isArray(causes) ? causes.slice(0, MAX_CAUSES).map(describeError) : []) {
    const value = copyOfError(cause, BUILT_IN_ERRORS.find((builtIn) => builtIn.name === cause.name)?.prototype);
    Object.defineProperty(last, "cause", { value, writable: true, configurable: true });
    last = value;
  }
  return error;
}

function nearestClass(heir: object, classes: ErrorClasses): unknown {
  const prototype = Reflect.getPrototypeOf(heir);
  if (prototype === null) return undefined;
  return [...classes].find(([, known]) => known === prototype)?.[0] ?? nearestClass(prototype, classes);
}

/** Creates an error from a peer's data. Its properties are defined, so neither a constructor nor a setter runs. */
export function copyOfError(data: unknown, prototype: object = Error.prototype): Error {
  const { message, ...described } = describeError(data);
  const error = new Error(message);
  const properties = { ...Object.fromEntries(ownData(data)), ...described };
  for (const [name, value] of Object.entries(properties)) {
    if (name === "name" && descriptorOf(prototype, name)?.value === value) continue;
    Object.defineProperty(error, name, { value, enumerable: name !== "cause", writable: true, configurable: true });
  }
  return Object.setPrototypeOf(error, prototype) as Error;
}

/** A rejection must fit into a message, whatever the error holds. */
const MAX_DATA_BYTES = 1024 * 1024;

/** Selects the data of an error. It omits an object that caused it, and whatever no message can carry, such as a socket. */
export function dataOfError(error: unknown, { admits } = UNRESTRICTED): object {
  const kept: Property[] = [];
  let room = MAX_DATA_BYTES;
  for (const property of ownData(error)) {
    const [name, value] = property;
    if (name === "cause" && isObject(value)) continue;
    const size = sizeOf(property, limitedTo(room, admits));
    if (size > room) continue;
    room -= size;
    kept.push(property);
  }
  return { ...Object.fromEntries(kept), ...describeError(error) };
}

type Property = readonly [name: string, value: unknown];

/**
 * Lists the own data properties of an error, without running a getter. A stack would reveal paths, and differ between
 * components. A member of every error, such as `toString` or `constructor`, must keep its meaning.
 */
function ownData(error: unknown): readonly Property[] {
  if (typeof error !== "object" || error === null) return [];
  const raw = rawOf(error) ?? error;
  if (kindOf(raw) !== "record" && !isInstance(raw)) return [];
  return [...new Set([...Object.keys(error), ...(hiddenNames.get(raw) ?? []), "cause"])]
    .filter((name) => name !== "stack" && name !== "__proto__" && !(name in Error.prototype))
    .filter((name) => "value" in (Object.getOwnPropertyDescriptor(raw, name) ?? {}))
    .map((name) => [name, Reflect.get(error, name)]);
}

/** Measures a property at the depth that it has in a rejection. */
function sizeOf(property: Property, rules: PayloadRules): number {
  try {
    return encodePayload([property], rules).length;
  } catch (error) {
    if (error instanceof PayloadError) return Infinity;
    throw error;
  }
}

const LONGEST_TEXT = 10_000;

/** Reads the name, the message and the codes of an error, which may be inherited or computed. It never throws. */
export function describeError(error: unknown): { readonly name: string; readonly message: string } {
  const name = textOf(readProperty(error, "name"), "Error");
  const message = readProperty(error, "message", "The message of this error cannot be read.");
  const described = { name, message: textOf(message, Object(error) === error ? "" : String(error)) };
  for (const key of ERROR_CODES) {
    const code = readProperty(error, key);
    if (typeof code === "string") Reflect.set(described, key, textOf(code, ""));
    else if (Number.isFinite(code)) Reflect.set(described, key, code);
  }
  return described;
}

function textOf(text: unknown, otherwise: string): string {
  return (typeof text === "string" ? text : otherwise).slice(0, LONGEST_TEXT);
}

function readProperty(error: unknown, key: string, unreadable?: string): unknown {
  try {
    return Reflect.get(Object(error) as object, key);
  } catch {
    return unreadable;
  }
}
