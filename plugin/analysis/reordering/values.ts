/**
 * The concrete values of the trials that compare orders of messages. They are immutable, so a state is a snapshot.
 *
 *     @On() vote(m: { voter: string }) { this.voters.add(m.voter); }
 *
 * After one vote, the state is a container of kind "record" that holds a container of kind "set", and prints as
 * `{"voters": Set {"1"}}`. The next vote makes new versions of both, which keep their `identity`.
 */

export type Scalar = string | number | boolean | null | undefined;

export interface Container {
  readonly kind: "array" | "set" | "map" | "record";
  /** In order of insertion. The keys of arrays and records are strings, and the values of a set are `true`. */
  readonly entries: ReadonlyMap<Scalar, ConcreteValue>;
  /** Shared by all versions of one object. */
  readonly identity: object;
}

export type ConcreteValue = Scalar | Container;

export function isContainer(value: ConcreteValue): value is Container {
  return typeof value === "object" && value !== null;
}

export function isMissing(value: ConcreteValue): value is null | undefined {
  return value === undefined || value === null;
}

export function containerOf(
  kind: Container["kind"],
  entries: readonly (readonly [ConcreteValue, ConcreteValue])[],
): Container {
  const keyed = new Map(entries.map(([key, value]) => [keyIn(kind, key), value]));
  return { kind, entries: keyed, identity: keyed };
}

export function listOf(elements: readonly ConcreteValue[]): Container {
  return containerOf(
    "array",
    elements.map((element, i) => [i, element]),
  );
}

function keyIn(kind: Container["kind"], key: ConcreteValue): Scalar {
  return kind === "array" || kind === "record" ? String(scalarOf(key)) : scalarOf(key);
}

export function get(container: ConcreteValue, key: ConcreteValue): ConcreteValue {
  return isContainer(container) ? container.entries.get(keyIn(container.kind, key)) : undefined;
}

export function has(container: ConcreteValue, key: ConcreteValue): boolean {
  return isContainer(container) && container.entries.has(keyIn(container.kind, key));
}

export function withEntry({ kind, entries, identity }: Container, key: ConcreteValue, value: ConcreteValue): Container {
  return { kind, entries: new Map(entries).set(keyIn(kind, key), value), identity };
}

export function withoutEntry({ kind, entries, identity }: Container, key: ConcreteValue): Container {
  const rest = new Map(entries);
  rest.delete(keyIn(kind, key));
  return { kind, entries: rest, identity };
}

/** Lists what `for … of` yields: the elements of an array or a set, and otherwise pairs. */
export function elementsOf({ kind, entries }: Container): readonly ConcreteValue[] {
  if (kind === "array") return [...entries.values()];
  return kind === "set" ? [...entries.keys()] : [...entries].map(listOf);
}

export function isSame(a: ConcreteValue, b: ConcreteValue): boolean {
  return isContainer(a) && isContainer(b) ? a.identity === b.identity : a === b;
}

export function scalarOf(value: ConcreteValue): Scalar {
  return isContainer(value) ? print(value) : value;
}

/** Prints a value. Two values have the same text only if no receiver can tell them apart. */
export function print(value: ConcreteValue): string {
  if (!isContainer(value)) return typeof value === "string" ? JSON.stringify(value) : String(value);
  const { kind, entries } = value;
  if (kind === "array") return `[${[...entries.values()].map(print).join(", ")}]`;
  if (kind === "set") return `Set {${[...entries.keys()].map(print).join(", ")}}`;
  const pairs = [...entries].map(([key, entry]) => `${print(key)}: ${print(entry)}`);
  return `${kind === "map" ? "Map " : ""}{${pairs.join(", ")}}`;
}
