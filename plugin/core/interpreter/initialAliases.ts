/**
 * Finds the second names of a field's initial objects, which recovery would detach from a durable field.
 *
 * Accepted, because the function reaches the record through `this`:
 *
 *     @Durable() private readonly totals = { n: 0 };
 *     private readonly read = () => this.totals.n;
 *
 * Refused, because the function would keep reading the initial record:
 *
 *     @Durable() private readonly totals = { n: 0 };
 *     private readonly read = readerOf(this.totals);
 */
import { isWritten, type HeapObject, type ObjectKind } from "../domain/heap.ts";
import type { Activation } from "../memory/activation.ts";
import { heldWithoutPath, usableFrom } from "../memory/helpers.ts";

/** An initial object of `field` that the field `other` reaches too. */
export interface InitialAlias {
  readonly field: string;
  readonly other: string;
  readonly object: HeapObject;
  /** The path leads through a function or a promise, so the runtime cannot see it. */
  readonly isHidden: boolean;
  /** The constructor has created only one object with this description. */
  readonly isSingle: boolean;
}

const CONTAINERS: ReadonlySet<ObjectKind> = new Set(["record", "array", "map", "set", "bytes"]);

/** Lists the aliases that the run of a constructor has left. No handler may have stored an object yet. */
export function initialAliases(
  { instance: { root }, created }: Activation,
  durable: readonly string[],
): readonly InitialAlias[] {
  if (root === undefined || durable.length === 0) return [];
  const reach = (start: readonly HeapObject[]): readonly HeapObject[] =>
    [...usableFrom(start, [root])].filter((object) => object !== root);
  const isSingle = (object: HeapObject): boolean => {
    const [first, second] = created.filter(({ site }) => site === object);
    return first !== undefined && first.scope === undefined && second === undefined;
  };
  const fields = [...root.properties].map(([name, { objects }]) => {
    const all = reach(objects);
    const hidden = reach(all.flatMap((object) => (CONTAINERS.has(object.kind) ? heldWithoutPath(object) : object)));
    return { name, all: new Set(all), hidden: new Set(hidden) };
  });
  return fields
    .filter(({ name }) => durable.includes(name))
    .flatMap(({ name: field, all }) =>
      [...all].filter(isMutable).flatMap((object) =>
        fields
          .filter((other) => other.name !== field && other.all.has(object))
          .map(({ name: other, hidden }) => ({
            field,
            other,
            object,
            isHidden: hidden.has(object),
            isSingle: isSingle(object),
          })),
      ),
    );
}

function isMutable({ kind, origin, flags }: HeapObject): boolean {
  return origin === "constructor" && CONTAINERS.has(kind) && !flags.has("frozen");
}

/** Maps a durable field to another one whose alias matters, once the handlers have been analysed. */
export function harmfulAliases(aliases: readonly InitialAlias[]): ReadonlyMap<string, string> {
  return new Map(aliases.filter(isHarmful).map(({ field, other }) => [field, other]));
}

function isHarmful({ object, isHidden, isSingle }: InitialAlias): boolean {
  // One description may stand for two objects. The runtime tells those apart, and refuses to start if they are one.
  if (!isHidden) return isSingle;
  // The runtime revokes an initial collection, so even a read fails.
  return isWritten(object) || object.kind === "map" || object.kind === "set";
}
