/**
 * Finds the `#` fields of an object, which reflection cannot see. The loader moves them into a hidden property; see
 * plugin/loader/binding/exposeState.ts.
 *
 *     class Account { #cents = 0; add(n: number) { this.#cents += n; } }
 *     @Role() class Bank { @Durable() private readonly accounts = new Map<string, Account>(); }
 *
 * If the loader has processed `Account`, the log can store `#cents`. Otherwise storing an account is refused, because
 * the log would miss the writes of `add`.
 */
import { ambient, ENTRIES, HIDDEN } from "../../decorators/ambient.ts";
import { classOf } from "../wire/codec/plainData.ts";
import { BOUND } from "../../decorators/binding.ts";

export function isHidden(object: object, name: string): boolean {
  return name.startsWith(HIDDEN) && classOf(object) !== undefined;
}

/** Lists the enumerable and the hidden properties of an object. */
export function stateKeys(object: object): readonly string[] {
  if (Array.isArray(object) || classOf(object) === undefined) return Object.keys(object);
  return Object.getOwnPropertyNames(object).filter(
    (name) => name.startsWith("#") || Object.prototype.propertyIsEnumerable.call(object, name),
  );
}

/**
 * Moves the `#` fields of a role out of their record, so that each is a field of its own, with a name such as `#count`.
 * If several of its classes have such fields, the names may collide, and the compiler treats the role as opaque.
 */
export function separatePrivateFields(role: object): void {
  const records = Object.getOwnPropertyNames(role).filter((name) => isHidden(role, name) && name !== ENTRIES);
  const [key] = records;
  if (key === undefined || records.length > 1) return;
  const record = Reflect.get(role, key) as object;
  for (const [slot, value] of Object.entries<unknown>({ ...record }))
    Object.defineProperty(role, fieldOfSlot(slot), { value, writable: true, configurable: true });
  Reflect.set(role, key, forwardPrivateFields(record, role));
}

/** Returns a record whose slots stand for the separate fields of an owner. */
export function forwardPrivateFields(record: object, owner: object): object {
  const fields = owner as Record<string, unknown>;
  const forwarding = { [BOUND]: true };
  for (const slot of Object.keys(record)) {
    const name = fieldOfSlot(slot);
    const set = (value: unknown): unknown => (fields[name] = value);
    Object.defineProperty(forwarding, slot, { enumerable: true, get: () => fields[name], set });
  }
  return forwarding;
}

function fieldOfSlot(slot: string): string {
  return `#${slot.slice(1)}`;
}

export function isPrivateField(name: string): boolean {
  return name.startsWith("#") && !name.startsWith(HIDDEN);
}

/** @throws Error when a rewrite relies on a `#` field that the runtime cannot see. */
export function requirePrivateFields(component: object, fields: readonly string[]): void {
  const hidden = fields.find((name) => isPrivateField(name) && !Object.hasOwn(component, name));
  if (hidden === undefined) return;
  throw new Error(
    `The rewrite needs the field ${hidden} of ${component.constructor.name}, which the runtime cannot see. ` +
      "Load its module through Riven's loader, or use the private modifier.",
  );
}

/** Matches comments and strings, whose text is not code. A template may contain code. */
const NOT_CODE = /(`(?:\\.|[^`\\])*`)|\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/g;
const PRIVATE_ACCESS = /\.#[\p{ID_Start}$_]|\b__(?:privateGet|classPrivateFieldGet)\b/u;
const usesPrivates = new WeakMap<object, boolean>();

/** Tests for `#` members that the loader has not lowered. Only the source text of a class reveals them. */
export function hasNativePrivates(object: object): boolean {
  const prototype = classOf(object);
  if (prototype === undefined) return false;
  const { constructor } = prototype;
  if (!usesPrivates.has(prototype))
    usesPrivates.set(prototype, PRIVATE_ACCESS.test(String(constructor).replaceAll(NOT_CODE, "$1")));
  const isNative = usesPrivates.get(prototype) === true && ambient.lowered?.has(constructor) !== true;
  return isNative || hasNativePrivates(prototype);
}

/** @throws TypeError when the log could miss a write to, or through, a `#` member of the object. */
export function refuseNativePrivates(object: object): void {
  if (!hasNativePrivates(object)) return;
  throw new TypeError(
    `The log cannot see the # members of ${object.constructor.name}. Declare the class at the top level of a module ` +
      "that Riven's loader loads, or use the private modifier.",
  );
}
