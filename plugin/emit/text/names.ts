/** Names generated files, classes and properties. */

/** Converts `voteCollector` and `VoteCollector` to `vote-collector`. */
export function kebabCase(name: string): string {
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
  return `${kebabCase(role)}.${kebabCase(component)}`;
}

/** Returns the first of `name`, `nameComponent`, `nameComponent2`, ... that is not taken. */
export function freshName(name: string, taken: ReadonlySet<string>): string {
  if (!taken.has(name)) return name;
  for (let n = 1; ; n += 1) {
    const candidate = `${name}Component${n === 1 ? "" : String(n)}`;
    if (!taken.has(candidate)) return candidate;
  }
}

const IDENTIFIER = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u;

/** Prints a property name, quoted if necessary: `id`, `"max-size"`. */
export function printPropertyName(name: string): string {
  return IDENTIFIER.test(name) ? name : JSON.stringify(name);
}

/** Prints a property access such as `m.id` or `m["max-size"]`, with `?.` if the object is optional. */
export function printAccess(object: string, name: string, optional = false): string {
  if (IDENTIFIER.test(name)) return `${object}${optional ? "?." : "."}${name}`;
  return `${object}${optional ? "?." : ""}[${JSON.stringify(name)}]`;
}
