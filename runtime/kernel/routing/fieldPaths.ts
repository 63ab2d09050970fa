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
