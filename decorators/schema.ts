/**
 * Plain-data descriptions of a protocol's types. The compiler derives them, and the runtime and the verifier read them,
 * so the definitions live below both. Every value here survives `JSON.stringify`.
 */
import type { BoundDeclaration } from "./ambient.ts";

/** Describes the values of one TypeScript type. */
export type Schema =
  /** `unknown` or `any`: every serializable value. */
  | { readonly kind: "unknown" }
  | { readonly kind: "string" | "number" | "bigint" | "boolean" | "null" | "undefined" | "date" }
  /** `member` names the enum member that has this value. */
  | { readonly kind: "literal"; readonly value: string | number | boolean; readonly member?: string }
  /** A bigint literal, in decimal digits. */
  | { readonly kind: "bigintLiteral"; readonly digits: string }
  /** A template literal type. `texts` has one more element than `spans`, and the two alternate. */
  | { readonly kind: "template"; readonly texts: readonly string[]; readonly spans: readonly Schema[] }
  /** `name` is that of the global constructor, such as `Uint8Array` or `Buffer`. */
  | { readonly kind: "typedArray"; readonly name: string; readonly length?: number }
  | { readonly kind: "array" | "set"; readonly element: Schema }
  | TupleSchema
  | { readonly kind: "map"; readonly key: Schema; readonly value: Schema }
  | ObjectSchema
  /** `never` is the union without members. */
  | { readonly kind: "union"; readonly members: readonly Schema[] }
  /** One of Riven's lattices. `content` describes the container that is stored for it. */
  | {
      readonly kind: "lattice";
      readonly name: string;
      readonly content: Schema;
      /** The members of the enum in a `MaxReg`, whose content admits any number or string. */
      readonly members?: readonly EnumMember[];
    }
  /** A recursive type, by its key in {@link ProtocolSchema.definitions}. */
  | { readonly kind: "reference"; readonly name: string }
  /** A type that is not plain data, such as a function or a class of a library. Nothing is known about its values. */
  | {
      readonly kind: "opaque";
      readonly type: string;
      /** Set if a package declares the type. A constructor receives an instance of it by reference. */
      readonly isOfPackage?: true;
      /** The logged content of a class with `#` members, or of a subclass of Map or Set. It reveals a changed type. */
      readonly stored?: Schema;
    };

/** The name of an enum's member, and the value under which it is stored. */
export interface EnumMember {
  readonly member: string;
  readonly value: string | number | boolean;
}

export interface TupleSchema {
  readonly kind: "tuple";
  /** The leading elements, of which the first `required` must be present. */
  readonly elements: readonly Schema[];
  readonly required: number;
  /** Any number of `element`, then the `trailing` elements. */
  readonly rest?: { readonly element: Schema; readonly trailing: readonly Schema[] };
}

export interface ObjectSchema {
  readonly kind: "object";
  /** The name of the object's class, if that is a class of the protocol with methods or accessors. */
  readonly class?: string;
  readonly properties: readonly NamedSchema[];
  /** The index signature, which covers the keys that `properties` does not list. */
  readonly index?: { readonly key: Schema; readonly value: Schema };
}

/** A property or a parameter. An optional one may be absent or `undefined`. */
export interface NamedSchema {
  readonly name: string;
  readonly schema: Schema;
  readonly optional?: true;
  /** The enum member whose value is the name of this property, as in a `Record<Color, number>`. */
  readonly member?: string;
  /** Present on a parameter of a service whose argument stays with the application. `schema` is then `number`. */
  readonly handle?: HandleSchema;
  /** Present on a plain service's record that holds handles: the properties that are or hold one. */
  readonly parts?: readonly NamedSchema[];
  /** Present on the rest parameter of a plain service's method, whose arguments are sent as one array. */
  readonly isRest?: true;
  /** Present on a parameter that a hosted service's constructor only wraps in `sink`. On threads it is this handle. */
  readonly sink?: HandleSchema;
  /** The declared values of that handle's promises, by method. Only the simulator uses them, to generate answers. */
  readonly replies?: { readonly [method: string]: Schema };
}

/** The methods of a handle, by what they return. A function is an object whose only method has the empty name. */
export type HandleSchema = { readonly [method: string]: "void" | "promise" };

/** The recursive types that `reference` schemas name. */
export type Definitions = { readonly [name: string]: Schema };

export interface HandlerSchema {
  /** Absent when the handler declares no payload parameter. */
  readonly payload?: Schema;
  /** The type with which an `@Ask` handler's reply fulfils. Every reply is validated against it. */
  readonly reply?: Schema;
  /** The deadline of an external role's ask, in milliseconds. A deployed process has no class from which to read it. */
  readonly deadline?: number;
  /** For a method of a service that takes separate arguments, their names. Other roles list them in the decorator. */
  readonly parameters?: readonly string[];
  /** The roles whose messages the handler accepts. */
  readonly senders: readonly string[];
  /** The internal roles whose payloads are validated, because the compiler could not prove their type. */
  readonly unproven?: readonly string[];
}

export interface RoleSchema {
  readonly external: boolean;
  /** The role is derived from a port. The properties of each payload are the method's parameters, in order. */
  readonly isPort?: true;
  /** The role stands for the application that calls a service, and has no class. */
  readonly isImplicit?: true;
  /** The service extends `EventEmitter`, and its events go to the application. */
  readonly emits?: true;
  /** The constructor's parameters, without its rest parameter. */
  readonly parameters: readonly NamedSchema[];
  readonly rest?: NamedSchema;
  /** The optional arguments that the compiler has assumed to be omitted. A rewritten system refuses them. */
  readonly omitted?: Omitted;
  /**
   * The greatest number of intervals that the constructor starts, if no handler touches one. They run like `@Every()`
   * methods.
   */
  readonly intervals?: number;
  /** The role uses promises or timers, possibly in a helper, and so cannot start without a loader. */
  readonly needsLoader?: true;
  /** The declarations in which the role's code uses promises or timers. A loader must have bound each of them. */
  readonly boundDeclarations?: readonly BoundDeclaration[];
  /** The classes that no argument may hold, because their constructors start timers, which a copy would lack. */
  readonly uncopyable?: readonly string[];
  /**
   * For a map, the properties in which the compiler has assumed that every given or restored entry holds its key. A
   * rewritten system checks them.
   */
  readonly keyProperties?: { readonly [field: string]: readonly string[] };
  /**
   * The volatile Maps whose entries the author has declared to be isolated. The compiler has not looked into them, and
   * they may be any objects.
   */
  readonly isolated?: readonly string[];
  /** Those of them whose entries get a listener that sends, or uses the role's state. No package's timer may call it. */
  readonly listened?: readonly string[];
  /** The `@Durable()` fields. */
  readonly durable: { readonly [field: string]: Schema };
  /**
   * Those of them that can share no object with other state: primitives, and `readonly` Maps and Sets of primitives.
   */
  readonly durablePrimitives?: readonly string[];
  /**
   * Present if the role has opaque code and durable fields: those whose types let the runtime freeze their data. The
   * role does not start unless that is all of them.
   */
  readonly durableFrozen?: readonly string[];
  /** Code can tell a stored object from its copy, so the log stores no frozen record by value. */
  readonly durableAliases?: true;
  /** The volatile state may hold objects of packages or of Node, so it never gets views. The role is not rewritten. */
  readonly foreign?: true;
  /** An omitted argument could keep a durable object, so the original system refuses those arguments too. */
  readonly needsDefaults?: true;
  /** The message handlers. */
  readonly handlers: { readonly [handler: string]: HandlerSchema };
  /** The parameters of each `@Stage()` method. */
  readonly stages?: { readonly [stage: string]: readonly NamedSchema[] };
}

/** The types at a protocol's boundaries: messages, durable fields and constructor parameters. */
export interface ProtocolSchema {
  readonly roles: { readonly [role: string]: RoleSchema };
  readonly definitions: Definitions;
  readonly payloads?: PayloadFacts | undefined;
  /** The only part that depends on the plan. The original runs without it. */
  readonly plan?: PlanRules | undefined;
  /** The names of the exported subclasses of `Error`. An error in a reply keeps such a class. */
  readonly errors?: readonly string[];
  /** The names of the classes without methods whose decorators, if any, only validate. A server may send no others. */
  readonly plainClasses?: readonly string[];
  /** The names of the classes with a decorator that may hide a property. Not even a client may send their instances. */
  readonly hidingClasses?: readonly string[];
  /**
   * The names of the only classes whose instances a client or a port may send. Present under `experimentalDecorators`,
   * where a class that the compiler has not read may hide a property without leaving a trace.
   */
  readonly inputClasses?: readonly string[];
  /**
   * Returns those of {@link plainClasses} and {@link inputClasses} that a generated module can import. A sender needs
   * their identity, because the application or a package may have a class of the same name. Only the tools, which
   * derive a schema, do without.
   */
  readonly importedClasses?: (() => readonly { readonly prototype: object }[]) | undefined;
  /** The original starts with this schema only if these are unchanged. */
  readonly sources?: BuiltSources | undefined;
}

/** Identifies a build, in code that `tsc` compiles without copying the manifest. Paths start at the project's root. */
export interface BuiltSources {
  /** The version of Riven. */
  readonly riven: string;
  /** One of the sources, by which the root is recognised. */
  readonly module: string;
  /** The folder of the manifest. */
  readonly folder: string;
  /** The manifest's digest and parts. */
  readonly digest: string;
  readonly parts?: readonly string[] | undefined;
  /** For a service: the digests of its modules after `tsc`, by their paths from its folder. */
  readonly compiled?: { readonly [path: string]: string };
  /** True if the compiler has checked the files, so that the program can be deployed without them. */
  readonly mayBeAbsent?: boolean;
}

/**
 * A way in which a payload differs from a copy that `structuredClone` makes.
 *
 * - `frozen`: no code changes it, so the runtime may freeze it, and can then track and log it faster.
 * - `closed`: a proof relies on clients sending no undeclared properties.
 */
export type PayloadFact = "frozen" | "closed";

/** By `Role.handler`. */
export type PayloadFacts = { readonly [handler: string]: readonly PayloadFact[] };

/** The names of properties, and steps to each value or each key of a collection. It covers all that lies below its end. */
export type ValuePath = readonly (string | { readonly each: "value" | "key" })[];

/** What the runtime enforces for the proofs of a plan. */
export interface PlanRules {
  /** The facts that hold in addition to those of the original. */
  readonly payloads?: PayloadFacts;
  /** By `Role.handler`, the columns that a proof compares. They hold neither NaN nor an invalid date. */
  readonly comparedColumns?: { readonly [handler: string]: readonly ValuePath[] };
  /**
   * By role, the durable values that a proof compares, and in which no handler can store NaN. An earlier version may
   * have. Each path begins with a field.
   */
  readonly comparedState?: { readonly [role: string]: readonly ValuePath[] };
}

/** The facts from the source that are needed to generate a workload for a protocol without a `run.ts`. */
export interface WorkloadSpec {
  /** The name of the generated system. */
  readonly name: string;
  readonly schema: ProtocolSchema;
  /** The default number of nodes of each role. An external role without an entry has one node per client. */
  readonly nodes: { readonly [role: string]: number };
  /** The literals in the protocol's source: the values that its code is most likely to treat specially. */
  readonly strings: readonly string[];
  readonly numbers: readonly number[];
  readonly patterns?: readonly StringPattern[];
  /** The handlers, as `Role.handler`, that create an entry under a key that no client can choose. */
  readonly creators?: readonly string[];
  /** The requests, as `Role.handler`, that create an entry which other requests may fail without. */
  readonly openers?: readonly string[];
  /** The handlers, as `Role.handler`, that list, trim or configure what others use by key. A load seldom calls them. */
  readonly rare?: readonly string[];
  /** The author's tests, as `riven verify -- COMMAND` has recorded them. */
  readonly recorded?: readonly RecordedWorkload[];
}

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/** One recorded test. Its values are encoded; see runtime/recording/recordedValues.ts. */
export interface RecordedWorkload {
  /** In the order of their construction. */
  readonly nodes: readonly { readonly role: string; readonly args: readonly Json[] }[];
  readonly messages: readonly RecordedMessage[];
}

export interface RecordedMessage {
  readonly role: string;
  /** The position of the receiver among the nodes of its role. */
  readonly node: number;
  readonly handler: string;
  readonly payload: Json;
  readonly sender?: string | undefined;
  /** The strings in the reply that may have been drawn. */
  readonly ids: readonly string[];
}

/** A test of a string in the protocol's source, as a regular expression. */
export interface StringPattern {
  readonly source: string;
  readonly flags: string;
  /** The identifiers near the test and their parts, in lower case. They suggest the property that is tested. */
  readonly words: readonly string[];
  /** False if it stands for a test such as `startsWith("x")`. */
  readonly isWritten: boolean;
}

/**
 * The arguments that the analysis leaves out. Each level includes the earlier ones. `wrappers` are the wrappers of a
 * store that lie inside another wrapper. `code` is whatever has an opaque type, such as a function. `instances` are
 * those of the protocol's classes.
 */
export type Omitted = "wrappers" | "code" | "instances";
