/**
 * Decides which constants and classes the analysis relies on. The compiler does not prove that they stay as their
 * modules have left them: runtime/state/constants freezes them. So the two must agree on which parts of a constant
 * are frozen.
 *
 * `LIMITS` is listed, because a handler reads it. `BANNER` is not, and the application may change it:
 *
 *     export const LIMITS = { max: 3 };
 *     export const BANNER = { text: "hello" };
 *     @On() put(m: { id: string }) { this.totals.set(m.id, LIMITS.max); }
 */
import { ANY_KEY } from "../../../decorators/constants.ts";
import { contains, type Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import { chainOf } from "../domain/classes.ts";
import {
  defaultPrototype,
  holdsCode,
  isContainerKind,
  isOfModule,
  reachable,
  type HeapObject,
} from "../domain/heap.ts";
import type { Binding } from "../domain/values.ts";
import { PRIVATE_MEMBER, type IrFunction, type Slot } from "../ir/ir.ts";
import { mayAssignPrivate } from "../ir/uses.ts";
import type { ProgramContext } from "../memory/activation.ts";
import type { Loading } from "./loading.ts";

/** The top-level declarations of the modules. */
export interface TopLevel {
  readonly exports: readonly Slot[];
  /** The variables that the runtime can find. */
  readonly freezable: readonly Slot[];
  /** The enumerations that a compiler may inline, so that no code outside their module can change them. */
  readonly inlined: readonly Slot[];
  /** The classes of all roles, including the external ones. */
  readonly roles: readonly Slot[];
  /** Tests for the constructor, an instance member or an invariant of a role. */
  readonly isOnlyCalledByRuntime: (code: IrFunction) => boolean;
}

export interface FrozenConstant {
  /** See {@link Slot.global}. */
  readonly variable: string;
  /**
   * The paths of the parts about which the analysis assumes nothing, such as the pool in
   * `{ limit: 3, pool: new Pool() }`.
   */
  readonly except: readonly (readonly string[])[];
  /** Unanalysed code may use the static fields of this class. */
  readonly onlyMethods: boolean;
}

/** Lists the declarations that hold the objects which the roles of a world have used. */
export function constantsUsed(world: ProgramContext, loading: Loading, topLevel: TopLevel): readonly FrozenConstant[] {
  const roles = new Set(topLevel.roles.flatMap((slot) => objectsIn(world.globals.get(slot))).flatMap(chainOf));
  const read = [...world.readVariables];
  const variables = new Set([...read, ...importedWhileLoading(world, loading, read)]);
  const used = withParts([...variables].flatMap(objectsIn));
  const declarations = topLevel.freezable.flatMap((slot) => {
    const roots = objectsIn(world.globals.get(slot));
    const isWorthFreezing = roots.every(isDescribed) && roots.some((root) => hasContent(root, roles));
    return isWorthFreezing ? [{ slot, roots, parts: roots.flatMap(frozenWith) }] : [];
  });
  const direct = declarations.filter(({ roots }) => roots.some((root) => used.has(root)));
  // After `const lookUp = finder(TABLES.plans)`, a role uses a part of a constant that it never names.
  const covered = new Set(direct.flatMap(({ parts }) => parts));
  const indirect = declarations.filter(({ parts }) => parts.some((part) => used.has(part) && !covered.has(part)));
  const settings = topLevel.freezable.flatMap((slot) => {
    const binding = world.globals.get(slot);
    const isSetting = binding?.hasSetting === true && objectsIn(binding).length === 0;
    return isSetting && world.readVariables.has(binding) ? [{ slot, roots: objectsIn(binding) }] : [];
  });
  return [...direct, ...indirect, ...settings].map(({ slot, roots }) => ({
    variable: slot.global ?? slot.name,
    // The runtime finds the handlers in the prototype of a role, and components have prototypes of their own.
    except: roots.flatMap((root) => [
      ...(roles.has(root) ? [["prototype"]] : []),
      ...unknownPaths(root, [], roots.length === 1),
    ]),
    onlyMethods: roots.some(({ exposure }) => exposure !== undefined),
  }));
}

/** Lists the objects that the runtime would freeze if a role used them. */
export function freezableObjects(
  { globals }: ProgramContext,
  { freezable, inlined }: TopLevel,
): ReadonlySet<HeapObject> {
  const values = [...freezable, ...inlined].map((slot) => objectsIn(globals.get(slot)));
  const parts = values.filter((roots) => roots.every(isDescribed)).flatMap((roots) => roots.flatMap(frozenWith));
  return new Set(parts.filter((part) => !hasPrivateState(part)));
}

export function objectsIn(binding: Binding | undefined): readonly HeapObject[] {
  return binding?.value?.kind === "data" ? binding.value.objects : [];
}

/** Adds all that some objects hold or inherit from. */
export function withParts(objects: readonly HeapObject[]): ReadonlySet<HeapObject> {
  const found = new Set(objects);
  for (const object of found) {
    for (const [, parts] of edgesOf(object)) for (const part of parts) found.add(part);
    for (const base of chainOf(object)) found.add(base);
  }
  return found;
}

/**
 * Tests for a `#` field that may be assigned after construction. No freeze stops that, but only the object's own
 * classes can do it.
 */
export function hasPrivateState(object: HeapObject): boolean {
  if (![...object.properties.keys()].some((name) => name.includes(PRIVATE_MEMBER))) return false;
  return [...withParts([object])].some(({ callee }) => {
    if (callee?.kind !== "closure") return false;
    const code = callee.closure.code();
    const isOwnConstructor = object.kind !== "function" && (code.kind === "base" || code.kind === "derived");
    return !isOwnConstructor && mayAssignPrivate(code);
  });
}

/** Tests for an array, a record, a map or a set that has no class of its own. */
function isPlainContainer({ kind, prototype }: HeapObject): boolean {
  return isContainerKind(kind) && (prototype === undefined || prototype === defaultPrototype(kind));
}

function isFreezableData(object: HeapObject): boolean {
  const isOfOwnClass = object.kind === "record" && object.prototype !== undefined;
  return isPlainContainer(object) || isOfOwnClass || object.prototype === "Date";
}

function isDescribed(object: HeapObject): boolean {
  return isOfModule(object) && object.escape === undefined;
}

/** A plain function, and a role without static fields, has nothing that could change by accident. */
function hasContent(object: HeapObject, roles: ReadonlySet<HeapObject>): boolean {
  if (object.kind !== "function") return isFreezableData(object);
  const members = [...object.properties.values()];
  return roles.has(object) ? object.exposure === undefined && !members.every(holdsCode) : members.length > 0;
}

function edgesOf({ properties, elements, keys }: HeapObject): readonly (readonly [string, readonly HeapObject[]])[] {
  const named = [...properties].map(([name, { objects }]) => [name, objects] as const);
  return [...named, [ANY_KEY, [...elements.objects, ...keys.objects]]];
}

/** Lists the edges that the runtime can follow. */
function visibleEdges(object: HeapObject): ReturnType<typeof edgesOf> {
  const isVisible = (name: string): boolean =>
    object.exposure === undefined ? !name.includes(PRIVATE_MEMBER) : name === "prototype";
  return edgesOf(object).filter(([name]) => isVisible(name));
}

/** Lists a constant and the data inside it. A class inside it is frozen by its own declaration. */
function frozenWith(root: HeapObject): readonly HeapObject[] {
  const found = new Set(root.kind === "function" || isFreezableData(root) ? [root] : []);
  for (const object of found) {
    const known = visibleEdges(object).filter(([, parts]) => !parts.some(isUnknown));
    for (const part of known.flatMap(([, parts]) => parts)) if (isFreezableData(part)) found.add(part);
  }
  return [...found];
}

/** Tests for an object that unanalysed code may change, or that belongs to the library, as `console` does. */
function isUnknown(object: HeapObject): boolean {
  return !isDescribed(object);
}

/** @param hasOnePath No other object has the path of this one, so exempting its unused settings exempts no used one. */
function unknownPaths(
  object: HeapObject,
  ancestors: readonly HeapObject[],
  hasOnePath: boolean,
): readonly (readonly string[])[] {
  const mayDiffer = (part: HeapObject): boolean => isUnknown(part) || part.settings !== undefined;
  if (ancestors.includes(object) || ![...reachable([object])].some(mayDiffer)) return [];
  return visibleEdges(object).flatMap(([name, parts]) => {
    if (parts.some(isUnknown) || (hasOnePath && object.settings?.get(name) === "unused")) return [[name]];
    const isOnly = hasOnePath && name !== ANY_KEY && parts.length === 1;
    const inner = parts.filter(isFreezableData).flatMap((part) => unknownPaths(part, [...ancestors, object], isOnly));
    return inner.map((path) => [name, ...path]);
  });
}

/**
 * Lists the variables of other modules from which some variables were computed. With
 * `const IS_SHARED = settings.isShared`, the application could change `settings` between the loading of the two
 * modules.
 */
function importedWhileLoading(
  world: ProgramContext,
  { uses, changes }: Loading,
  read: readonly Binding[],
): readonly Binding[] {
  const statements = world.program.modules.flatMap(({ region }) => region.body.map(({ span }) => span));
  const statementAt = memoise((span: Span) => statements.findLast((whole) => contains(whole, span)) ?? span);
  const dependencies = [
    ...[...uses].flatMap(([user, creators]) => [...creators].map((source) => ({ user, source }))),
    ...changes.map(({ by, of = by }) => ({ user: of, source: by })),
  ].map(({ user, source }) => ({ user: statementAt(user), source: statementAt(source) }));
  const creators = [...read, ...withParts(read.flatMap(objectsIn))].flatMap(({ createdAt }) => createdAt ?? []);
  const relevant = new Set(creators.map((span) => statementAt(span)));
  const imported = new Set<Span>();
  for (const statement of relevant) {
    for (const { source } of dependencies.filter(({ user }) => user === statement)) {
      relevant.add(source);
      if (source.file !== statement.file) imported.add(source);
    }
  }
  return [...world.globals.values()].filter(({ createdAt }) => createdAt && imported.has(statementAt(createdAt)));
}
