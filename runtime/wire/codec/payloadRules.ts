/**
 * Decides what one kind of sender may put into a payload: how many bytes, and the instances of which classes.
 *
 * An instance arrives as a record, in which a serialiser would not find the decorators of its class:
 *
 *     class Point { x = 0; }                             // is sent, because its record loses nothing
 *     class User { name = ""; @Exclude() password = ""; } // is refused, even behind an interface
 *
 * A legacy decorator leaves no trace on its class, so the schema lists the classes that the compiler has read.
 */
import { ambient } from "../../../decorators/ambient.ts";
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { classNameOf, classOf } from "./plainData.ts";

export interface PayloadRules {
  readonly maxBytes: number;
  /** Tests whether an instance with this prototype, which has no methods, may become a record. */
  readonly admits: (prototype: object) => boolean;
  /** True for durable state, which refuses getters, and keeps the bits of a NaN. */
  readonly isStored: boolean;
  /** True if the receiver is a thread of this process, which gets long values as attachments. */
  readonly attaches: boolean;
}

export function limitedTo(maxBytes: number, admits: PayloadRules["admits"] = () => true): PayloadRules {
  return { maxBytes, admits, isStored: false, attaches: false };
}

/** The rules for the runtime's own data, and for values that have been received. */
export const UNRESTRICTED = limitedTo(Infinity);

export const STORED: PayloadRules = { ...UNRESTRICTED, isStored: true };

/** The tests that senders apply to the class of an instance. */
export interface ClassTests {
  /** Holds if the compiler has read the class and its bases, and has found no decorator that a serialiser could use. */
  readonly isPlain: (prototype: object) => boolean;
  /** Holds if the class or one of its bases is known to have a decorator that may hide a property. */
  readonly hides: (prototype: object) => boolean;
  /** Holds if the class hides nothing, and cannot have a legacy decorator that the compiler has not seen. */
  readonly isInput: (prototype: object) => boolean;
}

export function classTestsOf(schema: ProtocolSchema | undefined): ClassTests {
  const plain = new Set(schema?.plainClasses);
  const hiding = new Set(schema?.hidingClasses);
  const isListedAsPlain = (prototype: object): boolean => plain.has(classNameOf(prototype));
  const isHiding = (prototype: object): boolean =>
    hiding.has(classNameOf(prototype)) || hasStandardDecorators(prototype);
  const hides = cached((prototype) => chainOf(prototype).some(isHiding));
  const importedAs = (name: string): readonly object[] | undefined =>
    schema?.importedClasses?.().flatMap(({ prototype }) => (classNameOf(prototype) === name ? [prototype] : []));
  const isDeclared = (own: object): boolean => {
    const imported = importedAs(classNameOf(own)) ?? [];
    return imported.length > 0 ? imported.includes(own) : isOfProject(own);
  };
  const isKnownPlain = (prototype: object): boolean => isListedAsPlain(prototype) && isDeclared(prototype);
  const isRead = cached((prototype) => schema === undefined || chainOf(prototype).every(isKnownPlain));
  const isListedAsInput = (prototype: object): boolean =>
    schema?.inputClasses?.includes(classNameOf(prototype)) === true;
  const isImported = (own: object): boolean => importedAs(classNameOf(own))?.includes(own) ?? true;
  // The identity of a class decides that of its bases, which need not be exported.
  const isKnownInput = (chain: readonly object[]): boolean =>
    schema?.inputClasses === undefined || (chain.every(isListedAsInput) && chain.slice(0, 1).every(isImported));
  const isInput = cached((prototype) => !hides(prototype) && isKnownInput(chainOf(prototype)));
  return { isPlain: (prototype) => isRead(prototype) && !hides(prototype), hides, isInput };
}

/** Tells a class that no module can import from its namesake in a package, which the loader leaves alone. */
function isOfProject({ constructor }: object): boolean {
  return ambient.boundClasses?.has(constructor) === true;
}

/** Covers the classes that only the application knows. decorators/metadata.ts defines the symbol. */
function hasStandardDecorators({ constructor }: object): boolean {
  return Object.hasOwn(constructor, Reflect.get(Symbol, "metadata") as symbol);
}

/** Lists a prototype and those of its base classes. One that `Object.create` has put in between belongs to no class. */
function chainOf(prototype: object | undefined): readonly object[] {
  if (prototype === undefined) return [];
  const bases = chainOf(classOf(prototype));
  return Object.hasOwn(prototype, "constructor") ? [prototype, ...bases] : bases;
}

function cached(test: (prototype: object) => boolean): (prototype: object) => boolean {
  const known = new WeakMap<object, boolean>();
  return (prototype) => {
    if (!known.has(prototype)) known.set(prototype, test(prototype));
    return known.get(prototype) === true;
  };
}
