/**
 * Turns declared types into abstract types. This is sound only where the runtime validates values: for messages,
 * constructor arguments and restored durable state.
 */
import type { Definitions, NamedSchema, Schema } from "../../../decorators/schema.ts";
import type { Span } from "../../model/span.ts";
import type { Heap, HeapObject, ObjectKind, Origin } from "./heap.ts";
import * as types from "./types.ts";
import { ABSENT, NOTHING, pointerTo, primitive, union, type Type } from "./types.ts";

export interface Declaration {
  readonly heap: Heap;
  readonly definitions: Definitions;
  /** Distinguishes the objects of this declaration from those of all others. */
  readonly key: string;
  readonly origin: Origin;
  /** Records may have undeclared properties, as in a message from a server. */
  readonly open: boolean;
  readonly span: Span;
}

const PRIMITIVES: { readonly [kind in Schema["kind"]]?: number } = {
  string: types.STRING,
  template: types.STRING,
  number: types.NUMBER,
  bigint: types.BIGINT,
  bigintLiteral: types.BIGINT,
  boolean: types.BOOLEAN,
  null: types.NULL,
  undefined: types.UNDEFINED,
};

/** Returns the primitives of a type that is no union. */
export function bitsOfSchema(schema: Schema): number {
  return schema.kind === "literal" ? types.bitsOfConstant(schema.value) : (PRIMITIVES[schema.kind] ?? 0);
}

/** Returns the values of a declared type. */
export function declaredType(schema: Schema, declaration: Declaration): Type {
  const { heap, key, origin, definitions, span } = declaration;
  switch (schema.kind) {
    case "unknown":
      return heap.anyData(key, origin);
    case "union":
      return schema.members
        .map((member, i) => declaredType(member, within(declaration, `|${String(i)}`)))
        .reduce(union, NOTHING);
    case "reference": {
      const definition = definitions[schema.name] ?? { kind: "unknown" };
      return declaredType(definition, {
        ...declaration,
        key: `${key.split(SEPARATOR)[0] ?? ""}${SEPARATOR}@${schema.name}`,
      });
    }
    case "lattice":
      return NOTHING;
    case "opaque":
      return pointerTo(
        heap.object(key, "foreign", origin, (object) => {
          object.escape = { why: `a value of type \`${schema.type}\`, which is not plain data`, span, reported: false };
        }),
      );
    case "typedArray":
    case "array":
    case "tuple":
    case "set":
    case "map":
    case "object":
      return pointerTo(
        heap.object(key, kindOf(schema) ?? "record", origin, (object) => {
          if (origin === "message" && object.kind !== "bytes") object.flags.add("frozen");
          if (declaration.open && schema.kind === "object" && schema.index?.key.kind !== "string")
            object.flags.add("open");
          if (schema.kind === "object") object.tags = tagsOf(schema.properties);
          // A recursive type reaches this object again, so its members are added after it exists.
          for (const { name, type } of membersOf(schema, declaration, (one, inner) => declaredType(one, inner))) {
            if (name === KEYS) object.keys = type;
            else if (name === undefined) object.elements = union(object.elements, type);
            else object.properties.set(name, type);
          }
        }),
      );
    default:
      return primitive(bitsOfSchema(schema));
  }
}

/**
 * Extends the values of a field by those of its declared type, which a restart may restore. The containers that the field
 * starts with absorb the declared members, so that each fixed path keeps a single object.
 */
export function withDeclared(type: Type, schema: Schema, declaration: Declaration, seen = new Set<HeapObject>()): Type {
  if (schema.kind === "lattice") {
    withDeclared(type, schema.content, declaration, seen);
    return type;
  }
  const [only, ...others] = type.objects;
  const isOwn = only?.origin === "constructor" && others.length === 0 && only.kind === kindOf(schema);
  if (!isOwn || seen.has(only)) return union(type, declaredType(schema, declaration));
  seen.add(only);
  const members = membersOf(schema, declaration, (one, inner, name) =>
    withDeclared(
      (name === undefined ? only.elements : name === KEYS ? undefined : only.properties.get(name)) ?? NOTHING,
      one,
      inner,
      seen,
    ),
  );
  for (const { name, type: member } of members) {
    if (name === KEYS) declaration.heap.addKeys(only, member);
    else declaration.heap.add(only, name, member);
  }
  if (members.some(({ name }) => name === undefined)) {
    for (const name of only.properties.keys()) declaration.heap.add(only, name, primitive(ABSENT));
  }
  return type;
}

/** Tests whether a type describes only plain data and lattices. */
export function isPlainSchema(schema: Schema, definitions: Definitions): boolean {
  const hasOpaque = (value: unknown): boolean => JSON.stringify(value).includes('"kind":"opaque"');
  return !hasOpaque(schema) && !(JSON.stringify(schema).includes('"kind":"reference"') && hasOpaque(definitions));
}

const SEPARATOR = "\0";
const KEYS = Symbol("keys");
type Member = string | undefined | typeof KEYS;

function within(declaration: Declaration, step: string): Declaration {
  return { ...declaration, key: `${declaration.key}${SEPARATOR}${step}` };
}

function kindOf(schema: Schema): ObjectKind | undefined {
  const kinds: { readonly [kind in Schema["kind"]]?: ObjectKind } = {
    typedArray: "bytes",
    array: "array",
    tuple: "array",
    set: "set",
    map: "map",
    object: "record",
  };
  return kinds[schema.kind];
}

function membersOf(
  schema: Schema,
  declaration: Declaration,
  typeOf: (schema: Schema, declaration: Declaration, name: Member) => Type,
): readonly { readonly name: Member; readonly type: Type }[] {
  const member = (name: Member, inner: Schema, optional = false): { name: Member; type: Type } => {
    const type = typeOf(inner, within(declaration, String(name)), name);
    // The codec drops a property whose value is undefined.
    const mayLack =
      optional || (schema.kind === "object" && typeof name === "string" && (type.bits & types.UNDEFINED) !== 0);
    return { name, type: mayLack ? union(type, primitive(ABSENT | types.UNDEFINED)) : type };
  };
  switch (schema.kind) {
    case "typedArray":
      return [{ name: undefined, type: primitive(schema.name.startsWith("Big") ? types.BIGINT : types.NUMBER) }];
    case "array":
      return [member(undefined, schema.element)];
    case "set":
      return [member(KEYS, schema.element)];
    case "map":
      return [member(KEYS, schema.key), member(undefined, schema.value)];
    case "tuple": {
      const rest = schema.rest === undefined ? [] : [schema.rest.element, ...schema.rest.trailing];
      return [
        ...schema.elements.map((element, i) => member(String(i), element, i >= schema.required)),
        ...(rest.length === 0 ? [] : [member(undefined, { kind: "union", members: rest })]),
      ];
    }
    case "object":
      return [
        ...schema.properties.map(({ name, schema: inner, optional }) => member(name, inner, optional)),
        ...(schema.index === undefined ? [] : [member(undefined, schema.index.value)]),
      ];
    default:
      return [];
  }
}

function tagsOf(properties: readonly NamedSchema[]): NonNullable<HeapObject["tags"]> {
  return new Map(
    properties.flatMap(({ name, schema, optional }) => {
      const members = schema.kind === "union" ? schema.members : [schema];
      const values = members.flatMap((member) => (member.kind === "literal" ? [member.value] : []));
      return optional === true || values.length < members.length ? [] : [[name, values] as const];
    }),
  );
}
