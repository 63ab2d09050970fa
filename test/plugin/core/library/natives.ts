/** Finds the members of V8 that rows describe, and implements the helpers of the models in JavaScript. */
import { transformSync } from "@swc/core";
import { MODELS } from "../../../../plugin/core/library/models.ts";
import { NEST_ROWS } from "../../../../plugin/core/library/nestRows.ts";
import { RIVEN_ROWS } from "../../../../plugin/core/library/riven.ts";
import { ITERATOR_KEY, type Row } from "../../../../plugin/core/library/row.ts";
import { ROWS } from "../../../../plugin/core/library/table.ts";
import { PRIMITIVES } from "../../../support/core/primitives.ts";

export type Member = (this: unknown, ...args: unknown[]) => unknown;

/** Lists the rows of one class, without those of Riven's own library and the exceptions of NestJS, which have their own tests. */
export function rowsOf<Class extends Row["class"]>(wanted: Class): [string, Extract<Row, { class: Class }>][] {
  return [...ROWS].filter(
    (entry): entry is [string, Extract<Row, { class: Class }>] =>
      entry[1].class === wanted && !RIVEN_ROWS.has(entry[0]) && !NEST_ROWS.some(([name]) => name === entry[0]),
  );
}

/** Returns the value at a dotted path of globals. `receiver` is the `this` of a getter at the end of the path. */
export function valueAt(name: string, receiver?: unknown): unknown {
  const [specifier, member] = name.replace(/^(?=Hash\.|Hmac\.|Verify\.|KeyObject\.)/, "crypto#").split("#");
  const path = (member ?? name).split(".").filter((key) => key !== "");
  let value: unknown = member === undefined ? globalThis : process.getBuiltinModule(specifier ?? "");
  for (const [i, key] of path.entries()) {
    if (!(key in (value as object))) throw new Error(`Node has no ${name}.`);
    value = Reflect.get(value as object, key, i === path.length - 1 ? (receiver ?? value) : value);
  }
  return value;
}

/** The rows whose names are no paths. */
const UNNAMED: Readonly<Record<string, Member>> = {
  $collate: (collator, a, b) => (collator as Intl.Collator).compare(a as string, b as string),
  $dateFormat: (...args) => Reflect.construct(Intl.DateTimeFormat, args) as unknown,
};

function iterate(this: unknown): unknown {
  return (this as Iterable<unknown>)[Symbol.iterator]();
}

/** Returns the member of V8 as a function, whether it is a method, a static function or a constructor. */
export function nativeOf(name: string, receiver?: unknown): Member {
  const unnamed = name.endsWith(ITERATOR_KEY) ? iterate : UNNAMED[name];
  if (unnamed !== undefined) return unnamed;
  if (name.startsWith("new ")) return (...args) => Reflect.construct(valueAt(name.slice(4)) as Member, args) as unknown;
  const member = valueAt(name, name.startsWith("Intl.") ? receiver : undefined) as Member;
  if (name.includes("#")) return member;
  return name.includes(".prototype.") ? member : member.bind(valueAt(name.split(".").slice(0, -1).join(".")));
}

/** The iterator of `$elements` and `$slots`. */
class Walk {
  readonly yielded: number[] = [];
  readonly indices: number[];
  readonly #array: readonly unknown[];
  readonly #skipsHoles: boolean;

  constructor(array: readonly unknown[], skipsHoles: boolean) {
    this.#array = array;
    this.#skipsHoles = skipsHoles;
    this.indices = [...array.keys()];
  }

  *[Symbol.iterator](): Generator {
    for (const i of this.indices) {
      if (this.#skipsHoles && !(i in this.#array)) continue;
      this.yielded.push(i);
      yield this.#array[i];
    }
  }
}

const HELPERS = {
  $elements: (array: unknown[]) => new Walk(array, true),
  $slots: (array: unknown[]) => new Walk(array, false),
  $backwards(walk: Walk) {
    walk.indices.reverse();
    return walk;
  },
  $position: (walk: Walk) => walk.yielded.at(-1),
  $align(out: unknown[], { yielded, indices }: Walk) {
    const pushed = out.splice(out.length - yielded.length);
    const start = out.length;
    out.length += indices.length;
    for (const [i, position] of yielded.entries()) out[start + position] = pushed[i];
  },
  $holes: (length: number) => Object.assign([], { length }),
  $sort: (array: number[], compare: (a: number, b: number) => number) => array.sort(compare),
  $assign: (target: Record<string, unknown>, _source: unknown, key: string, value: unknown) =>
    void (target[key] = value),
  $assignAll: () => false,
  $define: (object: object, key: string, value: unknown) =>
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true }),
  $ownKeys: Object.keys,
  $ownValues: Object.values,
  $ownEntries: Object.entries,
  *$allKeys(object: object) {
    for (const key in object) yield key;
  },
  $likeTyped(source: Float64Array, items: number[]) {
    const result = source.filter((_, i) => i < items.length);
    result.set(items);
    return result;
  },
  $map: () => new Map(),
  $set: () => new Set(),
  $isIterable: (value: unknown) => Symbol.iterator in Object(value),
  $requireSet: PRIMITIVES["$requireSet"],
  $requireIterable: PRIMITIVES["$requireIterable"],
  $printed: () => undefined,
  $mayHaveHoles: (array: unknown[]) => Object.keys(array).length !== array.length,
  $onceAdd(this: Set<unknown>, key: unknown) {
    this.add(key);
  },
};

/** Evaluates the models as JavaScript. */
export function evaluateModels(): Readonly<Record<string, Member>> {
  const { code } = transformSync(MODELS, { jsc: { target: "es2022", parser: { syntax: "typescript" } } });
  const modelled = rowsOf("model").flatMap(([name]) => (name.startsWith("$") ? [name] : []));
  const body = `"use strict"; ${code}; const { ${modelled.join(", ")} } = models; return models;`;
  // oxlint-disable-next-line typescript/no-implied-eval
  const evaluate = new Function(...Object.keys(HELPERS), body) as Member;
  return evaluate(...Object.values(HELPERS)) as Record<string, Member>;
}
