/**
 * Keeps record keys from reaching shared mutable objects. Every record inherits from `Object.prototype`, so a key such
 * as `__proto__` or `constructor` would let `(record[key] ??= {}).x = 1` change what all activations see. Handlers use
 * local records too, which no membrane observes, so the built-ins themselves are protected.
 *
 * Without `__proto__`, a chain of keys can reach only `Object`, `Function`, their prototypes, and the methods of those
 * four. The functions are frozen. The two prototypes are only sealed, because a frozen one would make assignments such
 * as `error.toString = …` fail throughout the process. Their members are compared around each activation instead.
 */

const OBJECT = Object.prototype as unknown as Members;
const FUNCTION = Function.prototype as unknown as Members;

type Members = { readonly [Name in keyof typeof Object.prototype | keyof CallableFunction | Legacy]: unknown };
type Legacy = "__defineGetter__" | "__defineSetter__" | "__lookupGetter__" | "__lookupSetter__";

interface Saved {
  readonly object: Members;
  readonly function: Members;
}

let saved: Saved | undefined;

/**
 * Protects the built-ins of this realm for good, or accepts the members that code outside handlers has since replaced.
 * Call it before protocol code runs.
 */
export function protectBuiltIns(): void {
  if (saved !== undefined && isIntact(saved)) return;
  Reflect.deleteProperty(OBJECT, "__proto__"); // as `node --disable-proto=delete` does
  // The set grows during the iteration.
  const reached = new Set<object>([OBJECT, FUNCTION]);
  for (const builtIn of reached) {
    if (builtIn === OBJECT || builtIn === FUNCTION) Object.seal(builtIn);
    else Object.freeze(builtIn);
    for (const value of Object.values(membersOf(builtIn))) if (Object(value) === value) reached.add(value as object);
  }
  saved = { object: membersOf(OBJECT), function: membersOf(FUNCTION) };
}

/** Undoes any replacement of a member since {@link protectBuiltIns}, and returns whether there was one. */
export function restoreBuiltIns(): boolean {
  if (saved === undefined || isIntact(saved)) return false;
  for (const [name, value] of Object.entries(saved.object)) Reflect.set(OBJECT, name, value);
  for (const [name, value] of Object.entries(saved.function)) Reflect.set(FUNCTION, name, value);
  return true;
}

function membersOf(builtIn: object): Members {
  const members = Object.entries(Object.getOwnPropertyDescriptors(builtIn));
  return Object.fromEntries(
    members.filter(([, member]) => "value" in member).map(([name, { value }]) => [name, value]),
  ) as Members;
}

/** Names every writable member, because a loop over them would cost a tenth of a short activation. */
function isIntact({ object, function: callable }: Saved): boolean {
  return (
    OBJECT.constructor === object.constructor &&
    OBJECT.hasOwnProperty === object.hasOwnProperty &&
    OBJECT.isPrototypeOf === object.isPrototypeOf &&
    OBJECT.propertyIsEnumerable === object.propertyIsEnumerable &&
    OBJECT.toLocaleString === object.toLocaleString &&
    OBJECT.toString === object.toString &&
    OBJECT.valueOf === object.valueOf &&
    OBJECT.__defineGetter__ === object.__defineGetter__ &&
    OBJECT.__defineSetter__ === object.__defineSetter__ &&
    OBJECT.__lookupGetter__ === object.__lookupGetter__ &&
    OBJECT.__lookupSetter__ === object.__lookupSetter__ &&
    FUNCTION.constructor === callable.constructor &&
    FUNCTION.apply === callable.apply &&
    FUNCTION.bind === callable.bind &&
    FUNCTION.call === callable.call &&
    FUNCTION.toString === callable.toString
  );
}
