/**
 * Decides whether a value has the type that a schema describes, and finds the first part that does not. The compiler's
 * proofs rely on declared types, which TypeScript does not enforce on input. For `@On() put(m: { key: string })`:
 *
 *     { key: "a" }              // accepted
 *     { key: 1 }                // refused at the path ["key"]
 *     { key: "a", admin: true } // refused or accepted, depending on the `Strictness`
 *
 * A schema is compiled once to closures. For a given schema, a check takes time linear in the size of the value, even a
 * hostile one.
 */
import type { Definitions, NamedSchema, ObjectSchema, Schema, TupleSchema } from "../../decorators/schema.ts";
import { isOpaqueRecord, isTimerSchema } from "../../decorators/schemaTests.ts";
import { classNameOf, classOf, HEADROOM, kindOf, MAX_NESTING, type DataKind } from "../wire/codec/plainData.ts";
import { matchesText } from "./matchesText.ts";
import { isDate } from "../wire/codec/dates.ts";
import { isCopyable } from "./isCopyable.ts";

/** The first part of a value that departs from its schema. */
export interface Mismatch {
  /** Property names and indexes from the root; empty for the value itself. */
  readonly path: readonly (string | number)[];
  /** The empty union when the schema does not declare the property at `path`. */
  readonly expected: Schema;
  readonly found: unknown;
}

/**
 * How closely a value must follow its schema.
 *
 * - `data`: plain data, which may have undeclared properties, any depth, and cycles.
 * - `message`: plain data without undeclared properties, which a handler could copy into its state or confuse with
 *   another member of a union. An opaque type has no such values.
 * - `open`: a message that may have undeclared properties.
 * - `argument`: plain data that may have undeclared properties, and collaborators. A collaborator cannot be copied, so
 *   its type must have a method and expose no mutable data.
 * - `analysed`: an argument of a rewritten role. It must hold nothing that the compiler's description of its type
 *   lacks, so whatever the type leaves open must be plain data.
 */
export type Strictness = "data" | "message" | "open" | "argument" | "analysed";

/** Returns undefined when the value has the type. */
export type Validator = (value: unknown) => Mismatch | undefined;

/**
 * Finds the first part of `value` that does not have the type that `schema` describes. For a lattice, `value` is its
 * stored content.
 *
 * @returns undefined when the value has the type.
 * @example
 * findMismatch({ kind: "array", element: { kind: "string" } }, ["a", 1])?.path; // [1]
 */
export function findMismatch(schema: Schema, value: unknown, definitions = NO_DEFINITIONS): Mismatch | undefined {
  let compiled = compiledSchemas.get(schema);
  if (compiled?.definitions !== definitions) {
    compiled = { definitions, validate: createValidator(schema, definitions, "data") };
    compiledSchemas.set(schema, compiled);
  }
  return compiled.validate(value);
}

const NO_DEFINITIONS: Definitions = {};
const compiledSchemas = new WeakMap<Schema, { readonly definitions: Definitions; readonly validate: Validator }>();

/** Compiles a schema for checking many values. */
export function createValidator(schema: Schema, definitions: Definitions, strictness: Strictness): Validator {
  const isAnalysed = strictness === "analysed";
  const context: Context = {
    definitions,
    strictness: isAnalysed ? "argument" : strictness,
    isAnalysed,
    references: new Map(),
    visited: undefined,
    depth: 0,
  };
  const validate = compile(schema, context);
  return (value) => {
    try {
      return strictness === "data" ? atAnyDepth(() => validate(value), context) : validate(value);
    } finally {
      context.visited = undefined;
      context.depth = 0;
    }
  };
}

/** Interrupts a check that has used up its share of the stack. */
class TooDeep extends Error {
  /** @param checkRest Checks the value at which the check stopped, and caches the result. */
  constructor(readonly checkRest: () => void) {
    super();
  }
}

/**
 * Checks data of any depth. The deepest value is checked first, and the interrupted check then finds the cached result.
 */
function atAnyDepth(check: () => Mismatch | undefined, context: Context): Mismatch | undefined {
  const pending: (() => void)[] = [];
  for (;;) {
    context.depth = 0;
    try {
      const innermost = pending.at(-1);
      if (innermost === undefined) return check();
      innermost();
      pending.pop();
    } catch (error) {
      if (!(error instanceof TooDeep)) throw error;
      pending.push(error.checkRest);
    }
  }
}

interface Context {
  readonly definitions: Definitions;
  readonly strictness: Exclude<Strictness, "analysed">;
  readonly isAnalysed: boolean;
  readonly references: Map<string, Validator>;
  /** The results of the current check, by recursive type and object. */
  visited: Map<string, Map<object, Mismatch | undefined>> | undefined;
  /** The number of recursive types that the current check is inside. */
  depth: number;
}

const NEVER: Schema = { kind: "union", members: [] };
const UNKNOWN: Schema = { kind: "unknown" };

function compile(schema: Schema, context: Context): Validator {
  const validate = compileDeclared(schema, context);
  return context.isAnalysed ? (value) => validate(value) ?? findUndescribed(schema, value) : validate;
}

/** Checks the part of a value that its schema does not declare; see `declaredType` in the compiler. */
function findUndescribed(schema: Schema, value: unknown, ancestors: readonly unknown[] = []): Mismatch | undefined {
  if (!mayHaveUndescribedParts(schema) || ancestors.includes(value)) return undefined;
  if (typeof value !== "object" || value === null) {
    const isPrimitiveData = typeof value !== "function" && typeof value !== "symbol";
    return isPrimitiveData && schema.kind !== "object" ? undefined : notPlain(value);
  }
  const kind = kindOf(value);
  if (schema.kind === "unknown" && (isDate(value) || ArrayBuffer.isView(value))) return undefined;
  const fitsOpenType = schema.kind === "object" ? kind === "record" : kind !== "other";
  if (isOpen(schema) && !fitsOpenType) return notPlain(value);
  // All partitions would share an instance that cannot be copied, even if its class has no methods.
  if (kind === "record" && classOf(value) !== undefined && !isCopyable(value)) return notPlain(value);
  const inside = (inner: unknown): Mismatch | undefined => findUndescribed(UNKNOWN, inner, [...ancestors, value]);
  if (kind === "map" || kind === "set") {
    const entries = [...(value as Map<unknown, unknown>).entries()];
    return inElements(entries, () => (entry) => {
      const [key, inner] = entry as readonly unknown[];
      return Object(key) === key ? notPlain(key) : inside(inner);
    });
  }
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(value))) {
    if (kind === "array" && name === "length") continue;
    // Each partition would call a getter for itself.
    if (property.get !== undefined) return below(name, notPlain(Reflect.get(property, "get")));
    const isElement = kind === "array" && /^\d+$/.test(name);
    if (declares(schema, name, isElement)) continue;
    const mayBeUndeclared = kind === "array" ? schema.kind === "unknown" && isElement : isOpen(schema);
    // The compiler takes an undeclared property of a record for data that a message can carry.
    const isAllowed =
      mayBeUndeclared && (schema.kind === "unknown" || isShallow(property.value, MAX_NESTING - HEADROOM));
    const mismatch = isAllowed
      ? inside(property.value)
      : { path: [], expected: NEVER, found: property.value as unknown };
    if (mismatch !== undefined) return below(name, mismatch);
  }
  return undefined;
}

function mayHaveUndescribedParts(schema: Schema): boolean {
  if (schema.kind === "object") return !isOpaqueRecord(schema);
  return schema.kind === "unknown" || schema.kind === "array" || schema.kind === "tuple";
}

/** Tests for a type whose values may have any further properties. */
function isOpen(schema: Schema): boolean {
  return schema.kind === "unknown" || (schema.kind === "object" && schema.class === undefined);
}

function declares(schema: Schema, name: string, isElement: boolean): boolean {
  if (schema.kind !== "object") return isElement && schema.kind !== "unknown";
  if (schema.properties.some((property) => property.name === name)) return true;
  return schema.index !== undefined && matchesText(schema.index.key, name);
}

function notPlain(found: unknown): Mismatch {
  return { path: [], expected: UNKNOWN, found };
}

/** Tests whether plain data has at most this many levels, and so no cycle. It runs no getter. */
function isShallow(value: unknown, levels: number): boolean {
  let level = new Set([value]);
  for (let depth = 0; depth <= levels && level.size > 0; depth++) level = new Set([...level].flatMap(partsOf));
  return level.size === 0;
}

function partsOf(value: unknown): readonly unknown[] {
  const kind = typeof value === "object" && value !== null ? kindOf(value) : "other";
  if (kind === "map" || kind === "set") return [...(value as Set<unknown>).values()];
  if (kind !== "record" && kind !== "array") return [];
  return Object.values(Object.getOwnPropertyDescriptors(value)).map((property): unknown => property.value);
}

function compileDeclared(schema: Schema, context: Context): Validator {
  const fail = (found: unknown): Mismatch => ({ path: [], expected: schema, found });
  const where =
    (matches: (value: unknown) => boolean): Validator =>
    (value) =>
      matches(value) ? undefined : fail(value);
  const container =
    (kind: DataKind, validateContent: (value: never) => Mismatch | undefined): Validator =>
    (value) => {
      const actual = typeof value === "object" && value !== null ? kindOf(value) : undefined;
      return actual === kind ? validateContent(value as never) : fail(value);
    };
  switch (schema.kind) {
    case "unknown":
      return () => undefined;
    case "opaque":
      return where(() => context.strictness !== "message" && context.strictness !== "open" && !isTimerSchema(schema));
    case "string":
      return (value) => (typeof value === "string" ? undefined : fail(value));
    case "number":
      return (value) => (typeof value === "number" ? undefined : fail(value));
    case "bigint":
    case "boolean":
    case "undefined":
      return where((value) => typeof value === schema.kind);
    case "null":
      return where((value) => value === null);
    case "literal":
      return (value) => (value === schema.value ? undefined : fail(value));
    case "bigintLiteral":
      return where((value) => value === BigInt(schema.digits));
    case "template":
      return where((value) => typeof value === "string" && matchesText(schema, value));
    case "date":
      return where(isDate);
    case "typedArray":
      return where((value) => isTypedArrayOf(schema, value));
    case "array":
    case "set": {
      const element = compile(schema.element, context);
      return container(schema.kind, (values: Iterable<unknown>) => inElements(values, () => element));
    }
    case "tuple":
      return container("array", compileTuple(schema, context));
    case "map": {
      const entry = compileTuple({ kind: "tuple", elements: [schema.key, schema.value], required: 2 }, context);
      return container("map", (entries: Iterable<unknown>) => inElements(entries, () => entry as Validator));
    }
    case "object": {
      const validate = compileObject(schema, context);
      if (schema.class !== undefined) {
        const fits = (value: object): boolean =>
          // A mixin may give a subclass the name of its base.
          lineageOf(value).lastIndexOf(schema.class ?? "") === 0 &&
          (context.strictness !== "argument" || isCopyable(value));
        return (value) =>
          typeof value === "object" && value !== null && fits(value) ? validate(value as Properties) : fail(value);
      }
      if (context.strictness !== "argument" || !isCollaborator(schema)) return container("record", validate);
      return (value) => (value === null || value === undefined ? fail(value) : validate(Object(value) as Properties));
    }
    case "union":
      return compileUnion(schema, schema.members, context);
    case "lattice":
      return context.strictness === "argument" ? () => undefined : compile(schema.content, context);
    case "reference":
      return compileReference(schema, schema.name, context);
  }
}

function isTypedArrayOf({ name, length }: Extract<Schema, { kind: "typedArray" }>, value: unknown): boolean {
  if (!ArrayBuffer.isView(value)) return false;
  const isOfClass = name === "Buffer" ? Buffer.isBuffer(value) : Reflect.get(value, Symbol.toStringTag) === name;
  return isOfClass && (length === undefined || Reflect.get(value, "length") === length);
}

function lineageOf(value: object): readonly string[] {
  const prototype = classOf(value);
  return prototype === undefined ? [] : [classNameOf(prototype), ...lineageOf(prototype)];
}

/** Tests for `{}`, or for a type with methods whose other properties are primitives. */
function isCollaborator({ properties, index }: ObjectSchema): boolean {
  const kinds = properties.flatMap(({ schema }) => membersOf(schema)).map(({ kind }) => kind);
  const isFlat = kinds.every((kind) => kind === "opaque" || PRIMITIVES.has(kind));
  const isEmptyOrHasMethod = kinds.length === 0 || kinds.includes("opaque");
  return index === undefined && isFlat && isEmptyOrHasMethod;
}

const PRIMITIVES: ReadonlySet<Schema["kind"]> = new Set([
  "string",
  "number",
  "bigint",
  "boolean",
  "null",
  "undefined",
  "literal",
  "bigintLiteral",
  "template",
] as const);

function below(step: string | number, { path, expected, found }: Mismatch): Mismatch {
  return { path: [step, ...path], expected, found };
}

function inElements(values: Iterable<unknown>, validatorAt: (index: number) => Validator): Mismatch | undefined {
  let index = 0;
  for (const value of values) {
    const mismatch = validatorAt(index)(value);
    if (mismatch !== undefined) return below(index, mismatch);
    index++;
  }
  return undefined;
}

function compileTuple(schema: TupleSchema, context: Context): (values: readonly unknown[]) => Mismatch | undefined {
  const { required, rest } = schema;
  const leading = schema.elements.map((element) => compile(element, context));
  const middle = compile(rest?.element ?? NEVER, context);
  const trailing = rest?.trailing.map((element) => compile(element, context)) ?? [];
  return (values) => {
    const { length } = values;
    if (length < required + trailing.length || (rest === undefined && length > leading.length))
      return { path: [], expected: schema, found: values };
    return inElements(values, (index) => trailing[index - length + trailing.length] ?? leading[index] ?? middle);
  };
}

type Properties = Readonly<Record<string, unknown>>;

function compileObject(
  { properties, index }: ObjectSchema,
  context: Context,
): (record: Properties) => Mismatch | undefined {
  // Discriminants come first, so that the wrong member of a union fails there.
  const declared = [
    ...properties.filter(isDiscriminant),
    ...properties.filter((property) => !isDiscriminant(property)),
  ].map(({ name, schema, optional }) => ({ name, validate: compile(schema, context), optional: optional === true }));
  const names = new Set(properties.map(({ name }) => name));
  const validateIndexed = index && compile(index.value, context);
  const isExact = context.strictness === "message";
  const inherits = context.strictness === "argument";
  return (record) => {
    let present = 0;
    for (const { name, validate, optional } of declared) {
      const isOwn = Object.hasOwn(record, name);
      if (isOwn) present++;
      const value = isOwn || inherits ? record[name] : undefined;
      const mismatch = optional && value === undefined ? undefined : validate(value);
      if (mismatch !== undefined) return below(name, mismatch);
    }
    if (!isExact && index === undefined) return undefined;
    const keys = Object.keys(record);
    if (keys.length === present) return undefined;
    for (const key of keys) {
      if (names.has(key)) continue;
      if (index === undefined) return { path: [key], expected: NEVER, found: record[key] };
      if (!matchesText(index.key, key)) {
        if (inherits) continue;
        return { path: [key], expected: index.key, found: key };
      }
      const mismatch = validateIndexed?.(record[key]);
      if (mismatch !== undefined) return below(key, mismatch);
    }
    return undefined;
  };
}

function isDiscriminant({ schema }: Pick<NamedSchema, "schema">): boolean {
  return membersOf(schema).every(({ kind }) => kind === "literal") && membersOf(schema).length > 0;
}

function membersOf(schema: Schema): readonly Schema[] {
  return schema.kind === "union" ? schema.members : [schema];
}

function compileUnion(schema: Schema, members: readonly Schema[], context: Context): Validator {
  const literals = new Set<unknown>(members.flatMap((member) => (member.kind === "literal" ? [member.value] : [])));
  const others = members.filter(({ kind }) => kind !== "literal").map((member) => compile(member, context));
  return (value) => {
    if (literals.has(value)) return undefined;
    let inner: Mismatch[] | undefined;
    for (const validate of others) {
      const mismatch = validate(value);
      if (mismatch === undefined) return undefined;
      if (mismatch.path.length > 0) (inner ??= []).push(mismatch);
    }
    return (inner && mostRelevant(inner)) ?? { path: [], expected: schema, found: value };
  };
}

/** Picks the mismatch of the union member that the value was most likely meant to match. */
function mostRelevant(mismatches: readonly Mismatch[]): Mismatch | undefined {
  const [deepest] = mismatches
    .filter(({ path, expected }) => path.length > 1 || !isDiscriminant({ schema: expected }))
    .sort((a, b) => b.path.length - a.path.length);
  const [first] = mismatches;
  if (deepest !== undefined || first === undefined) return deepest;
  const atSamePath = mismatches.filter(({ path }) => path[0] === first.path[0]);
  return { ...first, expected: { kind: "union", members: atSamePath.flatMap(({ expected }) => membersOf(expected)) } };
}

/**
 * Each object is checked once against a recursive type. Otherwise a union whose members share a recursive property
 * would take time that is exponential in the depth of the value.
 */
function compileReference(schema: Schema, name: string, context: Context): Validator {
  const known = context.references.get(name);
  if (known !== undefined) return known;
  const validate: Validator = (value) => {
    if (typeof value !== "object" || value === null) return validateDefinition(value);
    context.visited ??= new Map();
    const results = context.visited.get(name) ?? new Map<object, Mismatch | undefined>();
    context.visited.set(name, results);
    if (results.has(value)) return results.get(value);
    if (context.depth > MAX_DEPTH && context.strictness === "data") {
      results.set(value, undefined); // ends a cycle
      throw new TooDeep(() => {
        const mismatch = validateDefinition(value);
        // Whole paths would take memory that is quadratic in the depth.
        results.set(value, mismatch && { ...mismatch, path: ["…", ...mismatch.path.slice(-1)] });
      });
    }
    if (context.depth > MAX_DEPTH)
      return context.strictness === "argument" ? undefined : { path: [], expected: schema, found: value };
    // A cycle matches if the rest of the value does.
    if (context.strictness === "argument") results.set(value, undefined);
    context.depth++;
    const mismatch = validateDefinition(value);
    context.depth--;
    results.set(value, mismatch);
    return mismatch;
  };
  context.references.set(name, validate);
  const definition = Object.hasOwn(context.definitions, name) ? context.definitions[name] : undefined;
  const validateDefinition = compile(definition ?? NEVER, context);
  return validate;
}

/** Protects the stack. One level of a value can pass through two recursive types: a union and its member. */
const MAX_DEPTH = 2 * MAX_NESTING;
