/**
 * Decides which values a declared type admits, and creates heap objects for them. This is sound only where the runtime
 * validates values: for messages, constructor arguments and restored durable state.
 *
 * Accepted, because validation lets only numbers in, so the access to all keys is dead code:
 *
 *     @On() drop(m: { id: string; n: number }) {
 *       if (typeof m.n === "string") this.totals.clear();
 *       else this.totals.delete(m.id);
 *     }
 *
 * With `n: unknown`, the same handler is refused, because `clear` may run.
 */
import type { Definitions, HandleSchema, NamedSchema, Schema } from "../../../decorators/schema.ts";
import { alternativesOf, isOpaqueRecord, isTimerSchema } from "../../../decorators/schemaTests.ts";
import type { Span } from "../../model/span.ts";
import { assumeClosed, REST, setTypedArrayClass, type Heap, type HeapObject, type ObjectKind } from "./heap.ts";
import type { CreationPhase } from "./values.ts";
import * as types from "./types.ts";
import { ABSENT, NOTHING, pointerTo, primitive, union, type Type } from "./types.ts";
import { classNamesOf } from "./classes.ts";

export interface Declaration {
  readonly heap: Heap;
  readonly definitions: Definitions;
  /** Distinguishes the objects of this declaration from those of all others. */
  readonly key: string;
  readonly origin: CreationPhase;
  /** Records may have undeclared properties, as in a message from a server. */
  readonly open: boolean;
  readonly span: Span;
  /** Finds the prototype of a class that the type names. Without it, instances are unknown values. */
  readonly prototypeOf?: (name: string) => Type | undefined;
  /** The declaration describes one value, and not any number of them. */
  readonly isSingle?: boolean;
  /** The runtime does not check the value, so one of unknown type need not be data. */
  readonly isUnvalidated?: true;
  /** The type only completes the shape of a volatile field, which holds nothing but what the program stores. */
  readonly isVolatile?: boolean;
  /** Tests whether recovery can restore a class, which only an earlier version may have stored. */
  readonly mayRestore?: (className: string) => boolean;
  /** A server may send the value, and may have computed `new Date(text)` for it. */
  readonly mayHoldInvalidDates?: boolean;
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
  const name = classNameOf(schema);
  const prototype = name === undefined ? undefined : declaration.prototypeOf?.(name);
  if (name !== undefined && prototype === undefined) return declaredType({ kind: "opaque", type: name }, declaration);
  if (schema.kind === "object" && name !== undefined && schema.properties.some(isImpossible)) return NOTHING;
  if (schema.kind === "object" && origin === "constructor" && isOpaqueRecord(schema))
    return declaredType(
      { kind: "opaque", type: `{ ${schema.properties.map((property) => property.name).join(", ")} }` },
      declaration,
    );
  switch (schema.kind) {
    case "unknown": {
      const type = heap.anyData(key, origin, declaration.isUnvalidated === true ? "unvalidated" : "plain");
      for (const object of type.objects) object.witnesses.untypedAt ??= span;
      return type;
    }
    case "union":
      return schema.members
        .map((member, i) => declaredType(member, within(declaration, `|${String(i)}`)))
        .reduce(union, NOTHING);
    case "reference": {
      const definition = definitions[schema.name] ?? { kind: "unknown" };
      return declaredType(definition, {
        ...declaration,
        isSingle: false,
        key: `${key.split(SEPARATOR)[0] ?? ""}${SEPARATOR}@${schema.name}`,
      });
    }
    case "lattice":
      return NOTHING;
    case "date":
      return pointerTo(
        heap.object(key, "instance", origin, (object) => {
          object.prototype = "Date";
          // The codec rejects an invalid date from a client or in a reply, and the type of a volatile field adds no
          // values to those that the program stores.
          const isChecked = origin === "message" && declaration.mayHoldInvalidDates !== true;
          if (isChecked || declaration.isVolatile === true) object.flags.add("validDate");
        }),
      );
    case "opaque":
      if (isTimerSchema(schema)) return pointerTo(heap.object(key, "timeout", origin));
      return pointerTo(
        heap.object(key, "foreign", origin, (object) => {
          const fix =
            "pass settings as plain values, import the class that implements it in a module that Riven analyses, give an injected function a default (`now = Date.now`), wrap a logger in `sink`, store data in `@Durable()` fields, reach another system through a `port`";
          const why = { what: `a value of type \`${schema.type}\`, which is not plain data`, fix };
          object.escape = { why, span, reported: false };
        }),
      );
    case "typedArray":
    case "array":
    case "tuple":
    case "set":
    case "map":
    case "object": {
      const own = pointerTo(
        heap.object(key, kindOf(schema) ?? "record", origin, (object) => {
          if (prototype !== undefined) object.prototype = prototype;
          describeContainer(object, schema, declaration);
        }),
      );
      const members = declaration.isUnvalidated === true && schema.kind === "object" ? otherKindsOf(schema) : [];
      return union(own, declaredType({ kind: "union", members }, declaration));
    }
    default:
      return primitive(bitsOfSchema(schema));
  }
}

/**
 * Returns the values of a handle. It is frozen and no copy, so one object stands for all that have these methods.
 *
 * @param result Each call of a handle is a request, whatever its type says. No call of its sink is.
 */
export function handleType(heap: Heap, declared: HandleSchema, result: HandleSchema[string] = "promise"): Type {
  const methods: HandleSchema = Object.fromEntries(Object.keys(declared).map((name) => [name, result]));
  if (methods[""] !== undefined) return pointerTo(applicationFunction(heap, "", methods[""]));
  const describe = (object: HeapObject): unknown => (object.handle = { kind: "application", methods });
  return pointerTo(heap.object(`application ${JSON.stringify(methods)}`, "handle", "library", describe));
}

export function applicationFunction(heap: Heap, method: string, result: HandleSchema[string] | "event"): HeapObject {
  const describe = (object: HeapObject): unknown => (object.callee = { kind: "application", method, result });
  return heap.object(`application ${result} ${method}`, "function", "library", describe);
}

/** Gives a new heap object the flags and the members of its declared type. */
function describeContainer(object: HeapObject, schema: Schema, declaration: Declaration): void {
  const { origin, isUnvalidated = false, isVolatile = false } = declaration;
  if (schema.kind === "typedArray") {
    if (schema.name !== "Uint8Array") setTypedArrayClass(object, schema.name);
    // Recovery restores only what the program has stored, and the heap knows that already.
    else if (origin !== "restored" || isUnvalidated) object.flags.add("mayBeBuffer");
  }
  // A structural type also admits instances, methods and null prototypes, which no validation has excluded.
  if (isUnvalidated) object.flags.add("alteredByCodec");
  if (origin === "constructor") object.flags.add("injected");
  if (declaration.isSingle === true) object.flags.add("singleton");
  if (isVolatile && schema.kind === "map") object.keyProperties = "all";
  const listed = withListedRest(schema, declaration);
  if (listed !== schema && !isVolatile) object.flags.add("open");
  if (schema.kind === "object") {
    const mayHaveUndeclared = schema.class === undefined && schema.index?.key.kind !== "string";
    if (declaration.open && mayHaveUndeclared) object.flags.add("open");
    // A loop over a `{}` counts as dead code, and looks nothing up.
    if (schema.properties.length === 0 && !schema.index) assumeClosed(object);
    object.tags = tagsOf(schema.properties);
  }
  // A recursive type reaches this object again, so its members are added after it exists.
  for (const member of membersOf(listed, declaration, declaredType)) {
    if (member.name === KEYS) object.keys = member.type;
    else if (member.name === undefined) object.elements = union(object.elements, member.type);
    else object.properties.set(member.name, member.type);
  }
}

/**
 * Replaces the index signature of a record that has named properties and admits any others, as one of a type parameter
 * does. An open record with {@link REST} describes the same values, and keeps the types of the named properties apart
 * from the others.
 */
function withListedRest(schema: Schema, { isVolatile }: Declaration): Schema {
  if (schema.kind !== "object" || schema.class !== undefined || schema.properties.length === 0) return schema;
  if (schema.index?.key.kind !== "string" || schema.index.value.kind !== "unknown") return schema;
  const rest = isVolatile === true ? [] : [{ name: REST, schema: schema.index.value }];
  return { kind: "object", properties: [...schema.properties, ...rest] };
}

/** Lists the values besides records that a type such as `{}`, `ArrayLike<T>` or `Record<string, any>` admits. */
function otherKindsOf({ properties, index }: Extract<Schema, { readonly kind: "object" }>): readonly Schema[] {
  if (properties.some(({ name }) => name !== "length")) return [];
  if (properties.length === 0 && index === undefined) return [{ kind: "unknown" }];
  const list = { kind: "array", element: index?.value ?? { kind: "unknown" } } as const;
  if (index?.key.kind === "string") return index.value.kind === "unknown" ? [list] : [];
  return properties.length === 0 ? [list] : [list, { kind: "string" }];
}

/**
 * Extends the values of a field by those of its declared type, which a restart may restore. The containers that the
 * field starts with absorb the declared members, so that each fixed path keeps a single object.
 */
export function withDeclared(
  type: Type,
  schema: Schema,
  declaration: Declaration,
  seen = new Set<HeapObject>(),
  choices = type.objects,
): Type {
  if (schema.kind === "lattice") {
    withDeclared(type, schema.content, declaration, seen);
    return type;
  }
  const [only, ...others] = type.objects;
  const isAlone = only?.origin === "constructor" && others.length === 0;
  const alternatives = alternativesOf(schema, declaration.definitions);
  const classOf = (object: HeapObject): Schema | undefined =>
    alternatives.find((alternative) => {
      const name = classNameOf(alternative);
      return name !== undefined && classNamesOf(object).includes(name);
    });
  const isRecordType = schema.kind === "object" && schema.class === undefined;
  const fits = (object: HeapObject): boolean =>
    classOf(object) !== undefined || (isRecordType && object.kind === "record");
  // The constructor has chosen one of several objects, such as an argument or its default.
  if (others.length > 0 && type.objects.every((object) => object.origin === "constructor" && fits(object)))
    return type.objects
      .map((object) => withDeclared(pointerTo(object), schema, declaration, seen, choices))
      .reduce(union, type);
  const ofClass = only && classOf(only);
  const isClassInUnion = ofClass !== undefined && ofClass !== schema;
  if (isAlone && isClassInUnion && !seen.has(only)) {
    const initial = choices.flatMap(classNamesOf);
    const mayReplace = (name: string): boolean => declaration.mayRestore?.(name) === true && !initial.includes(name);
    const rest = alternatives.filter((alternative) => {
      const name = classNameOf(alternative);
      return name === undefined || mayReplace(name);
    });
    return union(
      withDeclared(type, ofClass, declaration, seen),
      declaredType({ kind: "union", members: rest }, declaration),
    );
  }
  const fitsClass = classNameOf(schema) === undefined || ofClass !== undefined;
  const isOwn = isAlone && only.kind === kindOf(schema) && fitsClass;
  if (!isOwn || seen.has(only)) return union(type, declaredType(schema, declaration));
  seen.add(only);
  // The log may hold any discriminant that the type of the field admits.
  if (declaration.isVolatile !== true) delete only.tags;
  const members = membersOf(schema, declaration, (member, inner, name) =>
    withDeclared(valuesUnder(only, name), member, inner, seen),
  );
  for (const { name, type: member } of members) {
    if (name === KEYS) declaration.heap.addKeys(only, member);
    else declaration.heap.add(only, name, member, declaration.isVolatile === true ? "all" : []);
  }
  if (members.some(({ name }) => name === undefined)) {
    for (const name of only.properties.keys()) declaration.heap.add(only, name, primitive(ABSENT));
  }
  return type;
}

function classNameOf(schema: Schema): string | undefined {
  return schema.kind === "object" ? schema.class : undefined;
}

function valuesUnder({ elements, properties }: HeapObject, name: Member): Type {
  if (name === KEYS) return NOTHING;
  return name === undefined ? elements : (properties.get(name) ?? NOTHING);
}

function isImpossible({ schema, optional }: NamedSchema): boolean {
  return optional !== true && schema.kind === "union" && schema.members.length === 0;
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
  const member = (
    name: Member,
    inner: Schema,
    optional = false,
    handle?: HandleSchema,
  ): { name: Member; type: Type } => {
    const isSingle = declaration.isSingle === true && typeof name === "string";
    const type = handle
      ? handleType(declaration.heap, handle)
      : typeOf(inner, { ...within(declaration, String(name)), isSingle }, name);
    // Validation takes a missing property for one that is undefined.
    const isProperty = schema.kind === "object" && typeof name === "string";
    const mayLack = optional || (isProperty && (type.bits & types.UNDEFINED) !== 0);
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
        ...schema.properties.map(({ name, schema: inner, optional, handle }) => member(name, inner, optional, handle)),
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
