/**
 * Decides what each field of a role is, by the values that the heap has found in it, whatever its declared type says:
 * a handle of the runtime, configuration, or state of some shape.
 *
 *     private readonly limit = 10; // configuration, because no handler writes it
 *     private readonly votes = new Map<string, Set<string>>(); // state: a map of sets, whose cells have two keys
 *     private value: number[] | Set<number> = []; // state of an opaque shape, because it holds objects of two kinds
 *     @On() vote(m: { id: string }) { this.votes.set(m.id, new Set([m.id])); this.value = new Set([this.limit]); }
 */
import type { FieldRole, Lattice, Shape } from "../../model/protocol.ts";
import { isValueLike, isWritten, type HeapObject } from "../domain/heap.ts";
import { ABSENT, NOTHING, NULL, NULLISH, present, STRING, union, type Type } from "../domain/types.ts";
import { isLatticeName } from "../library/riven.ts";
import { isKeyProperty } from "../memory/keyProperties.ts";
import { primitiveOf } from "../memory/state.ts";

/** Deeper state is one opaque piece. */
const MAX_DEPTH = 6;

const OPAQUE: Shape = { kind: "opaque" };

/** @param timers The names of the timers, if the field holds timers. */
export function fieldRole(type: Type, isState: boolean, timers: () => readonly string[]): FieldRole {
  const handle = type.bits === 0 && type.objects.length === 1 && !isState ? type.objects[0]?.handle : undefined;
  switch (handle?.kind) {
    case "peers":
      return { kind: "peers", role: handle.role };
    case "only":
      return { kind: "peer", role: handle.role };
    case "self":
    case "journal":
      return { kind: handle.kind };
    case "timers":
      return { kind: "timers", names: timers() };
    default: {
      if (!isState) return { kind: "configuration" };
      const shape = shapeOf(type, 0);
      const columns = shape.kind === "map" && shape.value.kind === "record" ? Object.keys(shape.value.fields) : [];
      const keyColumns = columns.filter((name) => type.objects.every((map) => isKeyProperty(map, name)));
      const isOneKind = new Set(type.objects.map(({ kind }) => kind)).size === 1;
      const hasObjectKeys = isOneKind && type.objects.some(({ keys }) => keys.objects.length > 0);
      const hasStringKeys = (shape.kind === "map" || shape.kind === "set") && type.objects.every(listsStrings);
      return {
        kind: "state",
        shape,
        ...(keyColumns.length > 0 && { keyColumns }),
        ...(hasObjectKeys && { hasObjectKeys }),
        ...(hasStringKeys && { hasStringKeys }),
      };
    }
  }
}

function listsStrings({ kind, keys }: HeapObject): boolean {
  if (kind !== "map" && kind !== "set") return kind === "record";
  return keys.objects.length === 0 && (keys.bits & ~STRING) === 0;
}

export function latticeOf({ prototype }: HeapObject): Lattice | undefined {
  return typeof prototype === "string" && isLatticeName(prototype) ? prototype : undefined;
}

function shapeOf(type: Type, depth: number, isAliased = false): Shape {
  const shape = shapeOfPresent(type, depth, isAliased);
  if (shape.kind === "opaque") return shape;
  return {
    ...shape,
    ...((type.bits & (NULLISH | ABSENT)) !== 0 && { optional: true }),
    ...((type.bits & NULL) !== 0 && { orNull: true }),
  };
}

function scalarOf(type: Type, isAliased: boolean): Shape {
  const gives = primitiveOf(type);
  return { kind: "scalar", ...(gives && { gives }), ...(isAliased && { isAliased }) };
}

function shapeOfPresent(type: Type, depth: number, isAliased: boolean): Shape {
  const { objects } = type;
  const [first] = objects;
  const isScalar = (object: HeapObject): boolean =>
    (object.kind === "bytes" || object.prototype === "Date") && isValueLike(object);
  if (first === undefined || objects.every(isScalar)) return scalarOf(type, isAliased);
  const lattice = latticeOf(first);
  const isUniform =
    (type.bits & ~(NULLISH | ABSENT)) === 0 &&
    objects.every((object) => object.kind === first.kind && latticeOf(object) === lattice);
  if (!isUniform || depth > MAX_DEPTH || objects.some(({ keys }) => keys.objects.length > 0)) return OPAQUE;
  const names = [...new Set(objects.flatMap(({ properties }) => [...properties.keys()]))];
  const property = (name: string): Type =>
    objects.map(({ properties }) => properties.get(name) ?? { bits: ABSENT, objects: [] }).reduce(union);
  const isAliasedAt = (name?: string): boolean =>
    isAliased || objects.some((object) => object.flags.has("shared") && isWritten(object, name));
  const values = (): Shape =>
    shapeOf(
      present([...objects.map(({ elements }) => elements), ...names.map(property)].reduce(union, NOTHING)),
      depth + 1,
      isAliasedAt(),
    );
  const isKeyed = objects.some(({ elements }) => elements !== NOTHING);
  const named = lattice === undefined ? {} : { lattice };
  switch (first.kind) {
    case "set":
      return { kind: "set", ...named };
    case "map":
      return { kind: "map", value: values(), ...named };
    case "array":
    case "record":
      if (isKeyed || (names.length === 0 && first.kind === "array"))
        return { kind: first.kind === "array" ? "array" : "map", value: values() };
      return {
        kind: "record",
        fields: Object.fromEntries(
          names.map((name) => [
            name,
            lattice === "MaxReg"
              ? scalarOf(property(name), isAliasedAt(name))
              : shapeOf(property(name), depth + 1, isAliasedAt(name)),
          ]),
        ),
        ...named,
      };
    default:
      return OPAQUE;
  }
}
