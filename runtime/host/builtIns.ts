/**
 * Keeps record keys from reaching shared mutable objects. Every record inherits from `Object.prototype`, so a key such
 * as `__proto__` or `constructor` would let `(record[key] ??= {}).x = 1` change what all activations see. Handlers use
 * local records too, which no membrane observes, so the built-ins themselves are protected.
 *
 * From a record, a chain of keys can reach only `Object`, `Function`, their prototypes, and the methods of those four.
 * They are compared around each activation, and a change is undone. In the application's thread, that is all.
 *
 * In a thread of Riven's own, `__proto__` is also an ordinary key while a handler runs. A process of its own locks the
 * built-ins, which leaves little to compare. The methods are frozen. The four are only sealed, because libraries assign
 * `Object.hasOwn` or `error.toString`, and freezing would make both fail.
 */
import { ambient } from "../../decorators/ambient.ts";
import { compileComparison } from "../state/constants/comparison.ts";
import { threadOwner } from "../state/owner.ts";

export const CHANGED_BUILT_IN = "The handler changed a built-in object, perhaps through a key such as `constructor`.";

const ROOTS: readonly object[] = [Object, Object.prototype, Function, Function.prototype];

/** Where `__proto__` leads from the other values of a message, while it is no ordinary key. */
const OF_VALUES: readonly object[] = [Array, String, Number, Boolean, Map, Set, Date].map(({ prototype }) => prototype);

/** Each built-in that keys can reach. */
const saved = new Map<object, { readonly properties: PropertyDescriptorMap; readonly prototype: object | null }>();
let isIntact: (() => boolean) | undefined;
let hidesProto = false;

/** Saves the built-ins, with whatever code outside handlers has changed in them. Call it before protocol code runs. */
export function protectBuiltIns(): void {
  if (!hidesProto && threadOwner() !== "application") hideProtoFromHandlers();
  else if (isIntact?.() === true) return;
  const mayLock = threadOwner() === "process";
  saved.clear();
  // The set grows during the iteration.
  const reached = new Set(hidesProto ? ROOTS : [...ROOTS, ...OF_VALUES]);
  for (const builtIn of reached) {
    if (mayLock && ROOTS.includes(builtIn)) Object.seal(builtIn);
    else if (mayLock) Object.freeze(builtIn);
    const properties = Object.getOwnPropertyDescriptors(builtIn);
    saved.set(builtIn, { properties, prototype: Reflect.getPrototypeOf(builtIn) });
    if (OF_VALUES.includes(builtIn)) continue;
    for (const { value } of Object.values(properties)) if (Object(value) === value) reached.add(value as object);
  }
  const isSame = compileComparison([...reached].filter((builtIn) => !Object.isFrozen(builtIn)));
  const hasProto = "__proto__" in Object.prototype;
  isIntact = () => isSame() && "__proto__" in Object.prototype === hasProto;
}

/** Undoes any change since {@link protectBuiltIns}, and returns whether there was one. */
export function restoreBuiltIns(): boolean {
  if (isIntact === undefined || isIntact()) return false;
  // The additions go first, because every descriptor would inherit an added `get` or `value`.
  for (const [builtIn, { properties }] of saved)
    for (const name of keys(builtIn)) if (!hasOwn(properties, name)) Reflect.deleteProperty(builtIn, name);
  for (const [builtIn, { properties, prototype }] of saved) {
    for (const [name, property] of entries(properties)) Reflect.defineProperty(builtIn, name, property);
    Reflect.setPrototypeOf(builtIn, prototype);
  }
  return true;
}

/** The handler may have replaced these too. */
const { entries, hasOwn, keys } = Object;

/** Makes `__proto__` an ordinary key while a host runs code. At all other times it works as it did. */
function hideProtoFromHandlers(): void {
  hidesProto = true;
  const native = Object.getOwnPropertyDescriptor(Object.prototype, "__proto__");
  if (native === undefined || refusesProto(native)) return;
  Reflect.defineProperty(Object.prototype, "__proto__", {
    get(this: object): unknown {
      return ambient.scope === globalThis ? native.get?.call(this) : undefined;
    },
    set(this: object, value: unknown) {
      // A logger may call chalk 2, which runs `builder.__proto__ = styles`. No message contains a function.
      const linksFunctions = typeof this === "function" && typeof value === "function" && !saved.has(this);
      if (ambient.scope === globalThis || linksFunctions) return native.set?.call(this, value);
      Object.defineProperty(this, "__proto__", { value, writable: true, enumerable: true, configurable: true });
    },
  });
}

/** Under `--disable-proto=throw`, the key leads nowhere, and must throw in a handler as it does elsewhere. */
function refusesProto(native: PropertyDescriptor): boolean {
  try {
    native.get?.call({});
    return false;
  } catch {
    return true;
  }
}
