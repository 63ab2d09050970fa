/**
 * Turns a declared type into the tests with which generated code validates a payload. They pass only values that the
 * validator accepts, but know only the commoner types. The validator decides about every other value.
 *
 *     @On() put(m: { key: string; tags: string[] }) { … }    // the tests pass every valid payload
 *     @On() put(m: { key: string; tags: Set<string> }) { … } // they know no Sets, and leave all to the validator
 */
import type { Definitions, ObjectSchema, Schema } from "../../decorators/schema.ts";
import type { CheckedField, TypeChecks } from "../wire/codec/typeChecks.ts";
import { matchesText } from "./matchesText.ts";

/** Bounds the generated code for a large union. The values of further members are left to the validator. */
const MAX_MEMBERS = 64;

const UNKNOWN: Schema = { kind: "unknown" };

/** @param isClosed True if records may have no undeclared properties. */
export function typeChecksOf(type: Schema, definitions: Definitions, isClosed: boolean): TypeChecks {
  return new SchemaChecks([type], { definitions, isClosed });
}

interface Context {
  readonly definitions: Definitions;
  readonly isClosed: boolean;
}

/**
 * A value is tested before the member of its enclosing union is known. It must therefore have the types that all of
 * those members give it.
 */
class SchemaChecks implements TypeChecks {
  readonly #context: Context;
  /** The members of each type. */
  readonly #types: readonly (readonly Schema[])[];

  constructor(types: readonly Schema[], context: Context) {
    this.#context = context;
    const unions = [...new Set(types)].map((type) => membersOf(type, context.definitions));
    this.#types = unions.filter((members) => !members.some(({ kind }) => kind === "unknown"));
  }

  ofValue(value: string): string {
    return this.#test((member) => testOfMember(member, value));
  }

  ofBytes(value: string): string {
    return this.#test((member) => {
      if (member.kind !== "typedArray" || !["Uint8Array", "Buffer"].includes(member.name)) return "false";
      const isOfClass = member.name === "Buffer" ? `Buffer.isBuffer(${value})` : "true";
      return all([isOfClass, member.length === undefined ? "true" : `${value}.length === ${String(member.length)}`]);
    });
  }

  ofDate(): string {
    return this.#test(({ kind }) => String(kind === "date"));
  }

  ofCollection(kind: "array" | "dictionary" | "map"): ReturnType<TypeChecks["ofCollection"]> {
    const partOf = kind === "array" ? elementOf : indexedOf;
    const parts = kind === "map" ? [] : this.#types.flat().flatMap((member) => partOf(member) ?? []);
    // Only the decoder looks for colliding keys, so a Map is never proven.
    const test = kind === "map" ? "false" : this.#test((member) => String(partOf(member) !== undefined));
    return { test, parts: new SchemaChecks(parts, this.#context) };
  }

  ofRecord(fields: readonly CheckedField[]): ReturnType<TypeChecks["ofRecord"]> {
    const records = this.#types.flat().filter(isRecordType);
    return {
      test: this.#test((member) => (isRecordType(member) ? this.#testOfRecord(member, fields) : "false")),
      ofField: (name) => {
        const types = records.flatMap((record) => this.#typeOfField(record, name) ?? []);
        // A member that wants a primitive has failed already if the field holds an object.
        const ofObjects = types.filter((type) => membersOf(type, this.#context.definitions).some(isContainerType));
        return new SchemaChecks(ofObjects, this.#context);
      },
    };
  }

  /** Tests whether each type has a member that passes. */
  #test(testOf: (member: Schema) => string): string {
    return all(this.#types.map((members) => any(members.map(testOf))));
  }

  #testOfRecord(record: ObjectSchema, fields: readonly CheckedField[]): string {
    const hasType = (type: Schema, value: string): string => new SchemaChecks([type], this.#context).ofValue(value);
    const declared = record.properties.map(({ name, schema, optional }) => {
      const value = fields.find((field) => field.name === name)?.value;
      if (value === undefined) return optional === true ? "true" : hasType(schema, "undefined");
      return any([optional === true ? `${value} === undefined` : "false", hasType(schema, value)]);
    });
    const undeclared = fields
      .filter((field) => !record.properties.some(({ name }) => name === field.name))
      .map(({ name, value, isAbsent }) => {
        const type = this.#typeOfField(record, name);
        return any([isAbsent, type === undefined ? "false" : hasType(type, value)]);
      });
    return all([...declared, ...undeclared]);
  }

  /** Returns undefined if the record may not have the property. */
  #typeOfField({ properties, index }: ObjectSchema, name: string): Schema | undefined {
    const declared = properties.find((property) => property.name === name);
    if (declared !== undefined) return declared.schema;
    if (index !== undefined) return matchesText(index.key, name) ? index.value : undefined;
    return this.#context.isClosed ? undefined : UNKNOWN;
  }
}

/** Lists the members of a type, through unions and references. */
function membersOf(type: Schema, definitions: Definitions): readonly Schema[] {
  const found = new Set([type]);
  for (const next of found) {
    if (next.kind === "union") for (const member of next.members) found.add(member);
    if (next.kind === "reference" && Object.hasOwn(definitions, next.name)) found.add(definitions[next.name] ?? next);
  }
  return [...found].filter(({ kind }) => kind !== "union" && kind !== "reference").slice(0, MAX_MEMBERS);
}

function testOfMember(member: Schema, value: string): string {
  if (isContainerType(member)) return `(typeof ${value} === "object" && ${value} !== null)`;
  if (member.kind === "literal")
    return `${value} === ${typeof member.value === "string" ? JSON.stringify(member.value) : String(member.value)}`;
  if (member.kind === "null" || member.kind === "undefined") return `${value} === ${member.kind}`;
  return ["string", "number", "boolean"].includes(member.kind) ? `typeof ${value} === "${member.kind}"` : "false";
}

function isContainerType(member: Schema): boolean {
  return isRecordType(member) || ["array", "typedArray", "date"].includes(member.kind);
}

function isRecordType(member: Schema): member is ObjectSchema {
  return member.kind === "object" && member.class === undefined;
}

function elementOf(member: Schema): Schema | undefined {
  return member.kind === "array" ? member.element : undefined;
}

/** Returns the type of the values of a record that may have any names. */
function indexedOf(member: Schema): Schema | undefined {
  if (!isRecordType(member) || member.properties.length > 0) return undefined;
  return member.index?.key.kind === "string" ? member.index.value : undefined;
}

function all(tests: readonly string[]): string {
  return join(tests, " && ", "true", "false");
}

function any(tests: readonly string[]): string {
  return join(tests, " || ", "false", "true");
}

/** Joins tests, and simplifies the constant ones away. */
function join(tests: readonly string[], operator: string, neutral: string, decisive: string): string {
  if (tests.includes(decisive)) return decisive;
  const relevant = [...new Set(tests)].filter((test) => test !== neutral);
  return relevant.length > 1 ? `(${relevant.join(operator)})` : (relevant[0] ?? neutral);
}
