/** The questions about a schema that the compiler and the runtime must answer alike. */
import type { Schema, ObjectSchema, Definitions, HandleSchema, NamedSchema, RoleSchema } from "./schema.ts";

/**
 * Tests for the type of a timer's handle. No value from outside a node has it, since a timer belongs to the process
 * that set it.
 */
export function isTimerSchema(schema: Schema): boolean {
  return schema.kind === "opaque" && /^(?:NodeJS\.)?(?:Timeout|Immediate)$/.test(schema.type);
}

/**
 * Tests for a type whose properties are all opaque, such as a logger with a property for each level. As a constructor
 * argument, it may be any object, and the compiler assumes nothing about it.
 */
export function isOpaqueRecord({ class: name, properties, index }: ObjectSchema): boolean {
  const isOpaque = (schema: Schema): boolean =>
    schema.kind === "union" ? schema.members.some(isOpaque) : schema.kind === "opaque" && !isTimerSchema(schema);
  return (
    name === undefined &&
    index === undefined &&
    properties.length > 0 &&
    properties.every(({ schema }) => isOpaque(schema))
  );
}

/** Lists the parameters of a service that receive handles. `member` is a method, or `constructor`. */
export function handlesOf({
  parameters,
  handlers,
}: RoleSchema): readonly { readonly member: string; readonly name: string; readonly handle: HandleSchema }[] {
  const lists = Object.entries(handlers).map(
    ([member, { payload }]) => [member, payload?.kind === "object" ? payload.properties : []] as const,
  );
  return [["constructor", parameters] as const, ...lists].flatMap(([member, list]) =>
    list.flatMap((parameter) => handlesIn(parameter).map((handle) => ({ member, name: parameter.name, handle }))),
  );
}

export function holdsHandles({ handle, parts }: NamedSchema): boolean {
  return (handle ?? parts) !== undefined;
}

export function handlesIn({ handle, parts = [] }: NamedSchema): readonly HandleSchema[] {
  return handle === undefined ? parts.flatMap(handlesIn) : [handle];
}

/** Lists the members of a type that are no unions. */
export function alternativesOf(schema: Schema, definitions: Definitions): readonly Schema[] {
  if (schema.kind === "reference") return alternativesOf(definitions[schema.name] ?? { kind: "unknown" }, definitions);
  return schema.kind === "union" ? schema.members.flatMap((member) => alternativesOf(member, definitions)) : [schema];
}

/** Tests whether a type describes only plain data and lattices, and instances of classes if they are permitted. */
export function isPlainSchema(schema: Schema, definitions: Definitions, permitsClasses: boolean): boolean {
  const texts = new Set([JSON.stringify(schema)]);
  for (const text of texts) {
    if (text.includes('"kind":"opaque"') || (!permitsClasses && text.includes('"class":'))) return false;
    for (const [name, definition] of Object.entries(definitions))
      if (text.includes(JSON.stringify({ kind: "reference", name }))) texts.add(JSON.stringify(definition));
  }
  return true;
}
