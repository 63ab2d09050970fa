/** Describes how activations use the state, in enough detail to tell which of them would leave a partition. */
import type { ComponentHost } from "../../../runtime/index.ts";
import { valueAt } from "../../collections.ts";
import type { StateObserver } from "../../simulator/observe/stateObserver.ts";
import type { FieldSize } from "./measurements.ts";

type Path = Parameters<StateObserver["onRead"]>[0];

export interface StateUse {
  readonly path: Path;
  readonly aspect: Parameters<StateObserver["onRead"]>[1];
  readonly value: unknown;
  readonly isWrite: boolean;
}

/** An activation with more keys counts as a scan of each entry. The limit keeps the number of distinct paths small. */
export const MOST_KEYS = 8;

/** Follows the activations of one instance. */
export class StateHistory {
  /** The latest primitive value or size of each field. */
  readonly #latest = new Map<string, unknown>();

  /** @param parts The fields inside helper objects, such as `store.votes`. */
  constructor(
    private readonly host: ComponentHost,
    private readonly parts: readonly string[],
  ) {}

  /** Lists the effects of one activation that `HandlerProfile.paths` describes, apart from reads, writes and sends. */
  effectsOf(uses: readonly StateUse[]): readonly string[] {
    const ordinals = new Map<string, number>();
    return uses.flatMap(({ path, aspect, value, isWrite }) => {
      const { field, keys } = this.#locate(path);
      const effects = [`use ${field}`];
      if (keys.length > 0) {
        const key = String(keys[0]);
        if (!ordinals.has(key)) ordinals.set(key, Math.min(ordinals.size + 1, MOST_KEYS));
        effects.push(`key ${field} ${String(ordinals.get(key))}`);
        if (!isWrite && keys.length === 1 && aspect !== "value") effects.push(`scan inside ${field}`);
        return isWrite ? [...effects, `change ${field}`] : effects;
      }
      const [cell, isObject] = [`${aspect} ${field}`, Object(value) === value];
      const before = this.#latest.get(cell);
      if (!isObject) this.#latest.set(cell, value);
      if (isWrite && (isObject || before !== value)) effects.push(`change ${field}`);
      const replacesAll = aspect === "order" ? value === undefined : isObject;
      if (isWrite ? replacesAll : aspect === "order") effects.push(`scan ${field}`);
      if (!isWrite && aspect === "size") effects.push(`count ${field}`);
      return effects;
    });
  }

  /** Measures the fields of the instance as they are now. */
  sizes(): { readonly [field: string]: FieldSize } {
    const fields = Object.fromEntries(this.host.fields.map(({ name, value }) => [name, value]));
    return Object.fromEntries(
      [...Object.keys(fields), ...this.parts].map((field) => [field, sizeOf(valueAt(fields, field.split(".")))]),
    );
  }

  #locate({ field, keys }: Path): Path {
    const inner = `${field}.${String(keys[0])}`;
    const isPart = keys.length > 0 && this.parts.some((part) => `${part}.`.startsWith(`${inner}.`));
    return isPart ? this.#locate({ field: inner, keys: keys.slice(1) }) : { field, keys };
  }
}

function sizeOf(root: unknown): FieldSize {
  const objects = new Set([root]);
  let values = 1;
  for (const object of objects) {
    for (const part of partsOf(object)) {
      values++;
      if (typeof part === "object") objects.add(part);
    }
  }
  return { entries: partsOf(root).length, values };
}

function partsOf(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return [];
  return value instanceof Map || value instanceof Set
    ? [...(value.values() as Iterable<unknown>)]
    : Object.values(value);
}
