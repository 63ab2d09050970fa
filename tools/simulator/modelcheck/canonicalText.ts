/**
 * Serialises state so that two texts are equal exactly when no handler can distinguish the values. Iteration order
 * therefore matters, an undefined property differs from a missing one, and an aliased container differs from two equal
 * containers.
 */
import { contentOf, isLattice } from "../../../decorators/lattice.ts";
import { classOf, isDate, isInstance, kindOf, stateKeys } from "../../../runtime/index.ts";
import { isBound } from "../../../decorators/binding.ts";
import { isSink } from "../../../decorators/sink.ts";

/** @throws TypeError if the value is not plain data, because its behaviour is then unknown. */
export function canonicalText(value: unknown): string {
  return print(value, new Map());
}

/** @param seen Numbers the containers printed so far. */
function print(value: unknown, seen: Map<object, number>, isMember = false): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
      return Object.is(value, -0) ? "-0" : String(value);
    case "bigint":
      return `${String(value)}n`;
    case "boolean":
      return value ? "t" : "f";
    case "undefined":
      return "u";
    case "object":
      return value === null ? "0n0" : printContainer(value, seen);
    case "function":
      if (isSink(value)) return "s";
      // An arrow member is known by its code and its instance. The variables that it may have captured are not state.
      if (isMember) return `f${JSON.stringify(String(value))}`;
      throw new TypeError("A function is not plain data.");
    case "symbol":
      throw new TypeError(`A ${typeof value} is not plain data.`);
  }
}

function printContainer(container: object, seen: Map<object, number>): string {
  const number = seen.get(container);
  if (number !== undefined) return `#${String(number)}`;
  seen.set(container, seen.size);
  if (isLattice(container)) return `${container.constructor.name}${print(contentOf(container), seen)}`;
  if (isBound(container))
    return `@${container.constructor.name}${String(Object.getOwnPropertyDescriptor(container, "id")?.value)}`;
  if (isDate(container)) return `D${String(container.getTime())}`;
  switch (isInstance(container) ? "record" : kindOf(container)) {
    case "map": {
      let text = "M(";
      for (const [key, entry] of container as ReadonlyMap<unknown, unknown>)
        text += `${print(key, seen)}:${print(entry, seen)},`;
      return `${text})`;
    }
    case "set": {
      let text = "S(";
      for (const member of container as ReadonlySet<unknown>) text += `${print(member, seen)},`;
      return `${text})`;
    }
    case "array": {
      let text = "[";
      for (let i = 0; i < (container as unknown[]).length; i++)
        text += i in container ? `${print((container as unknown[])[i], seen)},` : "-,";
      return `${text}]`;
    }
    case "record": {
      const prototype = classOf(container);
      let text = `${prototype?.constructor.name ?? ""}${container instanceof Error ? JSON.stringify(container.message) : ""}{`;
      // The loader keeps the arrow member `#tick` in a record, as `$tick`.
      for (const name of stateKeys(container))
        text += `${JSON.stringify(name)}:${print(Reflect.get(container, name), seen, prototype !== undefined || name.startsWith("$"))},`;
      return `${text}}`;
    }
    case "bytes":
      return `${Buffer.isBuffer(container) ? "N" : "B"}${Buffer.from(container as Uint8Array).toString("base64")}`;
    case "other":
      // The membrane allows only stateless expressions in components, but a driver's may depend on `lastIndex`.
      if (container instanceof RegExp) return `${String(container)}${String(container.lastIndex)}`;
      throw new TypeError(`An instance of ${container.constructor.name} is not plain data.`);
  }
}
