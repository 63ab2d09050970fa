/** Decides whether values that were stored under one type mean the same under another. */
import type {
  Definitions,
  EnumMember,
  NamedSchema,
  ObjectSchema,
  Schema,
  TupleSchema,
} from "../../../../decorators/schema.ts";
import { findMismatch } from "../../../schema/findMismatch.ts";

/** A schema with the recursive types that it refers to. */
export interface ClosedSchema {
  readonly schema: Schema;
  readonly definitions: Definitions;
}

type Widens = (before: Schema, after: Schema) => boolean;

/**
 * Tests whether every value of `before` is a value of `after` and has no property that `after` no longer declares.
 * Removing a property is therefore not a widening: it may be an optional property that was renamed.
 *
 * @param ignoresUndeclared Permits such properties, as the reader of a server's message does.
 */
export function isWidening(before: ClosedSchema, after: ClosedSchema, ignoresUndeclared = false): boolean {
  /** The comparisons in progress. Meeting one again closes a cycle of recursive types. */
  const assumed: (readonly [Schema, Schema])[] = [];
  const widens: Widens = (a, b) => {
    if (ignoresUndeclared && a.kind === "object" && b.kind === "object")
      return widensResolved(declaredIn(b, a), b, widens);
    if (a.kind !== "reference" && b.kind !== "reference") return widensResolved(a, b, widens);
    const left = a.kind === "reference" ? before.definitions[a.name] : a;
    const right = b.kind === "reference" ? after.definitions[b.name] : b;
    if (left === undefined || right === undefined) return false;
    if (assumed.some(([narrow, wide]) => narrow === left && wide === right)) return true;
    assumed.push([left, right]);
    const holds = widens(left, right);
    assumed.pop();
    return holds;
  };
  return widens(before.schema, after.schema);
}

function declaredIn({ properties, index }: ObjectSchema, written: ObjectSchema): ObjectSchema {
  const isRead = ({ name }: NamedSchema): boolean =>
    index !== undefined || properties.some((declared) => declared.name === name);
  return { ...written, properties: written.properties.filter(isRead) };
}

function widensResolved(a: Exclude<Schema, { kind: "reference" }>, b: Schema, widens: Widens): boolean {
  if (b.kind === "unknown") return true;
  const isComparable = a.kind === "literal" || (a.kind === b.kind && a.kind !== "union");
  if (isComparable && changesMembers(enumMembersOf(a), enumMembersOf(b))) return false;
  if (a.kind !== "union" && b.kind === "union") return b.members.some((member) => widens(a, member));
  switch (a.kind) {
    case "union":
      return a.members.every((member) => widens(member, b));
    case "unknown":
    case "string":
    case "number":
    case "bigint":
    case "boolean":
    case "null":
    case "undefined":
    case "date":
      return a.kind === b.kind;
    case "literal":
      return b.kind !== "opaque" && findMismatch(b, a.value) === undefined;
    case "bigintLiteral":
      return b.kind !== "opaque" && findMismatch(b, BigInt(a.digits)) === undefined;
    case "template":
      return b.kind === "string" || JSON.stringify(a) === JSON.stringify(b);
    case "typedArray":
      if (b.kind !== a.kind || (b.length ?? a.length) !== a.length) return false;
      return a.name === b.name || (a.name === "Buffer" && b.name === "Uint8Array");
    case "opaque":
      if (b.kind !== a.kind) return false;
      return a.stored !== undefined && b.stored !== undefined ? widens(a.stored, b.stored) : a.type === b.type;
    case "array":
    case "set":
      return b.kind === a.kind && widens(a.element, b.element);
    case "map":
      return b.kind === a.kind && widens(a.key, b.key) && widens(a.value, b.value);
    case "lattice":
      return b.kind === a.kind && a.name === b.name && widens(a.content, b.content);
    case "tuple":
      return b.kind === a.kind && widensTuple(a, b, widens);
    case "object":
      return b.kind === a.kind && a.class === b.class && widensObject(a, b, widens);
  }
}

/** Lists the enum members that a type has as its values, or as the names of its properties. */
function enumMembersOf(schema: Schema): readonly EnumMember[] {
  if (schema.kind === "lattice") return schema.members ?? [];
  if (schema.kind === "object")
    return schema.properties.flatMap(({ member, name }) => (member === undefined ? [] : { member, value: name }));
  return (schema.kind === "union" ? schema.members : [schema]).flatMap((literal) =>
    literal.kind === "literal" && literal.member !== undefined ? { member: literal.member, value: literal.value } : [],
  );
}

/** Tests whether the name of an enum member now has another value, or its value another name. */
function changesMembers(before: readonly EnumMember[], after: readonly EnumMember[]): boolean {
  return before.some(({ member, value }) => {
    const related = after.filter((other) => other.member === member || other.value === value);
    return related.length > 0 && !related.some((other) => other.member === member && other.value === value);
  });
}

function widensTuple(a: TupleSchema, b: TupleSchema, widens: Widens): boolean {
  const each = (left: readonly Schema[], right: readonly Schema[]): boolean =>
    left.every((element, index) => right[index] !== undefined && widens(element, right[index]));
  if (b.required > a.required || !each(a.elements, b.elements)) return false;
  if (a.rest === undefined || b.rest === undefined) return a.rest === b.rest;
  return (
    a.elements.length === b.elements.length &&
    a.rest.trailing.length === b.rest.trailing.length &&
    each([a.rest.element, ...a.rest.trailing], [b.rest.element, ...b.rest.trailing])
  );
}

const UNDEFINED: Schema = { kind: "undefined" };

function widensObject(a: ObjectSchema, b: ObjectSchema, widens: Widens): boolean {
  const typeOf = ({ schema, optional }: NamedSchema): Schema =>
    optional === true ? { kind: "union", members: [schema, UNDEFINED] } : schema;
  const propertyOf = ({ properties }: ObjectSchema, name: string): NamedSchema | undefined =>
    properties.find((property) => property.name === name);
  const keepsProperties = a.properties.every(({ name }) => propertyOf(b, name) !== undefined);
  const keepsIndex = widensIndex(a, b, widens);
  const fitsProperties = b.properties.every((property) => {
    const unlisted = { name: property.name, schema: a.index?.value ?? UNDEFINED, optional: true } as const;
    return widens(typeOf(propertyOf(a, property.name) ?? unlisted), typeOf(property));
  });
  return keepsProperties && keepsIndex && fitsProperties;
}

function widensIndex({ index: before }: ObjectSchema, { index: after }: ObjectSchema, widens: Widens): boolean {
  if (before === undefined) return true;
  return after !== undefined && widens(before.key, after.key) && widens(before.value, after.value);
}
