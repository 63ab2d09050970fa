/**
 * Examines the instances and closures in a role's state, once the heap is complete. It finds those that the runtime
 * could not observe, log or copy into a component, and which therefore make the role opaque.
 *
 * Accepted, because the runtime sees every property of a `Job`:
 *
 *     class Job { private tries = 0; retry() { this.tries++; } }
 *     private readonly queue = new Map<string, Job>();
 *     @On() add(m: { id: string }) { this.queue.set(m.id, new Job()); }
 *
 * Opaque, because it cannot see a `#` member:
 *
 *     class Job { #tries = 0; retry() { this.#tries++; } }
 *     private readonly queue = new Map<string, Job>();
 *     @On() add(m: { id: string }) { this.queue.set(m.id, new Job()); }
 */
import type { HandlerBody, OpaqueConstruct } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import { classNamesOf, isClassObserved, isDataInstance, prototypesOf, chainOf } from "../domain/classes.ts";
import {
  isOfApplication,
  isWritten,
  mayBeConstant,
  reachable,
  type HeapObject,
  type ObjectKind,
} from "../domain/heap.ts";
import { NOTHING } from "../domain/types.ts";
import { isUnnamedField, LIBRARY_FILE, PRIVATE_MEMBER } from "../ir/ir.ts";
import type { Instance } from "../memory/activation.ts";
import { capturedBy, heldWithoutPath, localPrototypes, usableFrom } from "../memory/helpers.ts";
import { unencodable } from "../memory/observe.ts";
import { latticeOf } from "./fields.ts";

/** A class whose instances a field may hold. */
export interface HeldClass {
  readonly field: string;
  readonly name: string;
  /** The initial value of the field holds an instance. */
  readonly isInitial: boolean;
  /** A record with the same properties could replace an instance. */
  readonly isData: boolean;
}

export function heldBy({ root }: Instance, field: string): readonly HeapObject[] {
  return [...reachable(root?.properties.get(field)?.objects ?? [], (object) => object !== root)].filter(
    (object) => object !== root,
  );
}

/** Names an object in a field that the log could not store. Unlike a message, the log keeps lattices and classes. */
export function unstorableIn(instance: Instance, field: string): string | undefined {
  const isKept = (object: HeapObject): boolean =>
    latticeOf(object) !== undefined || (typeof object.prototype === "object" && prototypesOf(object) !== undefined);
  return heldBy(instance, field)
    .filter((object) => !isKept(object))
    .map(unencodable)
    .find((what) => what !== undefined);
}

/** Finds the durable fields that may hold a handle, which would mean nothing after a restart. */
export function durableHandles(instance: Instance, durable: readonly string[], span: Span): readonly OpaqueConstruct[] {
  return durable
    .filter((field) => heldBy(instance, field).some(isOfApplication))
    .map((field) => ({
      why: { what: `a handle in the durable field \`${field}\``, fix: "keep it in a field without `@Durable()`" },
      span,
    }));
}

/** @param initial The objects that each field held when the constructor returned. */
export function heldClasses(
  instance: Instance,
  initial: ReadonlyMap<string, readonly HeapObject[]>,
): readonly HeldClass[] {
  return [...initial].flatMap(([field, first]) =>
    heldBy(instance, field)
      .filter(({ origin }) => origin !== "restored")
      .flatMap((object) =>
        classNamesOf(object).map((name) => ({
          field,
          name,
          isInitial: first.includes(object),
          isData: isDataInstance(object) && !isClassObserved(object),
        })),
      ),
  );
}

export function objectsByField(instance: Instance): ReadonlyMap<string, readonly HeapObject[]> {
  return new Map([...(instance.root?.properties.keys() ?? [])].map((field) => [field, heldBy(instance, field)]));
}

/** Finds the `#` members whose cells have no names that the runtime would know. */
export function privateMembers(instance: Instance, span: Span): readonly OpaqueConstruct[] {
  const hasPrivate = ({ kind, properties }: HeapObject): boolean =>
    kind === "record" && [...properties.keys()].some((name) => name.includes(PRIVATE_MEMBER));
  if ([...(instance.root?.properties.keys() ?? [])].some(isUnnamedField))
    return [{ why: { what: "a `#` field of a role with a base class", fix: "use the `private` modifier" }, span }];
  return [...objectsByField(instance)]
    .filter(([, objects]) => objects.some(hasPrivate))
    .map(([field]) => ({
      why: {
        what: `an instance with a \`#\` member in \`${field}\``,
        fix: "declare it `private`",
      },
      span,
    }));
}

/** Finds the methods of the role that differ from a component's copies of them: in their identity, or in a property. */
export function distinguishedMethods({ root }: Instance): readonly OpaqueConstruct[] {
  const methods = (root === undefined ? [] : chainOf(root))
    .slice(1)
    .flatMap(({ properties }) =>
      [...properties].flatMap(([name, { objects }]) => (name === "constructor" ? [] : objects)),
    );
  return methods.flatMap(({ callee, witnesses: { comparedAt }, properties, elements }) => {
    if (callee?.kind !== "closure") return [];
    if (comparedAt !== undefined)
      return [{ why: "a comparison by identity with a method of the role", span: comparedAt }];
    return properties.size > 0 || elements !== NOTHING
      ? [{ why: "a method of the role to which code adds a property", span: callee.closure.code().span }]
      : [];
  });
}

/**
 * Finds the properties of a role that hold state or a part of the runtime, and that no component could own for lack of
 * a field.
 */
export function undeclaredFields(
  { root }: Instance,
  fields: ReadonlyMap<string, unknown>,
  handlers: ReadonlyMap<string, Pick<HandlerBody, "effects">>,
  role: Span,
): readonly OpaqueConstruct[] {
  const writes = [...handlers.values()]
    .flatMap(({ effects }) => effects)
    .flatMap((effect) => (effect.kind === "write" ? [{ name: effect.cell.field, span: effect.span }] : []));
  const handles = [...(root?.properties ?? [])].flatMap(([name, { objects }]) =>
    objects.some(({ kind }) => kind === "handle") ? [{ name, span: role }] : [],
  );
  return [...writes, ...handles]
    .filter(({ name }) => !fields.has(name))
    .map(({ name, span }) => ({
      why: {
        what: `the property \`${name}\`, which is not a declared field`,
        fix: "declare it in the class under an identifier",
      },
      span,
    }));
}

/** The kinds of object of which a handler may receive a view instead of the object itself. */
const VIEWED_KINDS: ReadonlySet<ObjectKind> = new Set(["record", "array", "map", "set"]);

/**
 * Finds the comparisons by identity with an object that the state presents as a view, and that a module or a closure
 * holds too.
 */
export function comparedConstants(
  instance: Instance,
): readonly { readonly span: Span; readonly isUndeclared: boolean }[] {
  const held = [...objectsByField(instance).values()].flat();
  // The runtime anchors the instances that a closure has captured, so their parts have views on every path.
  const isPlain = ({ origin, prototype }: HeapObject): boolean =>
    origin === "constructor" && typeof prototype !== "object";
  const captured = reachable([...usableFrom(held, [])].flatMap(heldWithoutPath), isPlain);
  const isHeldTwice = (object: HeapObject): boolean => {
    const isCapturedByConstructor = isPlain(object) && captured.has(object);
    return mayBeConstant(object) || isCapturedByConstructor || instance.captured?.has(object) === true;
  };
  return [...new Set(held)]
    .filter((object) => VIEWED_KINDS.has(object.kind) && isHeldTwice(object))
    .flatMap(({ witnesses: { comparedAt: span }, flags }) =>
      span === undefined ? [] : [{ span, isUndeclared: flags.has("undeclared") }],
    );
}

/**
 * Finds the comparisons by identity with a Map or a Set that a handler has created and left to a continuation, or with
 * one of its entries. Such a collection gets a permanent view once no continuation is pending.
 */
export function comparedKeptCollections(instance: Instance): readonly Span[] {
  const held = [...new Set([...objectsByField(instance).values()].flat())];
  const isNewCollection = ({ kind, origin }: HeapObject): boolean =>
    origin === "handler" && (kind === "map" || kind === "set");
  const isOwned = (object: HeapObject): boolean => object.origin === "handler";
  const kept = reachable(
    held.filter((object) => isOwned(object) && object.witnesses.keptAt !== undefined),
    isOwned,
  );
  return held
    .filter(isNewCollection)
    .flatMap((collection) => [collection, ...collection.elements.objects, ...collection.keys.objects])
    .filter((object) => kept.has(object) && VIEWED_KINDS.has(object.kind))
    .flatMap(({ witnesses }) => witnesses.comparedAt ?? []);
}

/** A comparison by identity of constants with a received object. */
export interface ComparedCopy {
  readonly span: Span;
  /** The code that has created the constants. */
  readonly constants: readonly Span[];
  /** The role itself may supply the constant, as in `(m.options ?? DEFAULTS) === DEFAULTS`. */
  readonly mayMatch: boolean;
}

/**
 * Finds the comparisons of a constant with a received object.
 *
 * @param isOpaque Opaque code may supply the constant itself.
 */
export function comparedCopies({ comparisons }: Instance, isOpaque: boolean): readonly ComparedCopy[] {
  return [...(comparisons?.withCopy ?? [])].map(([span, constants]) => ({
    span,
    constants: [...constants].flatMap(({ createdAt }) => createdAt ?? []),
    mayMatch: isOpaque || comparisons?.matching.has(span) === true,
  }));
}

/** A test of the identity of objects that the analysis has executed. */
export interface IdentityTest {
  readonly span: Span;
  /** An operand may be a received object. */
  readonly hasCopy: boolean;
  /** An operand comes from unanalysed code, so only its type tells whether it may be a copy. */
  readonly hasUnknown: boolean;
  /** The operands are two received objects, and are never one. */
  readonly neverMatches: boolean;
}

export function identityTests({ comparisons }: Instance): readonly IdentityTest[] {
  return [...(comparisons?.copies ?? [])].map(([span, operands]) => ({
    span,
    hasCopy: operands.has("copy"),
    hasUnknown: operands.has("unknown"),
    neverMatches: operands.has("twoCopies") && comparisons?.matching.has(span) !== true,
  }));
}

export function fieldsWithForeignValues(instance: Instance): readonly string[] {
  return [...objectsByField(instance)].flatMap(([field, held]) =>
    held.some(({ kind, flags }) => kind === "foreign" || flags.has("pureResult")) ? field : [],
  );
}

/** Lists the fields with a constant that unanalysed code has received, and may compare with it. */
export function fieldsWithEscapedConstants(instance: Instance): readonly string[] {
  const isEscapedConstant = ({ origin, kind, escape }: HeapObject): boolean =>
    origin === "module" && VIEWED_KINDS.has(kind) && escape !== undefined;
  return [...objectsByField(instance)].filter(([, held]) => held.some(isEscapedConstant)).map(([field]) => field);
}

/**
 * Finds the closures that reach mutable state without passing `this` or an instance, where the membrane cannot follow.
 *
 * @param mustReach Selects the closures that also reach such an object that way.
 */
export function closuresWithState(
  instance: Instance,
  role: Span,
  mustReach: (object: HeapObject) => boolean = () => true,
): readonly Span[] {
  const held = reachable(instance.root === undefined ? [] : [instance.root]);
  // The runtime anchors instances only if it sees a function, and it sees no method.
  const methods = reachable(instance.root === undefined ? [] : localPrototypes(instance.root));
  const isAnchored = (object: HeapObject): boolean =>
    held.has(object) && typeof object.prototype === "object" && !object.flags.has("frozen");
  return [...(instance.initial ?? [])].flatMap((object) => {
    if (object.callee?.kind !== "closure" || !(held.has(object) || methods.has(object))) return [];
    const captured = capturedBy(object).flatMap(({ value }) => (value?.kind === "data" ? value.objects : []));
    const isHidden = (part: HeapObject): boolean => {
      if (part === instance.root || part.helper !== undefined) return false;
      return !(held.has(object) && isAnchored(part));
    };
    const hidden = [...reachable(captured, isHidden)].filter(isHidden);
    const isState = (part: HeapObject): boolean =>
      part.origin === "constructor" && part.escape === undefined && isWritten(part);
    const { span } = object.callee.closure.code();
    return hidden.some(isState) && hidden.some(mustReach) ? [span.file === LIBRARY_FILE ? role : span] : [];
  });
}

/** Finds the stored functions through which a write to a durable field could bypass the log. */
export function closuresWithDurableState(instance: Instance, durable: readonly string[], role: Span): readonly Span[] {
  const held = durable.flatMap((field) => heldBy(instance, field));
  // Unanalysed code may return any object that it has received or returned before.
  const returned = held.some(({ escape }) => escape !== undefined)
    ? [...(instance.captured?.keys() ?? [])].filter(({ flags }) => flags.has("changedByHandler"))
    : [];
  const changing = [...held.filter((object) => isWritten(object)), ...returned];
  const ofHandlers = changing.flatMap((object) => instance.captured?.get(object) ?? []);
  // After `const recent = []; this.keep = (row) => recent.push(row)`, a function of the constructor keeps entries too.
  const stored = new Set(held.filter((object) => object.origin !== "constructor" && !mayBeConstant(object)));
  const ofConstructor = stored.size === 0 ? [] : closuresWithState(instance, role, (object) => stored.has(object));
  return [...new Set([...ofHandlers, ...ofConstructor])];
}
