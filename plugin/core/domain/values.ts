/**
 * Abstract values. Execution is predicated: an assignment under a condition yields a {@link Choice} between the new and the
 * old value, and a read resolves the choices that its own guard decides. No state is copied or merged at branches.
 */
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import type { Code, Slot } from "../ir/ir.ts";
import type { Conjunct, Guard } from "./guard.ts";
import type { Escape, HeapObject, ObjectKind } from "./heap.ts";
import type { Iteration } from "./terms.ts";
import { allBits, bitsOfKind, type Type } from "./types.ts";

/** `site` is the expression that last produced an object. A read of the object as a whole is attributed to it. */
export type Value = (Data | Reference | Choice) & { readonly site?: Span };

/** A primitive, or an object of the abstract heap. */
export interface Data extends Type {
  readonly kind: "data";
  /** The value. For a mutable object, the term says only whether it is present. */
  readonly term: Term;
  /** The path by which the object was reached from `this`. Absent for other objects, and if the path was lost. */
  readonly place?: Place;
  /** The activation has tested for this entry or has stored it, so using it does not throw. */
  readonly isPresent?: true;
  /** The operand, if this value is the result of `typeof`. */
  readonly typeOf?: Value;
}

export interface Place {
  /** The name of a field, followed by keys. `this` has the empty path. */
  readonly path: readonly Term[];
  /** The number of effects that preceded the load. A later write may have detached the object from the path. */
  readonly after: number;
  readonly scope: Iteration | undefined;
}

/** An object that this activation has created, and that is described precisely. */
export interface Reference {
  readonly kind: "local";
  readonly object: Local;
}

export interface Choice {
  readonly kind: "choice";
  /** Never a negation. */
  readonly on: Term;
  readonly yes: Value;
  readonly no: Value;
  readonly bits: number;
  /** The number of alternatives, or zero if all of them are primitives. */
  readonly size: number;
  /** The subject of facts about the value. It also caches the single term of a primitive choice. */
  readonly identity: { flat?: Data };
}

/** A variable. */
export interface Binding {
  /** Set if a role with an opaque decorator has mentioned this constant before it had a value. */
  exposure?: Escape;
  /** Undefined until the variable is initialised. */
  value: Value | undefined;
  /** The guard of the initialisation. Assignments are predicated on the conjuncts beyond it. */
  guard: Guard;
  readonly born: number;
  /** The time of the last read, by which a loop notices that it depends on its own assignments. */
  read: number;
  /** The top-level code of a module that has created the binding. */
  createdAt?: Span | undefined;
  /** The binding belongs to the initial heap. */
  settled?: true;
  /** A continuation can reach the variable. */
  isCaptured?: true;
  isReassigned?: true;
  /** The guard of the declaration, if a handler has initialised the variable later. */
  declared?: Guard;
  /** The binding is no variable, but says where a local object has been stored. */
  isPlace?: true;
  escape?: Escape;
}

export interface Closure {
  readonly code: () => Code;
  readonly bindings: ReadonlyMap<Slot, Binding>;
  /** The guard and the number of terms when a handler created it. */
  readonly created?: { readonly guard: Guard; readonly terms: number };
  /** The decorator that has put this function in place of a method. */
  readonly wraps?: Span;
}

/** An object as the log of the writes to it. */
export interface Local {
  readonly kind: ObjectKind;
  /** The heap object that describes it once it is stored in the state, or copied. */
  readonly site: HeapObject;
  prototype: Value | string | undefined;
  readonly log: Entry[];
  readonly guard: Guard;
  readonly scope: Iteration | undefined;
  readonly born: number;
  /** The call sites in user code, outermost first, followed by the expression that has created the object. */
  readonly creation: readonly Span[];
  read: number;
  /** The object itself, or its place in the state on the paths that have stored it. */
  readonly stored: Binding;
  /** Another description of the same object exists, so this one must not change. */
  sealed?: true;
  /** The exact content, as long as the log has this length. */
  whole?: { readonly term: Term; readonly length: number };
  closure?: Closure;
  cursor?: Cursor;
}

/** The state of an iterator. */
export interface Cursor {
  readonly source: Value;
  readonly yields: "keys" | "values" | "entries";
  /** `own` iterates over properties, and `dense` skips the holes of an array. */
  readonly mode: "iterable" | "own" | "dense";
  /** The loop runs up to the initial length, and yields undefined beyond the current one. */
  readonly keepsLength: boolean;
  backwards?: true;
  used?: true;
  /** The loop may have skipped an index. */
  skipped?: true;
  /** The index in the current iteration. */
  position?: () => Value;
}

/** A write to a local object. It happened if its conjuncts held, and once for each iteration of the loops among them. */
export type Entry = { readonly conjuncts: readonly Conjunct[] } & (
  | { readonly kind: "put"; readonly key: Data; readonly value: Value; readonly hidden?: true }
  | { readonly kind: "append"; readonly value: Value }
  | { readonly kind: "remove"; readonly key: Data }
  /** Copies the properties that a heap object had when its term was read. */
  | { readonly kind: "spread"; readonly source: Data; readonly except: readonly string[] }
  /** Any entry may have moved or gone, and `values` may have been added under `keys`, in a way that `by` determines. */
  | ({ readonly kind: "scramble"; readonly keys: Type; readonly by: Term } & Additions)
  | { readonly kind: "sort"; readonly by: Term | undefined }
);

/** Values that are added to a collection. */
export interface Additions {
  readonly values: readonly Value[];
  /** The loop whose iterations the values stand for; see `many`. Undefined only if each of them is a single value. */
  readonly loop: Iteration | undefined;
}

export function single(...values: readonly Value[]): Additions {
  return { values, loop: undefined };
}

export function bitsOf(value: Value): number {
  switch (value.kind) {
    case "data":
      return allBits(value);
    case "local":
      return bitsOfKind(value.object.kind);
    case "choice":
      return value.bits;
  }
}

export function isPrimitive(value: Value): boolean {
  return value.kind === "data" ? value.objects.length === 0 : value.kind === "choice" && value.size === 0;
}

export function valuesOf(entry: Entry): readonly Value[] {
  switch (entry.kind) {
    case "put":
    case "append":
      return [entry.value];
    case "scramble":
      return entry.values;
    case "spread":
    case "remove":
    case "sort":
      return [];
  }
}

/** Lists the finished loops that have repeated an entry. */
export function loopsOf(entry: Entry): readonly Iteration[] {
  const loops = entry.conjuncts.flatMap(({ iteration }) => (iteration?.closed === true ? [iteration] : []));
  return entry.kind === "scramble" && entry.loop !== undefined ? [...loops, entry.loop] : loops;
}
