/** The terms and operators whose `id` only tells them apart. */
const NUMBERED = new Set(["opaque", "handle", "conversion", "trusted", "nameOf", "prototypeOf", "anonymousPure"]);

/**
 * Copies the result of an analysis, and numbers its opaque terms and heap objects in the order of their appearance. An
 * incremental analysis chooses other numbers than a cold one, but must give equal ones to the same things.
 */
export function renumbered(result: unknown): unknown {
  const copies = new Map<object, unknown>();
  const numbers = new Map<string, number>();
  const numberOf = (name: string): number => numbers.getOrInsert(name, numbers.size);
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (!copies.has(value)) copies.set(value, copyObject(value));
    return copies.get(value);
  };
  const copyObject = (object: object): unknown => {
    if (Array.isArray(object)) return object.map(copyOf);
    if (object instanceof Map || object instanceof Set) return [...object].map(copyOf);
    const copy = Object.fromEntries(Object.entries(object).map(([key, part]) => [key, copyOf(part)]));
    const { kind, id, group } = copy;
    if (kind === "typeTest" && typeof group === "string")
      copy["group"] = group.replace(/(?<=[ ,])-?\d+/g, (object) => String(numberOf(`object ${object}`)));
    if (typeof kind === "string" && typeof id === "number" && NUMBERED.has(kind))
      copy["id"] = numberOf(`${kind === "opaque" ? "term" : "object"} ${String(id)}`);
    return copy;
  };
  return copyOf(result);
}
