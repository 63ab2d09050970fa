/** The `$` primitives of the library table, on real values. `row.ts` specifies them. */

/** Visits the indices of an array up to its initial length. */
class Cursor implements Iterable<unknown> {
  position = -1;
  backwards = false;
  readonly skipped: number[] = [];
  readonly length: number;

  constructor(
    private readonly array: ArrayLike<unknown>,
    private readonly skipsHoles: boolean,
  ) {
    this.length = array.length;
  }

  *[Symbol.iterator](): Iterator<unknown> {
    for (let step = 0; step < this.length; step++) {
      this.position = this.backwards ? this.length - 1 - step : step;
      if (this.skipsHoles && !(this.position in this.array)) this.skipped.push(this.position);
      else yield this.array[this.position];
    }
  }
}

export function defineOwn(object: object, key: PropertyKey, value: unknown, enumerable = true): void {
  Object.defineProperty(object, key, { value, enumerable, writable: true, configurable: true });
}

function* ownEntries(object: Record<string, unknown>): Iterable<[string, unknown]> {
  for (const key of Object.getOwnPropertyNames(object)) {
    if (Object.prototype.propertyIsEnumerable.call(object, key)) yield [key, object[key]];
  }
}

export const PRIMITIVES: Readonly<Record<string, unknown>> = {
  $elements: (array: ArrayLike<unknown>) => new Cursor(array, true),
  $slots: (array: ArrayLike<unknown>) => new Cursor(array, false),
  $backwards: (cursor: Cursor) => Object.assign(cursor, { backwards: true }),
  $position: (cursor: Cursor) => cursor.position,
  $align(out: unknown[], cursor: Cursor) {
    const start = out.length - (cursor.length - cursor.skipped.length);
    for (const index of cursor.skipped) {
      out.splice(start + index, 0, undefined);
      Reflect.deleteProperty(out, start + index);
    }
  },
  $holes: (length: number) => new Array<unknown>(length),
  $sort: (array: unknown[], compare: (a: unknown, b: unknown) => number) => array.sort(compare),
  $assignAll: () => false,
  $assign: (target: Record<string, unknown>, _source: unknown, key: string, value: unknown) =>
    void (target[key] = value),
  $define: (object: object, key: PropertyKey, value: unknown) => defineOwn(object, key, value),
  $ownKeys: (object: object) => Object.keys(object).values(),
  *$ownValues(object: Record<string, unknown>) {
    for (const [, value] of ownEntries(object)) yield value;
  },
  $ownEntries: ownEntries,
  *$allKeys(object: object) {
    for (const key in object) yield key;
  },
  $map: () => new Map(),
  $set: () => new Set(),
  $isIterable: (value: unknown) => Symbol.iterator in Object(value),
  $requireSet(value: unknown) {
    if (!(value instanceof Map || value instanceof Set)) throw new TypeError("The operand is no set.");
  },
  $requireIterable(value: unknown) {
    if (Object(value) !== value || !(Symbol.iterator in Object(value)))
      throw new TypeError("The value is not iterable.");
  },
  $printed: () => undefined,
  $mayHaveHoles: (array: unknown[]) => Object.keys(array).length !== array.length,
  $isMapOrSet: (value: unknown) => value instanceof Map || value instanceof Set,
};
