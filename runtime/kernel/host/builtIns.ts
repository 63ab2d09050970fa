/**
 * Keeps record keys from reaching shared mutable objects. Every record inherits from `Object.prototype`, so a key such
 * as `__proto__` or `constructor` would let `(record[key] ??= {}).x = 1` change what all activations see. Handlers use
 * local records too, which no membrane observes, so the built-ins themselves are protected.
 *
 * Without `__proto__`, a chain of keys can reach only `Object`, `Function`, their prototypes, and the methods of those
 * four. The methods are frozen. The four are only sealed, because libraries assign `Object.hasOwn` or `error.toString`,
 * and freezing would make both fail. Their members are compared around each activation instead.
 */
import { compile } from "../wire/codec/learnedShapes.ts";

const SEALED: readonly object[] = [Object, Object.prototype, Function, Function.prototype];

interface Member {
  readonly owner: object;
  readonly name: string;
  readonly value: unknown;
}

/** The members that an assignment can replace. */
let members: readonly Member[] = [];
let isIntact: (() => boolean) | undefined;

/**
 * Protects the built-ins of this realm for good, or accepts the members that code outside handlers has since replaced.
 * Call it before protocol code runs.
 */
export function protectBuiltIns(): void {
  if (isIntact?.() === true) return;
  Reflect.deleteProperty(Object.prototype, "__proto__"); // as `node --disable-proto=delete` does
  // The set grows during the iteration.
  const reached = new Set(SEALED);
  for (const builtIn of reached) {
    if (SEALED.includes(builtIn)) Object.seal(builtIn);
    else Object.freeze(builtIn);
    for (const { value } of membersOf(builtIn)) if (Object(value) === value) reached.add(value as object);
  }
  members = SEALED.flatMap(membersOf);
  isIntact =
    compileComparison() ?? (() => members.every(({ owner, name, value }) => Reflect.get(owner, name) === value));
}

/** Undoes any replacement of a member since {@link protectBuiltIns}, and returns whether there was one. */
export function restoreBuiltIns(): boolean {
  if (isIntact === undefined || isIntact()) return false;
  for (const { owner, name, value } of members) Reflect.set(owner, name, value);
  return true;
}

/** Lists the data properties that hold objects or can be assigned. */
function membersOf(owner: object): readonly Member[] {
  return Object.entries(Object.getOwnPropertyDescriptors(owner)).flatMap(([name, member]) => {
    const value: unknown = member.value;
    return member.writable === true || Object(value) === value ? [{ owner, name, value }] : [];
  });
}

/** Unrolls the comparison, which V8 then reduces to almost nothing. A loop would slow short activations noticeably. */
function compileComparison(): (() => boolean) | undefined {
  const parameters = Object.fromEntries<unknown>([
    ...SEALED.map((owner, index) => [`owner${String(index)}`, owner] as const),
    ...members.map(({ value }, index) => [`value${String(index)}`, value] as const),
  ]);
  const tests = members.map(
    ({ owner, name }, index) =>
      `owner${String(SEALED.indexOf(owner))}[${JSON.stringify(name)}] === value${String(index)}`,
  );
  return compile(parameters, `() => ${tests.join(" && ")}`) as (() => boolean) | undefined;
}
