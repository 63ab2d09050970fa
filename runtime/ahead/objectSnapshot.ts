/** Finds out whether some objects have changed, without running their code. It cannot see `#` fields and closures. */
import { isKeyObject, isProxy } from "node:util/types";
import { partsOf } from "../state/constants/digests.ts";

/** The nearest objects are kept, so that the cost of a call does not grow with the state. */
const MOST_PARTS = 20_000;

interface Seen {
  readonly path: string;
  readonly parts: ReturnType<typeof partsOf>;
}

export class ObjectSnapshot {
  readonly #seen = new Map<object, Seen>();

  /**
   * @param roots By the names with which their paths begin.
   * @param enters Decides whether an object below a root is included.
   */
  constructor(roots: readonly (readonly [string, unknown])[], enters: (object: object) => boolean = () => true) {
    let count = 0;
    const add = (path: string, value: unknown, isRoot: boolean): void => {
      if (typeof value !== "object" || value === null || count > MOST_PARTS) return;
      if (this.#seen.has(value) || isProxy(value) || isKeyObject(value)) return;
      if (!isRoot && !enters(value)) return;
      const parts = partsOf(value);
      count += parts.length + 1;
      this.#seen.set(value, { path, parts });
    };
    for (const [name, root] of roots) add(name, root, true);
    for (const { path, parts } of this.#seen.values())
      for (const [key, part] of parts) add(`${path}.${key}`, part, false);
  }

  /** Returns the path of an object that has changed. */
  findChange(): string | undefined {
    for (const [object, { path, parts }] of this.#seen) {
      const present = partsOf(object);
      const longer = present.length > parts.length ? present : parts;
      const differs = (_: unknown, i: number): boolean =>
        parts[i]?.[0] !== present[i]?.[0] || !Object.is(parts[i]?.[1], present[i]?.[1]);
      const [key] = longer.find(differs) ?? [];
      if (key === undefined) continue;
      const hasNames = !ArrayBuffer.isView(object) && !(Symbol.iterator in object);
      return hasNames ? `${path}.${key}` : path;
    }
    return undefined;
  }
}
