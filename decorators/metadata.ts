/**
 * Stores what decorators record, by class and member name. A mark never sits on a function, because another decorator
 * may replace that function. Standard decorators use `context.metadata`; legacy decorators use `reflect-metadata`,
 * whose `no-conflict` entry adds no methods to the global `Reflect`.
 */
import { defineMetadata, getOwnMetadata } from "reflect-metadata/no-conflict";
import type { AnyClass, RoleClass } from "./binding.ts";
import type { RoleDescription, Trigger, Dependency } from "./markerTypes.ts";

// Engines do not define `Symbol.metadata` yet. Code compiled by `tsc` reads it when a decorated class is evaluated,
// which happens after this module loads. esbuild and swc fall back to the registered symbol.
const known: unknown = Reflect.get(Symbol, "metadata");
const metadataSymbol: symbol = typeof known === "symbol" ? known : Symbol.for("Symbol.metadata");
if (known === undefined) Object.defineProperty(Symbol, "metadata", { value: metadataSymbol, configurable: true });

/** The symbol is registered so that two copies of this package in one process share it. */
const MARKS = Symbol.for("riven.marks");

export type Environment = { [name: string]: string | undefined };

/** The marks of one class declaration. Members appear in the order of decoration. */
export interface Marks {
  /** `prototype` identifies the class that `@Role` received, which a decorator above it may replace by a subclass. */
  role:
    | {
        readonly description: RoleDescription;
        readonly prototype: unknown;
        readonly file: string | undefined;
        readonly loadedIn: { readonly env: Environment; readonly cwd: string } | undefined;
      }
    | undefined;
  readonly triggers: Map<string, Trigger>;
  readonly fifo: Set<string>;
  readonly dependencies: Map<string, readonly Dependency[]>;
  /** The durable fields, each with the classes that it lists. */
  readonly durable: Map<string, () => readonly AnyClass[]>;
  readonly invariants: Set<string>;
}

/** The second argument of a member decorator: a context (standard) or the member's name (legacy). */
export type MemberContext = ClassMemberDecoratorContext | string | symbol;

/** One class of an inheritance chain. */
export interface Ancestor {
  readonly owner: object;
  readonly prototype: object;
  readonly marks: Marks;
}

/**
 * Returns the mutable marks of the class that is being decorated.
 *
 * @param target The first argument of a legacy decorator: a class or its prototype.
 * @throws TypeError when the class was compiled by a tool that does not support decorator metadata.
 */
export function marksToExtend(
  decorator: string,
  target: object | undefined,
  context: DecoratorContext | MemberContext | undefined,
): Marks {
  if (typeof context !== "object") {
    // The prototype identifies the class even after a class decorator has replaced the constructor.
    const prototype = (typeof target === "function" ? target.prototype : target) as object;
    const marks = legacyMarks(prototype) ?? noMarks();
    defineMetadata(MARKS, marks, prototype);
    return marks;
  }
  const metadata: unknown = context.metadata;
  if (typeof metadata !== "object" || metadata === null) {
    throw new TypeError(
      `${decorator} needs decorator metadata, but this class was compiled without it. ` +
        "Use tsx, esbuild, swc, or tsc 5.2 or later; or experimentalDecorators.",
    );
  }
  const marks = standardMarks(metadata) ?? noMarks();
  Object.defineProperty(metadata, MARKS, { value: marks, configurable: true });
  return marks;
}

/**
 * Returns the name of the member that is being decorated.
 *
 * @throws TypeError when the name is a symbol.
 */
export function memberName(decorator: string, context: MemberContext): string {
  const name = typeof context === "object" ? context.name : context;
  if (typeof name !== "string") throw new TypeError(`${decorator} cannot be used on a member named by a symbol.`);
  return name;
}

/** Lists a class and the classes that it extends, nearest first, each with its own marks. */
export function ancestorsOf(target: RoleClass): readonly Ancestor[] {
  const ancestors: Ancestor[] = [];
  for (
    let prototype = (target.prototype as object | undefined) ?? null; // an arrow function or a bound one has none
    prototype !== null && prototype !== Object.prototype;
    prototype = Object.getPrototypeOf(prototype) as object | null
  ) {
    const owner = ancestors.length === 0 ? target : prototype.constructor;
    const marks = standardMarks(ownValue(owner, metadataSymbol)) ?? legacyMarks(prototype) ?? noMarks();
    ancestors.push({ owner, prototype, marks });
  }
  return ancestors;
}

/**
 * Finds the marks of the class that declares a member, for marks that an override does not inherit.
 *
 * A subclass of the role's class is not part of the role's source: a class decorator or a test made it. Its unmarked
 * overrides are wrappers, so they hide no mark.
 */
export function declaringMarks(
  target: RoleClass,
  isMarked: (marks: Marks) => boolean,
  declares: (ancestor: Ancestor) => boolean,
): Marks | undefined {
  const ancestors = ancestorsOf(target);
  const marked = ancestors.find(({ marks }) => marks.role !== undefined)?.marks.role;
  const role = ancestors.findIndex(({ prototype }) => prototype === marked?.prototype);
  return ancestors.find((ancestor, i) => isMarked(ancestor.marks) || (i >= role && declares(ancestor)))?.marks;
}

function legacyMarks(prototype: object): Marks | undefined {
  return getOwnMetadata(MARKS, prototype) as Marks | undefined;
}

/** Reads own marks only: the metadata of a class inherits from that of its base class. */
function standardMarks(metadata: unknown): Marks | undefined {
  return typeof metadata === "object" && metadata !== null
    ? (ownValue(metadata, MARKS) as Marks | undefined)
    : undefined;
}

function ownValue(object: object, key: symbol): unknown {
  return Object.getOwnPropertyDescriptor(object, key)?.value;
}

function noMarks(): Marks {
  return {
    role: undefined,
    triggers: new Map(),
    fifo: new Set(),
    dependencies: new Map(),
    durable: new Map(),
    invariants: new Set(),
  };
}

/** Finds an own or inherited property without running its getter. */
export function descriptorOf(object: object | null, name: PropertyKey): { readonly value?: unknown } | undefined {
  if (object === null) return undefined;
  return Object.getOwnPropertyDescriptor(object, name) ?? descriptorOf(Reflect.getPrototypeOf(object), name);
}
