/**
 * Abstract values, of which there are three kinds:
 *
 *     const job = this.jobs.get(m.id);    // Data: a term, a type, and the location `jobs[m.id]`
 *     const reply = { id: m.id };         // LocalReference: a new object, known by the log of its writes
 *     const key = m.all ? "all" : m.id;   // Choice: one of two values, by a condition
 *
 * Execution is predicated: an assignment under a condition yields a {@link Choice} between the new and the old value,
 * and a read resolves the choices that its own guard decides. No state is copied or merged at branches.
 *
 * Types and heap objects are declared here too, because the three are mutually recursive: a value has a type, a type
 * points to heap objects, and a function among those has captured values. `types.ts` and `heap.ts` operate on them.
 */
import type { HandleSchema } from "../../../decorators/schema.ts";
import type { OpaqueConstruct } from "../../model/effect.ts";
import type { ModuleMember } from "../../model/operator.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import type { IrFunction, Slot } from "../ir/ir.ts";
import type { Row } from "../library/row.ts";
import { ANY, ARRAY, FUNCTION, OBJECT } from "./bits.ts";
import type { Conjunct, Guard } from "./guard.ts";
import type { Flag, Witnesses } from "./flags.ts";
import type { Iteration } from "./terms.ts";

/** `site` is the expression that last produced an object. A read of the object as a whole is attributed to it. */
export type Value = (Data | LocalReference | Choice) & { readonly site?: Span };

/** A primitive, or an object of the abstract heap. */
export interface Data extends Type {
  readonly kind: "data";
  /** The value. For a mutable object, the term says only whether it is present. */
  readonly term: Term;
  /** The path by which the object was reached from `this`. Absent for other objects, and if the path was lost. */
  readonly location?: StateLocation;
  /** The activation has tested for this entry or has stored it, so using it does not throw. */
  readonly isPresent?: true;
  /** The operand, if this value is the result of `typeof`. */
  readonly typeOf?: Value;
}

/** Where in the state an object was found, and when. */
export interface StateLocation {
  /** The name of a field, followed by keys. `this` has the empty path. */
  readonly path: readonly Term[];
  /** The number of effects that preceded the load. A later write may have detached the object from the path. */
  readonly after: number;
  readonly scope: Iteration | undefined;
}

/** An object that this activation has created, and that is described precisely. */
export interface LocalReference {
  readonly kind: "local";
  readonly object: LocalObject;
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
  /** The value of `ProgramContext.clock` when the variable was created. */
  readonly creationTime: number;
  /** The time of the last read, by which a loop notices that it depends on its own assignments. */
  read: number;
  /** The top-level code of a module that has created the binding. */
  createdAt?: Span | undefined;
  /** The binding belongs to the initial heap. */
  isInInitialHeap?: true;
  /** The value is a setting, or holds one; see memory/settings.ts. */
  hasSetting?: true;
  /** A continuation can reach the variable. */
  isCaptured?: true;
  isReassigned?: true;
  /** The guard of the declaration, if a handler has initialised the variable later. */
  declared?: Guard;
  /** The binding is no variable, but says where a local object has been stored. */
  isLocation?: true;
  escape?: Escape;
}

export interface Closure {
  readonly code: () => IrFunction;
  readonly bindings: ReadonlyMap<Slot, Binding>;
  /** The guard and the number of terms when a handler created it. */
  readonly created?: { readonly guard: Guard; readonly terms: number };
  /** The decorator that has put this function in place of a method. */
  readonly wraps?: Span;
}

/** An object as the log of the writes to it. */
export interface LocalObject {
  readonly kind: ObjectKind;
  /** The heap object that describes it once it is stored in the state, or copied. */
  readonly site: HeapObject;
  prototype: Value | string | undefined;
  readonly log: LoggedWrite[];
  readonly guard: Guard;
  readonly scope: Iteration | undefined;
  readonly creationTime: number;
  /** The call sites in user code, outermost first, followed by the expression that has created the object. */
  readonly creation: readonly Span[];
  /** The time of the last read. */
  read: number;
  /** The object itself, or its location in the state on the paths that have stored it. */
  readonly stored: Binding;
  /** Another description of the same object exists, so this one must not change. */
  mustNotChange?: true;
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

/**
 * A write to a local object. It happened if its conjuncts held, and once for each iteration of the loops among them.
 */
export type LoggedWrite = { readonly conjuncts: readonly Conjunct[] } & (
  | { readonly kind: "put"; readonly key: Data; readonly value: Value; readonly hidden?: true }
  | { readonly kind: "append"; readonly value: Value }
  | { readonly kind: "remove"; readonly key: Data }
  /** Copies the properties that a heap object had when its term was read. */
  | { readonly kind: "spread"; readonly source: Data; readonly except: readonly string[] }
  /** Any entry may have moved or gone, and `values` may have been added under `keys`, in a way that `by` determines. */
  | ({ readonly kind: "havoc"; readonly keys: Type; readonly by: Term } & Additions)
  | { readonly kind: "sort"; readonly by: Term | undefined }
);

/** Values that are added to a collection. */
export interface Additions {
  readonly values: readonly Value[];
  /** The loop whose iterations the values stand for; see `many`. Undefined only if each of them is a single value. */
  readonly loop: Iteration | undefined;
}

export interface Type {
  /** The primitives, and {@link ABSENT}. */
  readonly bits: number;
  readonly objects: readonly HeapObject[];
}

/** Stands for all objects of one allocation site and call string, or of one position in a declared type. */
export interface HeapObject {
  readonly id: number;
  readonly kind: ObjectKind;
  readonly origin: CreationPhase;
  /** Objects of the program, or the name of a library class. Undefined for a null prototype. */
  prototype: Type | string | undefined;
  /** The values under constant keys, of a record or a tuple. */
  readonly properties: Map<string, Type>;
  /** The values under all other keys. For an array, {@link ABSENT} means that it may have holes. */
  elements: Type;
  /** The keys of a map, or the members of a set. */
  keys: Type;
  /** The properties in which every value that a map has received held its key; see `keyProperties.ts`. */
  keyProperties?: KeyProperties;
  /** Set if the map starts with entries that no handler has stored, and that the runtime can check. */
  assumedKeys?: AssumedKeys;
  /** The properties that may change after the object's construction, or {@link EVERY_KEY}. */
  readonly written: Set<string | typeof EVERY_KEY>;
  readonly flags: Set<Flag>;
  readonly witnesses: Witnesses;
  /** Set if unanalysed code may change the object, and for a foreign value. */
  escape?: Escape;
  /** Set for a function that unanalysed code can reach. That code may store data in it. */
  exposure?: Escape;
  /**
   * Set for a function that unanalysed code has reached while it was no class of a defined role. If it becomes one, the
   * runtime's record of its methods may already include a change.
   */
  exposureBeforeRole?: Escape;
  /** Set for a class with an opaque decorator; see `escapeDecorated`. */
  decorated?: Escape;
  /** The top-level code of a module that has created the object. */
  readonly createdAt: Span | undefined;
  /** The fields from which the object is reachable when the constructor returns. */
  readonly holdingFields: string[];
  /** The properties that are settings. The processes of a node may differ in those that no role uses. */
  settings?: Map<string, "used" | "unused">;
  /** The values that each discriminant of a message's variant may have. */
  tags?: ReadonlyMap<string, readonly (string | number | boolean)[]>;
  /**
   * The properties of a module's object that are literals, such as the members of an enum. Any change to the object
   * drops them.
   */
  constants?: ReadonlyMap<string, Term> | undefined;
  /** The field that the object is, if it is a helper; see `helpers.ts`. */
  helper?: string | undefined;
  /** The properties whose initial value comes from the clock or from a draw. */
  drawn?: Set<string | typeof EVERY_KEY>;
  /** For a result of `pure`, the unanalysed functions that return it, and the constants among their arguments. */
  pureSources?: Type;
  /** The clones that may have kept an alias of the object, each with the code that creates it. */
  clones?: Map<HeapObject, Span>;
  /** For a clone, the object that it descends from. A clone of a clone has no description of its own, so the heap stays finite. */
  original?: HeapObject;
  /** Some object of the site has contributed its properties. */
  hasContent?: true;
  /** Some object of the site has contributed its prototype. */
  hasPrototype?: true;
  /** Set for an arrow member of the instances that handlers create. This variable of `callee` is the instance. */
  self?: Slot;
  callee?: Callee;
  /** Set for `this`: the constructor's timers, with their callbacks and arguments. */
  callbacks?: readonly HeapObject[];
  /** The module-level name of a function, as in terms. */
  name?: ModuleMember;
  handle?: Handle;
  regexp?: { readonly pattern: string; readonly flags: string };
}

export type ObjectKind =
  | ("record" | "array" | "map" | "set" | "bytes")
  | ("function" | "accessor" | "iterator" | "regexp")
  /** The cells that continuations wait on: a promise, and the result of `setTimeout`. */
  | ("promise" | "timeout")
  /** An immutable object of the library, such as a `URL`. */
  | "instance"
  /** A part of the runtime; see {@link Handle}. */
  | "handle"
  /** Any value at all, produced by code that is not analysed. */
  | "foreign";

/** The phase of the program that created an object. */
export type CreationPhase = "library" | "module" | "constructor" | "message" | "restored" | "handler";

export type Handle =
  /** `of` is set for the `others` of another set of peers. */
  | { readonly kind: "peers"; readonly role: string; readonly of?: HeapObject }
  /** `of` is the `peers` object that the node is a member of. */
  | { readonly kind: "member"; readonly role: string; readonly of: HeapObject }
  | { readonly kind: "only"; readonly role: string }
  /** `isKept` is set for the sender of any activation, as opposed to that of the running one. */
  | { readonly kind: "sender"; readonly roles: readonly string[]; readonly isKept?: true }
  | { readonly kind: "self" | "journal" | "timers" }
  /** An object of the application, which a service has received. */
  | { readonly kind: "application"; readonly methods: HandleSchema }
  | { readonly kind: "timer"; readonly name: string; readonly of: HeapObject };

/** The behaviour of a function object when it is called. */
export type Callee =
  | { readonly kind: "closure"; readonly closure: Closure }
  | { readonly kind: "library"; readonly name: string; readonly row: Row }
  /** The result of `pure(f)` or `injective(f)`. */
  | {
      readonly kind: "trusted";
      readonly inner: Value;
      readonly injective: boolean;
      readonly result: Type;
      readonly declaredAt: Span;
    }
  | { readonly kind: "resolver"; readonly target: HeapObject; readonly rejects: boolean }
  /** A closure that a handler has stored; see `storedFunctions.ts`. */
  | { readonly kind: "stored"; readonly cell: HeapObject }
  | { readonly kind: "send"; readonly message: string }
  /** The `emit` of a service, or a function or a method that stays with the application. */
  | { readonly kind: "application"; readonly method: string; readonly result: HandleSchema[string] | "event" };

/** `reported` is set if a handler is already opaque for this reason. */
export interface Escape extends OpaqueConstruct {
  readonly reported: boolean;
  /** The earlier escape that explains this one better. */
  readonly causedBy?: OpaqueConstruct | undefined;
  /** The code replaces no member of a class that it receives. */
  readonly keepsClasses?: true;
  /** The value is one of Node's own promises or schedulers, which would run code outside an activation. */
  readonly isNative?: true;
  /** The code is behind a sink, so nothing that it does with a string is part of the history. */
  readonly isSink?: true;
  /** The value is the role's class, or a text that contains its name. Both differ in a component. */
  readonly ofRole?: "class" | "name";
  /** The code is Riven's own, or only reads metadata, so it leaves the static data of a role alone too. */
  readonly keepsRoles?: true;
  /** The code may create an instance of any role that it can reach. */
  readonly createsRoles?: true;
  /**
   * The class and the prototype of a role that the code receives. That role is reported as a whole, so they stay
   * described.
   */
  readonly spares?: readonly HeapObject[];
  /**
   * The analysis has followed all uses while the modules loaded. The object's functions count as exported from then on.
   */
  readonly isAfterLoading?: true;
}

export interface AssumedKeys {
  readonly field: string;
  /**
   * The properties that some store fills with the key, without relying on an earlier entry, with the version of the
   * heap then.
   */
  readonly established: Map<string, number>;
  /** The properties on which the analysis has relied. */
  readonly used: Set<string>;
}

/** `all` holds vacuously, for a map that has received no value. */
export type KeyProperties = readonly string[] | "all";

export const EVERY_KEY = Symbol("every key");

export function single(...values: readonly Value[]): Additions {
  return { values, loop: undefined };
}

export function bitsOfKind(kind: ObjectKind): number {
  if (kind === "foreign") return ANY;
  if (kind === "array") return ARRAY;
  return kind === "function" ? FUNCTION : OBJECT;
}

/** Returns the bits of a type's primitives and objects. */
export function allBits({ bits, objects }: Type): number {
  return objects.reduce((all, { kind }) => all | bitsOfKind(kind), bits);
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

export function valuesOf(entry: LoggedWrite): readonly Value[] {
  switch (entry.kind) {
    case "put":
    case "append":
      return [entry.value];
    case "havoc":
      return entry.values;
    case "spread":
    case "remove":
    case "sort":
      return [];
  }
}

/** Lists the finished loops that have repeated an entry. */
export function loopsOf(entry: LoggedWrite): readonly Iteration[] {
  const loops = entry.conjuncts.flatMap(({ iteration }) => (iteration?.closed === true ? [iteration] : []));
  return entry.kind === "havoc" && entry.loop !== undefined ? [...loops, entry.loop] : loops;
}
