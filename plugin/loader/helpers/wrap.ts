/** Gives the values of Node that a bound module keeps or imports a proxy, if they need one. */
import { ambient } from "../../../decorators/ambient.ts";

type Callable = (...args: unknown[]) => unknown;

/** A module, or an object in one whose members need proxies. */
const HAS_MEMBERS = /^[^.]+$|^(globalThis\.crypto|util\.types|perf_hooks\.performance|assert[^.]*(\.ok|\.strict)+)$/;
/** A function that would misread the views of the state. */
const READS_INTERNALS = /^util.types\.|deep|\.(inspect|format\w*|serialize)$/i;
/** An input or a timer. */
const IS_HOSTED =
  /^(globalThis|perf_hooks\.performance)\.|\.(random(UUID|Bytes|Int)|(set|clear)(Timeout|Interval|Immediate))$/;

const proxies = new Map<string, WeakMap<object, object>>();
const originals = new WeakMap<object, object>();
/** The functions that a test has installed in a module, and expects to find again outside a host. */
const stubs = new WeakSet<object>();

/** Returns the same proxy each time. `name` is that of the module and its members, such as `crypto.randomUUID`. */
export function wrap(value: unknown, name: string): unknown {
  if (Object(value) !== value || originals.has(value as object)) return value;
  const original = value as object;
  let known = proxies.get(name);
  if (known === undefined) proxies.set(name, (known = new WeakMap()));
  let proxy = known.get(original);
  if (proxy === undefined) {
    known.set(original, (proxy = create(original, name)));
    if (proxy !== original) originals.set(proxy, original);
  }
  return proxy;
}

function create(value: object, name: string): object {
  if (HAS_MEMBERS.test(name)) return withWrappedMembers(value, name);
  if (typeof value !== "function" || name.endsWith(".constructor")) return value;
  if (READS_INTERNALS.test(name)) return withPlainArguments(value as Callable);
  return IS_HOSTED.test(name) ? askingHost(value as Callable, name) : value;
}

function withWrappedMembers(module: object, name: string): object {
  // A proxy cannot replace the constant `default` that esbuild gives to a CommonJS module.
  const isConstant = Object.getOwnPropertyDescriptor(module, "default")?.writable === false;
  return new Proxy(isConstant ? { ...module } : module, {
    // The default message of `assert.ok` quotes the source file, and so would differ after a rewrite.
    apply: (ok, _, [actual, message]) =>
      (ok as Callable)(actual, message ?? "The expression evaluated to a falsy value."),
    defineProperty(target, key, property) {
      const value: unknown = property.value;
      if (typeof value === "function" && proxies.get(`${name}.${String(key)}`)?.has(value) !== true) stubs.add(value);
      return Reflect.defineProperty(target, key, property);
    },
    get(_, key) {
      const member: unknown = Reflect.get(module, key);
      if (typeof key !== "string" || (ambient.scope === globalThis && stubs.has(member as object))) return member;
      return wrap(member, key === "default" ? name : `${name}.${key}`);
    },
  });
}

function withPlainArguments(original: Callable): object {
  const plain = (argument: unknown): unknown => (ambient.plainView ? ambient.plainView(argument) : argument);
  return new Proxy(original, { apply: (_, self: object, args) => callOriginal(original, self, args.map(plain)) });
}

function askingHost(original: Callable, name: string): object {
  const steps = name.startsWith("globalThis.") ? name.split(".").slice(1) : ["rivenModules", ...name.split(".")];
  const findHosted = (): unknown => {
    if (steps[0] === "structuredClone") return ambient.clone;
    if (ambient.scope === globalThis) return undefined;
    return steps.reduce<unknown>(
      (scope, step) => (scope as Record<string, unknown> | undefined)?.[step],
      ambient.scope,
    );
  };
  // A test may put the proxy back where the host finds it.
  let isBusy = false;
  return new Proxy(original, {
    apply(_, self: object, args: unknown[]) {
      const hosted = findHosted() as Callable | undefined;
      if (isBusy || hosted === undefined) return callOriginal(original, self, args);
      isBusy = true;
      try {
        return hosted(...args);
      } finally {
        isBusy = false;
      }
    },
  });
}

function callOriginal(original: Callable, self: object, args: readonly unknown[]): unknown {
  return Reflect.apply(original, originals.get(self) ?? self, args);
}
