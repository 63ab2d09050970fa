/**
 * Explains why a value is not serializable. This slow walk runs only after the encoder has failed.
 *
 *     leader.propose({ id, client: from });
 *
 * The error for this statement says that `payload.client` is a reference to a node, and that its id should be sent
 * instead.
 */
import { isBound } from "../../../decorators/binding.ts";
import { isLattice } from "../../../decorators/lattice.ts";
import { UNRESTRICTED, type PayloadRules } from "./payloadRules.ts";
import { admitsRecord, hasToJson, isRawJson, kindOf, MAX_NESTING } from "./plainData.ts";
import { typedArrayTag } from "./typedArrays.ts";
import { isDate } from "./dates.ts";

/** A value that is not plain data, or bytes that are not a valid payload. */
export class PayloadError extends Error {
  override readonly name = "PayloadError";
}

/** A payload above its limit. The message is a clause, which a sender puts after its own words. */
export class PayloadTooLarge extends PayloadError {
  constructor(bytes: number, limit: number) {
    super(`it has ${String(bytes)} bytes or more, and the limit is ${String(limit)}`);
  }
}

interface Walk {
  readonly ancestors: readonly object[];
  readonly rules: PayloadRules;
}

/** Builds the error for a payload that the encoder rejected. */
export function explainRefusal(payload: unknown, rules: PayloadRules): PayloadError {
  const fault = findFault(payload, "payload", { ancestors: [], rules });
  return new PayloadError(fault ?? "payload changed while it was being encoded: it contains a computed value.");
}

/** Describes a function, a symbol or an instance that has no copy. */
export function describeFault(value: unknown, path: string): string {
  if (typeof value !== "object" || value === null)
    return `${path} is a ${typeof value}, and messages carry plain data only.`;
  return kindOf(value) === "record" ? describeHiding(value, path) : describeInstance(value, path);
}

/** Describes the first unserializable value within `value`, or returns undefined if there is none. */
function findFault(value: unknown, path: string, walk: Walk): string | undefined {
  switch (typeof value) {
    case "undefined":
    case "boolean":
    case "number":
    case "bigint":
    case "string":
      return undefined;
    case "function":
    case "symbol":
      return describeFault(value, path);
    case "object":
      return value === null ? undefined : findFaultInObject(value, path, walk);
  }
}

function findFaultInObject(value: object, path: string, { ancestors, rules }: Walk): string | undefined {
  if (ancestors.includes(value)) return `${path} leads back to the object that contains it; messages cannot be cyclic.`;
  if (ancestors.length >= MAX_NESTING) return `${path} is nested more than ${String(MAX_NESTING)} deep.`;
  const within = { ancestors: [...ancestors, value], rules };
  switch (kindOf(value)) {
    case "bytes":
      return undefined;
    case "array":
      return firstFault((value as readonly unknown[]).entries(), ([index, element]) =>
        index in value ? findFault(element, `${path}[${String(index)}]`, within) : describeHole(path, index),
      );
    case "map":
      return firstFault(
        value as ReadonlyMap<unknown, unknown>,
        ([key, element]) =>
          findFaultInKey(key, `a key of ${path}`) ?? findFault(element, `${path}.get(${printKey(key)})`, within),
      );
    case "set":
      return firstFault(value as ReadonlySet<unknown>, (member) => findFaultInKey(member, `a member of ${path}`));
    case "record":
      if (!admitsRecord(value, rules.admits)) return describeHiding(value, path);
      return firstFault(Reflect.ownKeys(value), (key) => findFaultInProperty(value, key, path, within));
    case "other":
      return typedArrayTag(value) === undefined && !isDate(value) ? describeInstance(value, path) : undefined;
  }
}

function findFaultInProperty(value: object, key: string | symbol, path: string, walk: Walk): string | undefined {
  if (typeof key === "symbol")
    return `${path} has a property named by a symbol (${String(key)}), which cannot be serialized.`;
  const property = Object.getOwnPropertyDescriptor(value, key);
  if (walk.rules.isStored && property?.get !== undefined)
    return `${joinPath(path, key)} is an accessor, which a restart would turn into a value. Store that value instead.`;
  return findFault((value as { readonly [name: string]: unknown })[key], joinPath(path, key), walk);
}

function findFaultInKey(key: unknown, path: string): string | undefined {
  if (typeof key === "object" && key !== null) {
    return `${path} is an object. Keys and members are strings, numbers, bigints or booleans, which compare by value.`;
  }
  return findFault(key, path, { ancestors: [], rules: UNRESTRICTED });
}

function firstFault<T>(elements: Iterable<T>, fault: (element: T) => string | undefined): string | undefined {
  for (const element of elements) {
    const found = fault(element);
    if (found !== undefined) return found;
  }
  return undefined;
}

function describeHole(path: string, index: number): string {
  return (
    `${path}[${String(index)}] is a hole, which would arrive as an element. Send Array.from(list) to fill the holes ` +
    "with undefined, or Object.values(list) to omit them."
  );
}

function describeInstance(value: object, path: string): string {
  if (isBound(value)) {
    return `${path} is a reference to a node or a membership. Send its id: ${path}: ref.id.`;
  }
  if (isLattice(value)) return describeLattice(value, path);

  if (isRawJson(value)) return `${path} is the result of JSON.rawJSON. Send its text.`;
  if (value instanceof Error) return `${path} is an Error. Send its message: error.message.`;
  // The help names no spread, which would lose the content of getters, of `#` members, and of built-in objects such as
  // a URL.
  return `${path} is an instance of ${nameOfClass(value)}, whose methods a message cannot carry. Convert it to a string, or to a record that names each value to send.`;
}

function describeHiding(instance: object, path: string): string {
  const cause = hasToJson(instance) ? "has toJSON" : "has decorators, or is a class that the last build has not read";
  return (
    `${path} is an instance of ${nameOfClass(instance)}, which ${cause}. Its copy would show every property, even one ` +
    "that the class hides. Send a record with only the properties that the receiver may see. If the class hides " +
    'nothing, export it, load its module from that of the role (import "./dto.js"), and run riven build.'
  );
}

function nameOfClass(instance: object): string {
  const constructor: unknown = (instance as { readonly constructor?: unknown }).constructor;
  return typeof constructor === "function" && constructor.name !== "" ? constructor.name : "a class";
}

function describeLattice(lattice: object, path: string): string {
  const name = lattice.constructor.name;
  const what: { readonly [name: string]: string } = {
    GrowSet: "its members: [...set]",
    MaxReg: "its value: register.value",
    GrowMap: "the entries that the receiver needs: map.at(key)",
    Counter: "its value: counter.value",
    Tally: "the count for a key: tally.count(key)",
    Once: "the flag for a key: once.has(key)",
  };
  return `${path} is a ${name}, which cannot leave its node. Send ${what[name] ?? "its content"}.`;
}

const IDENTIFIER = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u;

export function joinPath(path: string, property: string): string {
  return IDENTIFIER.test(property) ? `${path}.${property}` : `${path}[${JSON.stringify(property)}]`;
}

export function printKey(key: unknown): string {
  return typeof key === "string" ? JSON.stringify(key) : String(key);
}
