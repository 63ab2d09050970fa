/**
 * Enforces that constants and classes stay as the compiler has analysed them. A change in one process would not reach
 * the other partitions, and could falsify a proof. This handler is keyed by user only while the flag is off:
 *
 *     export const FLAGS = { isShared: false };
 *     @Ask() count(m: { user: string }) { return this.counts.get(FLAGS.isShared ? "all" : m.user); }
 *
 * If the application sets `FLAGS.isShared = true` before the system starts, the start fails. Afterwards the assignment
 * itself throws, because the object is frozen.
 */
import { types } from "node:util";
import { MUTATORS, type Content, type LoadedModules } from "../../../decorators/constants.ts";
import { VIEWED } from "../../wire/codec/plainData.ts";
import { describeFrozenMembersAsData, FROZEN_MEMBER } from "./describeFrozenMembers.ts";
import { partsOf } from "./digests.ts";
import { findConstant, hasIdentity, mayChange, requireSeparateModules, type ModuleConstant } from "./moduleConstant.ts";

/** One object of a constant. */
interface Part {
  readonly object: object;
  readonly path: readonly string[];
  /** The content that it had when its module had loaded. */
  readonly loaded: Content;
}

const HELP = "Pass a setting to the role's constructor, and keep data that changes in a field of the role.";

/**
 * Freezes constants for the life of the process.
 *
 * @throws Error when one has changed since its module loaded, or was loaded without Riven's loader.
 */
export function freezeConstants(constants: readonly ModuleConstant[]): void {
  requireSeparateModules(constants);
  for (const constant of constants) {
    const { value, modules } = findConstant(constant);
    const parts = unfrozenParts(constant, value, modules);
    for (const part of parts) requireUnchanged(constant, part, modules);
    for (const part of parts) freeze(constant, part, modules);
  }
}

/**
 * Freezes an exported constant in a thread that runs no handler and has no loader. Its comparison with the workers'
 * copies shows whether it has changed before.
 */
export function freezeExported(constant: ModuleConstant, root: unknown): void {
  const paths = new Map<unknown, readonly string[]>([[root, []]]);
  for (const [object, path] of paths) {
    if (!hasIdentity(object) || frozen.has(object)) continue;
    const staysMutable = mayChange(constant, path) || !isFreezable(object, path);
    if (staysMutable) continue;
    for (const [name, part] of partsOf(object)) if (!paths.has(part)) paths.set(part, [...path, name]);
    freeze(constant, { object, path }, { refusals: new WeakMap() });
  }
}

/** A class inside a constant has an entry of its own, and a frozen expression could not set its `lastIndex`. */
function isFreezable(object: object, path: readonly string[]): boolean {
  if (typeof object === "function") return path.length === 0;
  return !ArrayBuffer.isView(object) && !types.isRegExp(object) && !types.isKeyObject(object);
}

/** The simulator constructs thousands of hosts, which then find nothing left to do. */
const frozen = new WeakSet<object>();

export function isFrozenConstant(object: object): boolean {
  return frozen.has(object);
}

/** Lists a constant and the data inside it. A class inside it has an entry of its own. */
function unfrozenParts(constant: ModuleConstant, root: unknown, modules: LoadedModules): readonly Part[] {
  const parts = new Map<object, Part>();
  const add = (value: unknown, path: readonly string[]): void => {
    const loaded = hasIdentity(value) ? modules.loaded.get(value) : undefined;
    if (loaded === undefined || mayChange(constant, path)) return;
    // The original system may have run in this process, and have moved an instance's content; see anchoredInstance.ts.
    const object = (Reflect.get(value as object, VIEWED) ?? value) as object;
    if (!frozen.has(object) && !parts.has(object)) parts.set(object, { object, path, loaded });
  };
  add(root, []);
  for (const { path, loaded } of parts.values()) {
    for (const [index, value] of loaded.values.entries())
      if (typeof value === "object") add(value, [...path, loaded.names[index] ?? String(index)]);
  }
  return [...parts.values()];
}

function requireUnchanged(constant: ModuleConstant, { object, path, loaded }: Part, modules: LoadedModules): void {
  const isClass = typeof object === "function";
  const now = modules.contentOf(object);
  const late = isClass && constant.onlyMethods === true ? findReplacedMethod(loaded, now) : findChange(loaded, now);
  if (late !== undefined) {
    const changed = describe(constant, [...path, ...late]);
    throw new Error(`${changed} has changed since its module was loaded, but the rewrite relies on its value. ${HELP}`);
  }
  // The compiler does not see what a callback of a package does to a class while the module loads.
  const defined = constant.isAsWritten === true ? modules.defined.get(object) : undefined;
  const early = defined && (isClass ? findReplacedMethod(defined, now) : findChange(defined, now));
  if (early !== undefined) {
    const changed = describe(constant, [...path, ...early]);
    throw new Error(
      `${changed} has changed since its class was defined. Declare the member in the class or in a base class.`,
    );
  }
}

/** Returns the name of a property that differs, no name for any other difference, or undefined. */
export function findChange(before: Content, now: Content): readonly string[] | undefined {
  const longer = now.values.length > before.values.length ? now : before;
  const isSameAt = (index: number): boolean =>
    before.names[index] === now.names[index] && Object.is(before.values[index], now.values[index]);
  const index = longer.values.findIndex((_, position) => !isSameAt(position));
  if (index >= 0) return longer.names.slice(index, index + 1);
  return before.prototype === now.prototype && before.values.length === now.values.length ? undefined : [];
}

/** Like {@link findChange}, but ignores the static fields of a class. */
export function findReplacedMethod(before: Content, now: Content): readonly string[] | undefined {
  const replaced = before.names.find((name, index) => {
    const member = before.values[index];
    const isSetter = before.names.indexOf(name) < index;
    const current = now.values[isSetter ? now.names.lastIndexOf(name) : now.names.indexOf(name)];
    return typeof member === "function" && member !== current;
  });
  if (replaced !== undefined) return [replaced];
  return before.prototype === now.prototype ? undefined : [];
}

function freeze(
  constant: ModuleConstant,
  { object, path }: Omit<Part, "loaded">,
  { refusals }: Pick<LoadedModules, "refusals">,
): void {
  const refuse = (): never => {
    throw new TypeError(`${describe(constant, path)} is frozen, because a rewritten system relies on it. ${HELP}`);
  };
  frozen.add(object);
  const isClass = typeof object === "function";
  const keepsFields = isClass && constant.onlyMethods === true;
  if (isClass || isPrototype(object)) fixMembers(object, keepsFields, refuse);
  else freezeData(object, refuse);
  if (keepsFields) return;
  Object.preventExtensions(object);
  refusals.set(object, refuse);
}

function isPrototype(object: object): boolean {
  const owner: unknown = Object.getOwnPropertyDescriptor(object, "constructor")?.value;
  return typeof owner === "function" && owner.prototype === object;
}

/** `Object.freeze` alone stops neither `set` of a map nor `setTime` of a date. */
function freezeData(object: object, refuse: () => never): void {
  const mutators = MUTATORS.get(classWithSlots(object) ?? "") ?? [];
  for (const name of mutators) Reflect.defineProperty(object, name, { value: refuse });
  Object.freeze(object);
}

function classWithSlots(object: object): string | undefined {
  if (types.isMap(object)) return "Map";
  if (types.isSet(object)) return "Set";
  return types.isDate(object) ? "Date" : undefined;
}

/** For each class and prototype whose members are fixed, a function that throws the error for a write to one. */
const refusalsOfMembers = new WeakMap<object, () => never>();

/** Makes an assignment to a member of a class or a prototype call `refuse`. */
export function fixMembers(owner: object, keepsFields: boolean, refuse: () => never): void {
  describeFrozenMembersAsData();
  refusalsOfMembers.set(owner, refuse);
  for (const name of Reflect.ownKeys(owner)) {
    const property: TypedPropertyDescriptor<unknown> = Object.getOwnPropertyDescriptor(owner, name) ?? {};
    const isField = "value" in property && typeof property.value !== "function";
    if (isField && (keepsFields || typeof name === "symbol")) continue;
    // Printers and deep comparisons find the class of an object only through a data property.
    const needsAccessor = property.writable === true && name !== "constructor";
    const accessor = needsAccessor ? overridable(name, property.value) : {};
    Reflect.defineProperty(owner, name, { ...accessor, configurable: false });
  }
}

/**
 * A read-only method would make `this.close = this.close.bind(this)` throw, so an heir may still hide the member, unless
 * it is frozen itself.
 */
function overridable(name: PropertyKey, member: unknown): PropertyDescriptor {
  return {
    get: Object.assign(() => member, { [FROZEN_MEMBER]: true }),
    set(this: object, value: unknown) {
      refusalsOfMembers.get(this)?.();
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
  };
}

function describe({ name, file }: ModuleConstant, path: readonly string[]): string {
  return `${[name, ...path].join(".")} of ${file}`;
}
