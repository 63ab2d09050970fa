/** Names generated files, classes and properties. */

/** Converts `voteCollector` and `VoteCollector` to `vote-collector`. */
function kebabCase(name: string): string {
  return words(name).join("-").toLowerCase();
}

/** Converts `vote-collector` and `voteCollector` to `VoteCollector`. */
export function pascalCase(name: string): string {
  return words(name)
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join("");
}

/** Converts `vote-collector` to `voteCollector`. */
export function camelCase(name: string): string {
  const pascal = pascalCase(name);
  return pascal.charAt(0).toLowerCase() + pascal.slice(1);
}

function words(name: string): readonly string[] {
  return name
    .replace(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, "-")
    .split(/[^\p{ID_Continue}$]+/u)
    .filter((word) => word !== "");
}

/** Returns the class name of a component, such as `LeaderCollector`. */
export function componentClass(role: string, component: string): string {
  return role + pascalCase(component);
}

/** Returns the file name of a component without an extension, such as `leader.collector`. */
export function componentFile(role: string, component: string): string {
  // TypeScript would take `leader.d.ts` for a declaration file, Jest `leader.test.ts` for a test, and Windows
  // `aux.main.ts` for a device.
  return `${kebabCase(role)}.${kebabCase(component)}`
    .replace(/\.(d|test|spec)$/, "-$1")
    .replace(/^(aux|con|nul|prn|com\d|lpt\d)\./, "$1-role.");
}

const IDENTIFIER = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u;

/** Prints a property name, quoted if necessary: `id`, `"max-size"`. */
export function printPropertyName(name: string): string {
  if (name === "__proto__") return '["__proto__"]'; // any other spelling would set the prototype
  return IDENTIFIER.test(name) ? name : JSON.stringify(name);
}

/** Prints a property access such as `m.id` or `m["max-size"]`, with `?.` if the object is optional. */
export function printAccess(object: string, name: string, optional = false): string {
  if (IDENTIFIER.test(name)) return `${object}${optional ? "?." : "."}${name}`;
  return `${object}${optional ? "?." : ""}[${JSON.stringify(name)}]`;
}

/**
 * Prints the key of an entry in a table whose type has an index signature. For the name of a member of `Object`,
 * TypeScript would take the expected type from that member, unless the key is a computed `string`.
 */
export function printTableKey(name: string): string {
  return name in Object.prototype ? `[${JSON.stringify(name)} as string]` : printPropertyName(name);
}
