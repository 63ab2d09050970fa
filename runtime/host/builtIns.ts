/**
 * Keeps record keys from reaching shared mutable objects. Every record inherits from `Object.prototype`, so a key such
 * as `__proto__` or `constructor` would let `(record[key] ??= {}).x = 1` change what all activations see. Handlers use
 * local records too, which no membrane observes, so the built-ins themselves are protected.
 *
 * In a handler, `__proto__` is an ordinary key. A chain of keys can then reach only `Object`, `Function`, their
 * prototypes, and the methods of those four. They are compared around each activation, and a change is undone.
 *
 * In a process of its own, Riven locks them, which leaves little to compare. The methods are frozen. The four are only
 * sealed, because libraries assign `Object.hasOwn` or `error.toString`, and freezing would make both fail.
 */
import { ambient } from "../../decorators/ambient.ts";
import { compile } from "../wire/codec/compile.ts";

const ROOTS: readonly object[] = [Object, Object.prototype, Function, Function.prototype];

interface Member {
  readonly owner: object;
  readonly name: string;
  readonly value: unknown;
}

/** The properties of each built-in that keys can reach. */
const saved = new Map<object, PropertyDescriptorMap>();
let isIntact: (() => boolean) | undefined;
let mayLock = true;

/** Declares that the process belongs to an application, which may extend or stub the built-ins at any time. */
export function leaveBuiltInsUnlocked(): void {
  mayLock = false;
}

/** Saves the built-ins, with whatever code outside handlers has changed in them. Call it before protocol code runs. */
export function protectBuiltIns(): void {
  if (isIntact?.() === true) return;
  if (isIntact === undefined) hideProtoFromHandlers();
  saved.clear();
  // The set grows during the iteration.
  const reached = new Set(ROOTS);
  for (const builtIn of reached) {
    if (mayLock && ROOTS.includes(builtIn)) Object.seal(builtIn);
    else if (mayLock) Object.freeze(builtIn);
    saved.set(builtIn, Object.getOwnPropertyDescriptors(builtIn));
    for (const { value } of membersOf(builtIn)) if (Object(value) === value) reached.add(value as object);
  }
  isIntact = createComparison(ROOTS.flatMap(membersOf), [...reached].filter(Object.isExtensible));
}

/** Undoes any change since {@link protectBuiltIns}, and returns whether there was one. */
export function restoreBuiltIns(): boolean {
  if (isIntact === undefined || isIntact()) return false;
  // The additions go first, because every descriptor would inherit an added `get` or `value`.
  for (const [builtIn, properties] of saved)
    for (const name of keys(builtIn)) if (!hasOwn(properties, name)) Reflect.deleteProperty(builtIn, name);
  for (const [builtIn, properties] of saved)
    for (const [name, property] of entries(properties)) Reflect.defineProperty(builtIn, name, property);
  return true;
}

/** The handler may have replaced these too. */
const { entries, hasOwn, keys } = Object;

/** Makes `__proto__` an ordinary key while a host runs code. At all other times it works as it did. */
function hideProtoFromHandlers(): void {
  const native = Object.getOwnPropertyDescriptor(Object.prototype, "__proto__");
  if (native === undefined) return;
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

/** Lists the data properties that hold objects or can be assigned. */
function membersOf(owner: object): readonly Member[] {
  return Object.entries(Object.getOwnPropertyDescriptors(owner)).flatMap(([name, member]) => {
    const value: unknown = member.value;
    return member.writable === true || Object(value) === value ? [{ owner, name, value }] : [];
  });
}

/** Counts what `for...in` finds, which includes every property that an assignment has added. */
function countKeys(objects: readonly object[]): number {
  let count = 0;
  for (const object of objects) for (const _ in object) count++;
  return count;
}

/** Unrolls the comparison, which V8 then reduces to almost nothing. A loop would slow short activations noticeably. */
function createComparison(members: readonly Member[], extensible: readonly object[]): () => boolean {
  const parameters = Object.fromEntries<unknown>([
    ...ROOTS.map((owner, index) => [`owner${String(index)}`, owner] as const),
    ...members.map(({ value }, index) => [`value${String(index)}`, value] as const),
  ]);
  const tests = members.map(
    ({ owner, name }, index) =>
      `owner${String(ROOTS.indexOf(owner))}[${JSON.stringify(name)}] === value${String(index)}`,
  );
  const hasMembers = compile("builtIns", parameters, `() => ${tests.join(" && ")}`) as () => boolean;
  if (extensible.length === 0) return hasMembers;
  const count = countKeys(extensible);
  const hasProto = "__proto__" in Object.prototype;
  return () => hasMembers() && countKeys(extensible) === count && "__proto__" in Object.prototype === hasProto;
}
