/** A routing table names a property of a helper object as a field of its own, such as `rack.coats`. */

/** Returns the member of the class that a field is or lies in. */
export function memberOf(field: string): string {
  const dot = field.indexOf(".");
  return dot < 0 ? field : field.slice(0, dot);
}

/** Returns the value of a field, given that of its member. */
export function partOf(member: unknown, field: string): unknown {
  return field
    .split(".")
    .slice(1)
    .reduce(
      (value, name) =>
        typeof value === "object" && value !== null ? (Reflect.get(value, name) as unknown) : undefined,
      member,
    );
}

/** Returns the object that has a field as a property, which is the instance or one of its helpers, and that property. */
export function locateField(instance: object, field: string): readonly [holder: object, name: string] {
  const names = field.split(".");
  const name = names.pop() ?? field;
  return [names.reduce((holder, outer) => Object(Reflect.get(holder, outer)) as object, instance), name];
}
