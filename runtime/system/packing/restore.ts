/** Creates the graph of objects that some items describe; see items.ts. */
import type { AnyClass } from "../../../decorators/binding.ts";
import { BUILT_IN_VALUES } from "./builtInValues.ts";
import { construct, createError } from "./errorParts.ts";
import { ARRAY, BUILT_IN, CONSTANT, CONSTRUCTED, END, ERROR, INSTANCE, LEAF, MAP } from "./items.ts";
import { NOT_ENUMERABLE, OMITTED, PRIMITIVE, RECORD, SET, STAND_IN, WITHOUT_PROTOTYPE } from "./items.ts";
import type { ConstantPlace, SharedExports } from "./sharedExports.ts";
import { createStandIn, outcomesOfStandIns, type MemberOutcomes } from "./standIn.ts";

export function restore(items: readonly unknown[], exports: SharedExports): unknown {
  return new Restoration(items, exports).run();
}

class Restoration {
  readonly #items: readonly unknown[];
  readonly #exports: SharedExports;
  readonly #objects: object[] = [];
  /** The code of each object, and the size of each collection. */
  readonly #codes: number[] = [];
  readonly #sizes: number[] = [];
  #position = 0;

  constructor(items: readonly unknown[], exports: SharedExports) {
    this.#items = items;
    this.#exports = exports;
  }

  run(): unknown {
    const root = this.#value();
    for (const [number, object] of this.#objects.entries())
      this.#fill(object, this.#codes[number] as number, this.#sizes[number] as number);
    return root;
  }

  #next(): unknown {
    return this.#items[this.#position++];
  }

  #value(): unknown {
    const code = this.#next() as number;
    if (code < 0) return this.#objects[~code];
    if (code === PRIMITIVE) return this.#next();
    if (code === OMITTED) return void this.#next();
    const size = code >= ARRAY && code <= SET ? (this.#next() as number) : 0;
    const object = this.#create(code);
    this.#objects.push(object);
    this.#codes.push(code);
    this.#sizes.push(size);
    return object;
  }

  #create(code: number): object {
    if (code === RECORD) return {};
    if (code === WITHOUT_PROTOTYPE) return Object.create(null) as object;
    if (code === ARRAY) return [];
    if (code === MAP) return new Map();
    if (code === SET) return new Set();
    const first = this.#next();
    if (code === LEAF) return first as object;
    if (code === STAND_IN) return createStandIn(first as boolean);
    if (code === CONSTANT) return this.#exports.objectAt(first as ConstantPlace);
    if (code === BUILT_IN) return BUILT_IN_VALUES[first as number]?.create(...(this.#next() as never[])) as object;
    const known = this.#exports.classAt(first as number);
    if (code === INSTANCE) return Object.create(known.prototype) as object;
    if (code === ERROR) return this.#createError(known);
    return construct(known, restore(this.#next() as unknown[], this.#exports) as unknown[]);
  }

  #createError(known: AnyClass): object {
    const origin = this.#next() as number;
    const namesake = this.#exports.namesakeOf(known, this.#next() as string);
    const error = createError(
      this.#exports.lentAt(origin) ?? namesake.prototype,
      this.#next() as string,
      this.#next() as string,
    );
    if (origin > 0) this.#exports.origins.set(error, origin);
    return error;
  }

  #fill(object: object, code: number, size: number): void {
    if (code === MAP)
      for (let n = 0; n < size; n++) (object as Map<unknown, unknown>).set(this.#value(), this.#value());
    else if (code === SET) for (let n = 0; n < size; n++) (object as Set<unknown>).add(this.#value());
    else if (code === STAND_IN) outcomesOfStandIns.set(object, this.#value() as MemberOutcomes);
    else if (code === ARRAY) {
      const array = object as unknown[];
      for (let n = 0; n < size; n++) array.push(this.#value());
      const length = this.#next() as number;
      if (length > size) array.length = length;
      this.#addProperties(array);
    } else if (code <= INSTANCE ? code !== LEAF : code === ERROR || code === CONSTRUCTED) this.#addProperties(object);
  }

  #addProperties(object: object): void {
    for (let item = this.#next(); item !== END; item = this.#next()) {
      const enumerable = item !== NOT_ENUMERABLE;
      const name = (enumerable ? item : this.#next()) as string | readonly [string];
      const key = typeof name === "string" ? name : Symbol.for(name[0]);
      if (this.#items[this.#position] === OMITTED) {
        omit(object, key, this.#items[this.#position + 1] as string);
        this.#position += 2;
      } else if (enumerable && !(key in object)) (object as Record<PropertyKey, unknown>)[key] = this.#value();
      // An assignment would run a setter, such as that of `__proto__`.
      else define(object, key, this.#value(), enumerable);
    }
  }
}

function define(object: object, key: PropertyKey, value: unknown, enumerable: boolean): void {
  Object.defineProperty(object, key, { value, enumerable, writable: true, configurable: true });
}

/** Loggers read the cause of each error, and must not fail. They also call the methods that an object inherits. */
function omit(object: object, key: PropertyKey, reason: string): void {
  if (key === "cause") return define(object, key, reason, false);
  const isProbed = key === "toJSON" || key === "then" || typeof key === "symbol";
  if (isProbed || key in object) return;
  Object.defineProperty(object, key, {
    get(): never {
      throw new TypeError(reason);
    },
    set: (value: unknown) => define(object, key, value, true),
    configurable: true,
  });
}
