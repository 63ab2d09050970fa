/**
 * The facts that the proof passes on to the runtime. A plain service runs as written, with one ordinary instance
 * for each thread; see docs/internals/plain-services.md.
 *
 * `Value` stands for something that a module exports. The compiler has its name, and `rewritten/service.ts` imports it.
 */
import type { KeySegment, KeyTerm } from "./keyTerm.ts";
import type { Definitions, NamedSchema, ProtocolSchema } from "./schema.ts";

export interface PlainService<Value = unknown> {
  readonly role: Value;
  /** The class has `ahead`, so it is one instance on one thread, and its routes do not matter. */
  readonly isWhole?: true;
  /**
   * The fields that are divided by key: Maps, Sets and records that begin empty. A private name has its `#`, and a field of
   * a helper object has a path, such as `users.#byId`.
   */
  readonly keyed: readonly string[];
  /** The fields in which only a part of each key selects the thread. */
  readonly segments?: { readonly [field: string]: KeySegment };
  /** A key comes from `randomUUID` or `randomBytes`, so each thread may draw only the values whose keys it owns. */
  readonly drawsKeys?: true;
  /** Those keys, unless the only one is the whole result of `randomUUID`. */
  readonly drawnKeys?: readonly OwnedKey[];
  /** A call reads the clock, which the application must therefore not replace. */
  readonly readsClock?: true;
  /** The same holds for `Math.random`. */
  readonly readsRandom?: true;
  /** The exports that the code of keys names. */
  readonly keyImports?: { readonly [id: string]: Value };
  /** Those of the constructor. */
  readonly parameters: readonly PlainParameter[];
  /** The positions of the arguments of which no object outlives the constructor. The others must not change. */
  readonly unusedArguments?: readonly number[];
  /** The constructor reads the clock or draws, so the first thread passes its values to the others. */
  readonly sharesInputs?: true;
  readonly methods: { readonly [name: string]: PlainMethod };
  readonly state?: CopiedState;
  readonly definitions: Definitions;
  /** The names of its ports. */
  readonly ports: readonly string[];
  /** The top-level data that the methods can reach. Each thread freezes its copy, and all compare theirs. */
  readonly constants: readonly TopLevel<Value>[];
  /** The top-level loggers and metrics. The threads pass their calls to the application's copies. */
  readonly sinks: readonly PlainSink<Value>[];
  /**
   * The exported classes whose instances keep their prototypes in a copy: values, and errors. That of a package is a
   * pair of its namespace and its name, which only the declarations may have. `{ constant }` is an export whose objects keep
   * their identity on the way to the application.
   */
  readonly classes: readonly Value[];
  /** A type in its signatures gives an array further properties. */
  readonly namesArrays?: true;
  /** The code asks for the class of a received object, so no instance may arrive as a record. */
  readonly readsClasses?: true;
  /** Says which other instances may arrive as records. Absent if the project has no classes that matter. */
  readonly records?: Pick<ProtocolSchema, "plainClasses" | "hidingClasses" | "inputClasses"> & {
    /** See {@link ProtocolSchema.importedClasses}. */
    readonly imported: readonly Value[];
  };
}

/** The part of that description which a service on threads also has if it does not run plain. */
export interface HostedLinks<Value = unknown> extends Pick<
  PlainService<Value>,
  "classes" | "state" | "readsClock" | "readsRandom"
> {
  /** The name of a sink within a record has dots. Only a thread knows `copies`, which are the components' variables. */
  readonly sinks: readonly (PlainSink<Value> & { readonly copies?: readonly TopLevel<Value>[] })[];
}

export interface PlainParameter extends NamedSchema {
  /** Its type mentions an immutable class, for which `schema` describes the fields, or a built-in one such as `URL`. */
  readonly holdsInstances?: true;
}

export interface PlainMethod {
  /** Their names are distinct, but need not be the author's. None is a rest parameter. */
  readonly parameters: readonly PlainParameter[];
  readonly route: PlainRoute;
}

/** The parts of the application's copies that may stay in the service's state. A write to them would be lost. */
export interface CopiedState {
  /** By method. */
  readonly results?: PartsByName;
  /** The arguments of `emit`, by event. */
  readonly events?: PartsByName;
  /** For a parameter of a method or of the `constructor`, the arguments of each method of its handle. */
  readonly handles?: readonly { readonly member: string; readonly index: number; readonly calls: PartsByName }[];
}

/** `true` is a whole value. A list has the parts within some properties or elements. */
export type StateParts = true | PartsByName;

/** `null` stands for every name. */
export type PartsByName = readonly (readonly [name: string | null, parts: StateParts])[];

export type PlainRoute =
  /** The method uses one key, which the arguments determine. */
  | (OwnedKey & {
      readonly kind: "key";
      /** If the argument is undefined, the method draws its key, and the threads take the call in turn. */
      readonly isOptional?: true;
    })
  /** It uses no key, or only one that it draws. The threads take such calls in turn. */
  | { readonly kind: "any" }
  /** It is synchronous and changes nothing. One thread runs it on a copy of these fields, in their order of insertion. */
  | {
      readonly kind: "gather";
      readonly fields: { readonly [field: string]: Gathered };
      /** The fields of which it reads only these keys. A key with an element stands for one key for each element. */
      readonly only?: { readonly [field: string]: readonly KeyTerm[] };
      /** Present if the entries may hold objects without a copy. The method uses only these members of them. */
      readonly members?: readonly ReadMember[];
    }
  /**
   * It is synchronous, changes nothing, and returns an array to which each entry of the field contributes by itself. Each
   * thread runs it once for each of its entries, and the results are joined in the order of insertion.
   */
  | { readonly kind: "concatenate"; readonly field: string }
  | SweepRoute;

/** The method is synchronous, and treats each entry by itself. Each thread runs it on its own entries. */
export interface SweepRoute {
  readonly kind: "each";
  /** How the threads' results combine, if there are any: they are added, joined in the order of the rounds, or all equal. */
  readonly result?: "sum" | "list" | "same" | "counts";
  /** With `counts`, the results are records that differ only in these properties, which are added. */
  readonly counted?: readonly string[];
  /** The application can see the order of its rounds, in events, in the calls of handles, or in its result. */
  readonly isOrdered?: true;
  /** It loops over the list at this path in the arguments. Each thread takes the elements whose keys it owns. */
  readonly split?: OwnedKey & { readonly list: readonly string[] };
  /** It changes nothing, so it may throw anywhere. */
  readonly isReading?: true;
}

/** A property or a getter, or a method with its arguments. */
export interface ReadMember {
  readonly name: string;
  readonly operands?: readonly KeyTerm[];
}

/** How much of a field a method reads. */
export type Gathered = "size" | "keys" | "entries";

/** A key, with the part of it that selects the thread if that is not all. */
export interface OwnedKey {
  readonly key: KeyTerm;
  readonly segment?: KeySegment;
}

/** A variable at the top level of a module. Exactly one of `value` and `beside` is present. */
export interface TopLevel<Value> {
  readonly name: string;
  /** Relative to the project's root, for messages. */
  readonly file: string;
  /** The variable, if its module exports it. */
  readonly value?: Value;
  /** Otherwise a function, a class or an object that the module declares and exports. */
  readonly beside?: Value;
  /** The paths of the caches in it, which each thread fills by itself. */
  readonly except?: readonly (readonly string[])[];
}

export interface PlainSink<Value> extends TopLevel<Value> {
  /**
   * Present if the author has not wrapped the object in `sink`. It is then exported, and the service only calls these
   * methods on it, with data, and drops their results.
   */
  readonly methods?: readonly string[];
  /**
   * Present with `beside`. The variable is initialised by a call of `sink`, which is this one among those at the top level
   * of its module, counted from 0. `module` is relative to the folder of the service's module, and has no extension.
   */
  readonly site?: { readonly module: string; readonly index: number };
}
