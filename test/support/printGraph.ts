import { types } from "node:util";

/**
 * Prints a value so that two values print alike only if they have the same contents, order, holes and sharing. An object
 * that occurs again prints as `#` and its number. An error prints as its name, because messages differ between implementations.
 *
 * @param asTree Ignores sharing and the order of properties. Cycles still print as numbers.
 */
export function printGraph(root: unknown, asTree = false): string {
  const seen = new Map<object, number>();
  const print = (value: unknown): string => {
    if (typeof value === "string") return JSON.stringify(value);
    if (typeof value === "bigint") return `${value}n`;
    if (typeof value === "function") return "function";
    if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
    const number = seen.get(value);
    if (number !== undefined) return `#${number}`;
    seen.set(value, seen.size);
    const text = printObject(value);
    if (asTree) seen.delete(value);
    return text;
  };
  const printObject = (value: object): string => {
    if (Error.isError(value)) return value.name;
    const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
    if (tag === "Map" || tag === "Set") return `${tag} { ${[...(value as Iterable<unknown>)].map(print).join(", ")} }`;
    if (types.isRegExp(value)) return `${String(value)} at ${value.lastIndex}`;
    if (tag === "URL" || tag === "Date") return `${tag} ${JSON.stringify(value)}`;
    const keys = [...Object.keys(value), ...Object.getOwnPropertySymbols(value)];
    const properties = keys.map((key) => `${String(key)}: ${print(Reflect.get(value, key))}`);
    if (asTree) properties.sort();
    return `${Array.isArray(value) ? `Array(${value.length})` : tag} { ${properties.join(", ")} }`;
  };
  return print(root);
}
