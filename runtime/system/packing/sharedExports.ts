/** Numbers the classes and the constants that each thread has loaded, so that a copy can refer to the receiver's own. */
import { types } from "node:util";
import type { AnyClass } from "../../../decorators/binding.ts";
import { BUILT_IN_ERRORS } from "../../../decorators/conventions.ts";
import { isObject } from "../../wire/codec/plainData.ts";

/** The number of a constant, that of an object within it, and the count of those objects. */
export type ConstantPlace = readonly [constant: number, part: number, parts: number];

/** Older realms, and a process without a compiler, lack some. */
const OTHER_ERRORS = [
  ...["DOMException", "QuotaExceededError", "AggregateError", "SuppressedError"].map((name) => read(globalThis, name)),
  ...["CompileError", "LinkError", "RuntimeError"].map((name) => read(read(globalThis, "WebAssembly"), name)),
];
const ERRORS = [Error, ...BUILT_IN_ERRORS, ...OTHER_ERRORS] as readonly (AnyClass | undefined)[];

/** Stands for the class of `node:assert`, which is loaded only when such an error occurs. */
export const ASSERTION_ERROR = ERRORS.length;

/** A package may create a class for each error. */
const MOST_LENT = 1000;

/** The objects of this thread's constants. A result that holds one is no copy, so it must not be frozen. */
export const ownObjects = new WeakSet<object>();

export class SharedExports {
  readonly constants: ReadonlyMap<object, ConstantPlace> | undefined;
  /** The error classes of packages, by their numbers. */
  readonly ofPackages = new Map<number, AnyClass>();
  /** In the application, the prototypes of its own errors that have gone to the service, which may throw them on. */
  readonly #lent: object[] = [];
  readonly #lentNumbers = new WeakMap<object, number>();
  /** On a thread, the number of that prototype for each copy of such an error. */
  readonly origins = new WeakMap<object, number>();
  readonly #namesakes = new Map<AnyClass, Map<string, AnyClass>>();
  readonly #classes: (AnyClass | undefined)[] = [...ERRORS, undefined];
  readonly #indexes = new Map<unknown, number>();
  readonly #parts: (readonly object[])[] = [];

  /** @param listed See `PlainService.classes`. */
  constructor(listed: readonly unknown[]) {
    for (const entry of listed) {
      if (Array.isArray(entry)) this.#addOfPackage(entry);
      else if (isObject(entry) && "constant" in entry) this.#addConstant(entry.constant);
      else this.#classes.push(entry as AnyClass | undefined);
    }
    for (const [index, known] of this.#classes.entries())
      if (known !== undefined) this.#indexes.getOrInsert(known.prototype, index);
    const constants = new Map<object, ConstantPlace>();
    for (const [constant, parts] of this.#parts.entries())
      for (const [part, object] of parts.entries()) {
        constants.getOrInsert(object, [constant, part, parts.length]);
        ownObjects.add(object);
      }
    this.constants = constants.size === 0 ? undefined : constants;
  }

  indexOf(prototype: object | null): number | undefined {
    return this.#indexes.get(prototype);
  }

  /** Numbers a prototype that only the application has, from 1. Returns 0 if there are too many. */
  lend(prototype: object): number {
    const number = this.#lentNumbers.get(prototype) ?? (this.#lent.length < MOST_LENT ? this.#lent.push(prototype) : 0);
    this.#lentNumbers.set(prototype, number);
    return number;
  }

  lentAt(number: number): object | undefined {
    return this.#lent[number - 1];
  }

  /** Stands for an error's class that only the sender has, whose name code may test, and loggers print. */
  namesakeOf(known: AnyClass, name: string): AnyClass {
    const heirs = this.#namesakes.getOrInsertComputed(known, () => new Map([[known.name, known]]));
    if (!heirs.has(name) && heirs.size < MOST_LENT)
      heirs.set(name, Object.defineProperty(class extends (known as ErrorConstructor) {}, "name", { value: name }));
    return heirs.get(name) ?? known;
  }

  /** A class that its package lacks stands for `Error`. */
  classAt(index: number): AnyClass {
    if (index === ASSERTION_ERROR) return process.getBuiltinModule("node:assert").AssertionError;
    return this.#classes[index] ?? Error;
  }

  /** @throws TypeError when the constant differs between the threads. */
  objectAt([constant, part, parts]: ConstantPlace): object {
    const objects = this.#parts[constant];
    if (objects?.length === parts) return objects[part] as object;
    throw new TypeError("It holds a part of an exported constant that the application changed before the start.");
  }

  /** A namespace or a record may also hold the classes of errors. */
  #addConstant(root: unknown): void {
    this.#parts.push(objectsIn(root));
    for (const member of typeof root === "function" || isObject(root) ? dataOf(root) : [])
      if (typeof member === "function" && member.prototype instanceof Error) this.#classes.push(member);
  }

  /** Node finds only some names of a CommonJS module, which is itself the default export. */
  #addOfPackage([namespace, name]: readonly unknown[]): void {
    const path = String(name).split(".");
    const found = (path.reduce(read, namespace) ?? ["default", ...path].reduce(read, namespace)) as
      AnyClass | undefined;
    if (found !== undefined) this.ofPackages.set(this.#classes.length, found);
    this.#classes.push(found);
  }
}

function read(owner: unknown, key: unknown): unknown {
  return Reflect.get(Object(owner) as object, String(key));
}

/** Lists the objects of a constant, or of the static fields of a class, in the same order on each thread. */
function objectsIn(root: unknown): readonly object[] {
  const objects = new Set<object>();
  const add = (parts: Iterable<unknown>): void => {
    for (const part of parts) if (isObject(part)) objects.add(part);
  };
  add(typeof root === "function" ? dataOf(root) : [root]);
  for (const object of objects) {
    if (types.isMap(object)) add([...object].flat());
    else if (types.isSet(object) || Array.isArray(object)) add(object);
    else if (!ArrayBuffer.isView(object)) add(dataOf(object));
  }
  return [...objects];
}

/** Runs no getter. */
function dataOf(object: object): readonly unknown[] {
  return Object.keys(object).map((name): unknown => Reflect.getOwnPropertyDescriptor(object, name)?.value);
}
