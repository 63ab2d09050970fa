/**
 * Decides whether a payload provably has the type that its receiver declares, as far as the receiver's analysis relies
 * on that type. The runtime validates the messages for which the proof fails. Here, `got` takes `{ text: string }`.
 *
 * Proved, because the runtime has validated `m.id`:
 *
 *     @On() echo(m: { id: string }, from: Ref<Client>) { from.got({ text: m.id }); }
 *
 * Not proved, because the parsed value may be anything, whatever the cast says:
 *
 *     @On() echo(m: { id: string }, from: Ref<Client>) { from.got({ text: JSON.parse(m.id) as string }); }
 */
import type { Definitions, ObjectSchema, Schema } from "../../../decorators/schema.ts";
import { leavesOf } from "../domain/choices.ts";
import { bitsOfSchema } from "../domain/declaredTypes.ts";
import type { HeapObject } from "../domain/heap.ts";
import { constantOf } from "../domain/terms.ts";
import { ABSENT, loaded, NOTHING, UNDEFINED, type Type } from "../domain/types.ts";
import { valuesOf, type LocalObject, type LoggedWrite, type Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { liveEntries, lookup, mayHaveHoles, resolve } from "../memory/locals.ts";
import { knownElements } from "./iteration.ts";
import { alternativesOf } from "../../../decorators/schemaTests.ts";

export function conforms(run: Activation, payload: Value, declared: Schema, definitions: Definitions): boolean {
  /** The pairs under examination, which a recursive type meets again. */
  const assumed = new Map<object, Set<Schema>>();
  const unknown = (type: Type): Value => run.data(run.terms.pure("unknown", []), loaded(type));

  function fits(value: Value, schema: Schema, extra = 0): boolean {
    const members = alternativesOf(schema, definitions);
    if (members.some(({ kind }) => kind === "unknown")) return true;
    const bits = members.reduce((all, member) => all | bitsOfSchema(member), extra);
    const isVariant = members.filter(({ kind }) => kind === "object").length > 1;
    const fitsSome = (object: LocalObject | HeapObject): boolean =>
      members.some((member) => fitsObject(object, member, isVariant));
    return leavesOf(run.terms, resolve(run, value)).every((leaf) =>
      leaf.kind === "local"
        ? fitsSome(leaf.object)
        : (leaf.bits & ~bits & ~ABSENT) === 0 && leaf.objects.every(fitsSome),
    );
  }

  function fitsObject(object: LocalObject | HeapObject, schema: Schema, isVariant: boolean): boolean {
    const known = assumed.get(object) ?? new Set();
    if (known.has(schema)) return true;
    assumed.set(object, known.add(schema));
    const result = fitsKind(object, schema, isVariant);
    known.delete(schema);
    return result;
  }

  function fitsKind(object: LocalObject | HeapObject, schema: Schema, isVariant: boolean): boolean {
    const entries = "log" in object ? liveEntries(run, object) : [];
    const keys = "log" in object ? entries.map(keyWrittenBy) : [unknown(object.keys)];
    const values = "log" in object ? entries.flatMap(valuesWrittenBy) : [contentOf(object)];
    switch (schema.kind) {
      case "date":
        return object.prototype === "Date";
      case "typedArray":
        return (object.prototype === "Buffer" && schema.name === "Uint8Array") || object.prototype === schema.name;
      case "array": {
        const hasHoles = "log" in object ? mayHaveHoles(entries) : (object.elements.bits & ABSENT) !== 0;
        return (
          object.kind === "array" &&
          [...values, ...(hasHoles ? [run.undefined] : [])].every((value) => fits(value, schema.element))
        );
      }
      case "tuple": {
        const listed = tupleElements(object);
        const isLength =
          listed !== undefined && listed.length >= schema.required && listed.length <= schema.elements.length;
        return (
          object.kind === "array" &&
          isLength &&
          listed.every((value, i) => fits(value, schema.elements[i] ?? schema, i < schema.required ? 0 : UNDEFINED))
        );
      }
      case "set":
        return object.kind === "set" && keys.every((key) => fits(key, schema.element));
      case "map":
        return (
          object.kind === "map" &&
          keys.every((key) => fits(key, schema.key)) &&
          values.every((value) => fits(value, schema.value))
        );
      case "object": {
        const { index } = schema;
        if (object.kind !== "record" || !hasProperties(object, schema, isVariant)) return false;
        return index === undefined || values.every((value) => fits(value, index.value));
      }
      default:
        return false;
    }
  }

  function keyWrittenBy(entry: LoggedWrite): Value {
    if (entry.kind === "put") return entry.key;
    return unknown(entry.kind === "havoc" ? entry.keys : NOTHING);
  }

  function valuesWrittenBy(entry: LoggedWrite): readonly Value[] {
    return entry.kind === "spread" ? entry.source.objects.map(contentOf) : valuesOf(entry);
  }

  /** Lists the elements of an array, if their number is known. */
  function tupleElements(object: LocalObject | HeapObject): readonly Value[] | undefined {
    if ("log" in object) return knownElements(run, { kind: "local", object });
    return object.elements === NOTHING ? [...object.properties.values()].map(unknown) : undefined;
  }

  function contentOf(object: HeapObject): Value {
    const type = run.heap.lookup(object, undefined);
    return unknown({ ...type, bits: type.bits & ~ABSENT });
  }

  function hasProperties(object: LocalObject | HeapObject, { properties }: ObjectSchema, isVariant: boolean): boolean {
    return properties.every(({ name, schema, optional }) => {
      const value =
        "log" in object
          ? lookup(run, object, run.constant(name), () => run.undefined).value
          : unknown(run.heap.lookup(object, name));
      const members = alternativesOf(schema, definitions);
      const allowed = members.flatMap((member): readonly unknown[] =>
        member.kind === "literal" ? [member.value] : [],
      );
      if (!isVariant || optional === true || allowed.length < members.length)
        return fits(value, schema, optional === true ? UNDEFINED : 0);
      // The receiver tells the variants apart by this property, so its value matters, and not only its kind.
      return constantsOf(object, name, value)?.every((constant) => allowed.includes(constant)) === true;
    });
  }

  return fits(payload, declared);
}

/** Lists the constants that a property may hold, if they are known. `value` is the value of that property. */
function constantsOf(object: LocalObject | HeapObject, name: string, value: Value): readonly unknown[] | undefined {
  if (!("log" in object)) return object.written.size === 0 ? object.tags?.get(name) : undefined;
  return value.kind === "data" && value.term.kind === "literal" ? [constantOf(value.term)] : undefined;
}
