/**
 * Resolves the dotted names by which a routing table refers to state inside a helper object.
 *
 *     class Rack { readonly coats = new Map<string, string>(); }
 *     @Role() class Cloakroom { private readonly rack = new Rack(); }
 *
 * The table treats the Map as a field of its own, `rack.coats`. It lies in the *member* `rack` of the class.
 */

/** Returns the member of the class that a field is or lies in. */
export function memberOf(field: string): string {
  const dot = field.indexOf(".");
  return dot < 0 ? field : field.slice(0, dot);
}

/** Returns the value of a field, given that of its member. */
export function partOf(member: unknown, field: string): unknown {
  return followPath(member, field.split(".").slice(1));
}

/** Returns the object that has a field as a property, which is the instance or one of its helpers, and that property. */
export function locateField(instance: object, field: string): readonly [holder: object, name: string] {
  const names = field.split(".");
  const name = names.pop() ?? field;
  return [names.reduce((holder, outer) => Object(Reflect.get(holder, outer)) as object, instance), name];
}

/** Returns the value at a path of properties, or undefined if there is none. */
export function followPath(root: unknown, path: readonly string[]): unknown {
  let value = root;
  for (const name of path) value = typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
  return value;
}
