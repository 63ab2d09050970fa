/**
 * Connects modules to the host that runs them. Riven's loaders make a module read `Promise`, the timers, the clock and
 * the random sources from {@link ambient}, at each use. Outside an activation it supplies Node's own.
 */
import type { CallerSite } from "./callerFile.ts";
import type { Content, LoadedModules } from "./constants.ts";

/** A function that `pure` or `injective` has returned. */
export type PureFunction = (...operands: never) => unknown;

/** One call of `pure` or `injective`. */
export interface DeclaredPure {
  readonly declared: PureFunction;
  /** The function that the author has written. */
  readonly body: PureFunction;
  readonly site: CallerSite;
}

/** Returns the result of a pure call, which `compute` makes. */
export type CallPure = (declared: PureFunction, operands: readonly unknown[], compute: () => unknown) => unknown;

/** A `@Stage()` method as it is written. */
export type StageBody = (this: object, ...values: unknown[]) => void;

/** Runs one call of the stage `name`. */
export type StageRunner = (name: string, body: StageBody, receiver: object, values: readonly unknown[]) => void;

/** Identifies a declaration in terms that survive compilation, which moves files and may join them. */
export interface BoundDeclaration {
  /** The name of its file, without the extension. */
  readonly module: string;
  /** Absent unless the top level of the module names it. */
  readonly name?: string;
  /** Absent for the role's own package. */
  readonly package?: string;
}

/** What a loader records of a module, in the terms of {@link BoundDeclaration}. */
export interface BoundModuleRecord {
  readonly module: string;
  /** The names that its top level declares. */
  readonly names: readonly string[];
  readonly package?: string | undefined;
  /** True for JavaScript, which may be a bundle of several sources. */
  readonly isCompiled: boolean;
}

export interface Ambient {
  /** The global object or, during an activation, the host's replacements for some of its members. */
  scope: object;
  /** Present during the activations of a host that computes ahead, or whose calls are being timed. */
  callPure?: CallPure | undefined;
  /** Answers the pure calls that no host answers. Present once a function has been given to the workers. */
  callPureInPlace?: CallPure;
  /** Present on a worker thread. It surrounds each pure call that is computed there. */
  auditPure?: CallPure;
  /** The pure functions that have been declared outside hosted code. */
  pureFunctions?: DeclaredPure[];
  /** Present while a node is being constructed. */
  binding?: object | undefined;
  /** True while no call may reach the object behind a sink. */
  mutesSinks?: boolean | undefined;
  /** The sinks that have been created, each with the module that has called `sink`. */
  sinks?: { readonly module: string | undefined; readonly sink: WeakRef<object> }[];
  /** The result of `sink` for each object. */
  sinkByTarget?: WeakMap<object, object>;
  /** For each object that a host has constructed, the function that runs its stages. */
  stageRunners?: WeakMap<object, StageRunner>;
  /** Present while a profile is taken. Returns a function to call when the stage has ended. */
  onStage?: ((name: string, payload: object) => (() => void) | undefined) | undefined;
  /** True once a loader has bound a module. */
  isLoaded?: true;
  /** The modules that a loader has bound. */
  boundModules?: BoundModuleRecord[];
  /** The classes of all bound modules. */
  boundClasses?: WeakSet<object>;
  /** Absent until a loader has bound a module. */
  modules?: LoadedModules;
  /** The members of the roles' classes and prototypes; see roleMembers.ts. */
  roleMembers?: WeakMap<object, Content>;
  /** The classes whose `#` members a loader has lowered, with the name of the property that holds their fields. */
  lowered?: WeakMap<object, string>;
  /** Prepares an argument of a function that would misread the runtime's views. Absent until the runtime is loaded. */
  plainView?: (value: unknown) => unknown;
  /** Replaces `structuredClone`. Absent until the runtime is loaded. */
  clone?: typeof structuredClone;
}

/** The loaders generate code that finds the object under this symbol, and that imports nothing. */
const AMBIENT = Symbol.for("riven.ambient");

export const ambient: Ambient = ((globalThis as { [AMBIENT]?: Ambient })[AMBIENT] ??= { scope: globalThis });

/** Returns the globals as a bound module sees them. */
export function boundGlobals(): Pick<typeof globalThis, "Promise"> {
  return ambient.scope as typeof globalThis;
}

/** Marks promises and timer handles. State may hold them, but only the host sees their content. */
export const OPAQUE = Symbol.for("riven.opaque");

/** The static member through which a loader lets the runtime reach the `#` fields of a class that it does not lower. */
export const PRIVATE_FIELDS = Symbol.for("riven.privateFields");

export type PrivateFields = {
  readonly [name: string]: readonly [read: (owner: object) => unknown, write: (owner: object, value: unknown) => void];
};

/** Begins the name of each property in which a loader exposes what the engine would hide from the membrane. */
export const HIDDEN = "#private ";

/** The hidden property that holds the entries of an instance of a subclass of Map or Set. */
export const ENTRIES = `${HIDDEN}(entries)`;

/** Marks the prototypes of such subclasses. */
export const WRAPS_ENTRIES = Symbol.for("riven.wrapsEntries");

/**
 * The globals that run code later. The loaders bind them only where code names them, so the compiler refuses their
 * aliases.
 */
export const SCHEDULERS: readonly string[] = [
  ...["Promise", "queueMicrotask"],
  ...["setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"],
];

/** The inputs of a service's constructor that all threads share, besides `new Date()`. `crypto:` is the module. */
export const SHARED_INPUTS: readonly string[] = [
  ...["Date.now", "Math.random", "performance.now", "crypto.randomUUID"],
  ...["crypto:.randomBytes", "crypto:.randomInt", "crypto:.randomUUID"],
];
