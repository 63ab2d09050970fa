/**
 * Refuses the application's writes to its copies of a service's state. The plain class would see them, and a thread does not.
 *
 *     (await carts.open("ada")).items.push("tea"); // throws
 */
import { isAnyArrayBuffer, isDate, isMap, isSet } from "node:util/types";
import type { CopiedState, PartsByName, StateParts } from "../../decorators/plainService.ts";
import { NotSent } from "../client/notSent.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { isVector } from "../state/isVector.ts";
import { ownObjects } from "../system/packing/sharedExports.ts";
import { ByteWatch } from "./byteWatch.ts";
import type { ServiceCall } from "./serviceMethods.ts";

/** To search a list of at most this length again costs less than to remember it. */
const SHORT_LIST = 8;

export class StateCopies {
  readonly #state: CopiedState | undefined;
  readonly #bytes = new ByteWatch();

  constructor(state: CopiedState | undefined) {
    this.#state = state;
  }

  get events(): PartsByName | undefined {
    return this.#state?.events;
  }

  /** Describes the calls of the handle that is one argument of a method, or of the constructor. */
  callsOf(member: string, index: number): PartsByName | undefined {
    return this.#state?.handles?.find((handle) => handle.member === member && handle.index === index)?.calls;
  }

  /** Wraps a method, unless the service hands out no state. */
  guard(method: string, call: ServiceCall): ServiceCall {
    if (this.#state === undefined) return call;
    const parts = this.#state.results?.find(([name]) => name === method)?.[1];
    const protect = parts && ((result: unknown) => (this.#freezeParts(result, parts, method), result));
    return (...values) => {
      const origin = this.#bytes.findChange();
      if (origin !== undefined) return Promise.reject(changedBytes(method, origin));
      return protect === undefined ? call(...values) : call(...values).then(protect);
    };
  }

  /** @param name That of the event, or of the handle's method. */
  protectArguments(values: readonly unknown[], name: string, calls: PartsByName): void {
    for (const [other, parts] of calls)
      if (other === null || other === name) this.#freezeParts(values, parts, name || "a callback");
  }

  #freezeParts(root: unknown, rootParts: StateParts, origin: string): void {
    let searched: Map<StateParts, Set<object>> | undefined;
    const visit = (value: unknown, parts: StateParts): void => {
      if (!hasIdentity(value) || ownObjects.has(value)) return;
      if (parts === true) return this.#freezeDeeply(value, origin);
      if (isBytes(value) || searched?.get(parts)?.has(value) === true) return;
      for (const [name, inner] of parts) {
        const held = name === null ? partsOf(value) : [Object.getOwnPropertyDescriptor(value, name)?.value];
        // A copy may hold one list many times.
        if (held.length > SHORT_LIST && value !== root)
          (searched ??= new Map<StateParts, Set<object>>()).getOrInsertComputed(parts, () => new Set()).add(value);
        for (const part of held) visit(part, inner);
      }
    };
    visit(root, rootParts);
  }

  #freezeDeeply(root: object, origin: string): void {
    const values = [root];
    for (const value of values) {
      // All objects of a copy are extensible, but those that have been visited.
      if (!Object.isExtensible(value) || ownObjects.has(value)) continue;
      if (isBytes(value)) {
        this.#bytes.watch(value, `a typed array that it got from ${origin}`);
        Reflect.preventExtensions(value);
        continue;
      }
      if (isVector(value)) {
        this.#bytes.watchNumbers(value, `an array of numbers that it got from ${origin}`);
        continue;
      }
      if (value instanceof URL) protectUrl(value);
      for (const part of partsOf(value)) if (hasIdentity(part)) values.push(part);
      for (const name of writersOf(value)) Object.defineProperty(value, name, REFUSAL);
      Object.freeze(value);
    }
  }
}

const OF_MAP = ["set", "delete", "clear", "getOrInsert", "getOrInsertComputed"];
const OF_SET = ["add", "delete", "clear"];
const OF_SEARCH = ["append", "delete", "set", "sort"];
const OF_DATE = Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith("set"));
const HELP = "Make it in a method of the service, or in a copy of your own.";

function refuse(): never {
  throw new TypeError(`This is a copy of data that a service still uses, so the change would be lost. ${HELP}`);
}

const REFUSAL: PropertyDescriptor = { value: refuse };

/** Freezing does not cover the entries of a collection, or the time of a date. */
function writersOf(value: object): readonly string[] {
  if (isMap(value)) return OF_MAP;
  if (isSet(value)) return OF_SET;
  if (value instanceof URLSearchParams) return OF_SEARCH;
  return isDate(value) ? OF_DATE : [];
}

function protectUrl(url: URL): void {
  for (const name of OF_SEARCH) Object.defineProperty(url.searchParams, name, REFUSAL);
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(URL.prototype)))
    if (property.set !== undefined) Object.defineProperty(url, name, { ...property, set: refuse, enumerable: false });
}

function changedBytes(method: string, origin: string): NotSent {
  return new NotSent(
    `${method} was not sent: the application has changed ${origin}. ` +
      `That is a copy of data that the service still uses, so the change is lost. ${HELP}`,
  );
}

function isBytes(value: object): value is ArrayBufferView | ArrayBufferLike {
  return ArrayBuffer.isView(value) || isAnyArrayBuffer(value);
}

function partsOf(value: object): readonly unknown[] {
  if (isMap(value)) return [...value.keys(), ...value.values()];
  return isSet(value) ? [...value] : Object.values(value);
}
