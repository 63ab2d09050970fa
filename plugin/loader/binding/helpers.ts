/**
 * The code that follows each bound module. `$riven()` returns the object of decorators/ambient.ts, with the helpers
 * below. It is hoisted, because a cyclic import can call a module's functions before the module runs. It takes every
 * global from `globalThis`, because the module may declare a `Proxy` or a `Symbol` of its own.
 */
import { SET_NAME } from "./keepNames.ts";
import { NATIVE_DRIVER } from "./lowerAsync.ts";
import { LOADED_MODULES } from "./recordConstants.ts";
import { EXPOSED_STATE } from "./exposeState.ts";

/** Runs a lowered `async` function; see lowerAsync.ts. */
const ASYNC = `
const asyncPrototype = Object.getPrototypeOf(async () => {});
ambient.mark = (f) => Object.setPrototypeOf(f, asyncPrototype);
ambient.markMethods = (keys, ...owners) => {
  for (const owner of owners) for (const key of keys) {
    const method = Object.getOwnPropertyDescriptor(Object(owner), key)?.value;
    if (typeof method === "function" && method.name === key && Function.prototype.toString.call(method).includes("__async")) Reflect.setPrototypeOf(method, asyncPrototype);
  }
  return owners[0];
};
ambient.forward = (get, set) => new Proxy({}, { get: (_, key) => get(key), set: (_, key, value) => (set(key, value), true) });
function Call(self, args, body) { this.self = self; this.args = args; this.body = body; this.generator = this.value = void 0; this.hasFailed = false; }
Call.prototype.fail = function (error) { this.value = error; this.hasFailed = true; };
Call.prototype.step = function () {
  const generator = (this.generator ??= this.body.apply(this.self, this.args));
  this.args = void 0;
  const { done, value } = this.hasFailed ? generator.throw(this.value) : generator.next(this.value);
  this.value = value; this.hasFailed = false;
  return !done;
};
ambient.__async = (self, args, body, drive = ${NATIVE_DRIVER}) => {
  const call = new Call(self, args, body);
  if (ambient.scope === globalThis) return drive(call);
  return ambient.scope.rivenAsync(call);
};`;

/** The state of one `for await`, which takes the steps and the ticks of ECMA-262, 14.7.5.7 and 27.1.6. */
const LOOP = `
const NativePromise = (async () => {})().constructor;
const checked = (result) => { if (Object(result) !== result) throw new TypeError("Iterator result " + String(result) + " is not an object"); return result; };
const fromSync = (step) => {
  const Promise = ambient.scope === globalThis ? NativePromise : ambient.scope.Promise;
  try { const { done, value } = checked(step()); return Promise.resolve(value).then((value) => ({ done, value })); } catch (error) { return Promise.reject(error); }
};
function Loop() { this.source = this.pull = this.element = void 0; this.isSync = this.isLeft = this.hasThrown = false; }
Loop.prototype = {
  open(iterable) {
    const method = iterable[Symbol.asyncIterator] ?? ((this.isSync = true), iterable[Symbol.iterator]);
    if (typeof method !== "function") throw new TypeError("The value is not async iterable");
    this.source = method.call(iterable); this.pull = this.source.next;
    return this;
  },
  invoke(method) { return this.isSync ? fromSync(() => method.call(this.source)) : method.call(this.source); },
  *advance() {
    if (this.isLeft) return false;
    const result = checked(yield this.invoke(this.pull));
    return !result.done && (this.element = { done: false, value: result.value });
  },
  *close() {
    if (this.isLeft) try {
      const method = this.source.return;
      if (method != null) checked(yield this.invoke(method)); else if (this.isSync) yield;
    } catch (error) { if (!this.hasThrown) throw error; }
  },
  [Symbol.iterator]() { return this; },
  next() { const { element = { done: true } } = this; this.element = void 0; return element; },
  return() { this.isLeft = true; return {}; },
};
ambient.loop = () => new Loop();`;

/**
 * `wrap(value, name)` gives a value of Node the same proxy each time, if it needs one:
 * - An input or a timer looks up the host when it is called. A test may put the proxy back where the host finds it,
 *   hence `isBusy`.
 * - A function that would misread the views of the state gets plain arguments.
 * - `assert.ok` gets a default message, because Node's own quotes the source file, and so would differ after a rewrite.
 * - A module wraps its members, except for a stub that a test has installed, and expects to find again outside a host.
 *   A proxy cannot replace the constant `default` that esbuild gives to a CommonJS module.
 */
const WRAP = String.raw`
const [proxies, originals, stubs] = [new Map(), new WeakMap(), new WeakMap()];
const apply = (f, self, args) => Reflect.apply(f, originals.get(self) ?? self, args);
const create = (value, name) => {
  if (/^[^.]+$|^(globalThis\.crypto|util\.types|perf_hooks\.performance|assert[^.]*(\.ok|\.strict)+)$/.test(name))
    return new Proxy(Object.getOwnPropertyDescriptor(value, "default")?.writable === false ? { ...value } : value, {
      apply: (ok, _, [actual, message]) => ok(actual, message ?? "The expression evaluated to a falsy value."),
      defineProperty(target, key, property) {
        if (typeof property.value === "function" && !proxies.get(name + "." + String(key))?.has(property.value)) stubs.set(property.value, true);
        return Reflect.defineProperty(target, key, property);
      },
      get: (_, key) => (typeof key === "string" && !(ambient.scope === globalThis && stubs.has(value[key])) ? ambient.wrap(value[key], key === "default" ? name : name + "." + key) : value[key]),
    });
  if (typeof value !== "function" || name.endsWith(".constructor")) return value;
  if (/^util.types\.|deep|\.(inspect|format\w*|serialize)$/i.test(name))
    return new Proxy(value, { apply: (_, self, args) => apply(value, self, args.map((arg) => (ambient.plainView ? ambient.plainView(arg) : arg))) });
  if (!/^(globalThis|perf_hooks\.performance)\.|\.(random(UUID|Bytes|Int)|(set|clear)(Timeout|Interval|Immediate))$/.test(name)) return value;
  const steps = name.startsWith("globalThis.") ? name.split(".").slice(1) : ["rivenModules", ...name.split(".")];
  let isBusy = false;
  return new Proxy(value, { apply(_, self, args) {
    const hosted = steps[0] === "structuredClone" ? ambient.clone : ambient.scope !== globalThis && steps.reduce((scope, step) => scope?.[step], ambient.scope);
    if (isBusy || !hosted) return apply(value, self, args);
    isBusy = true;
    try { return hosted(...args); } finally { isBusy = false; }
  } });
};
ambient.wrap = (value, name) => {
  if (Object(value) !== value || originals.has(value)) return value;
  const known = proxies.get(name) ?? proxies.set(name, new WeakMap()).get(name);
  let proxy = known.get(value);
  if (proxy === void 0) { known.set(value, (proxy = create(value, name))); if (proxy !== value) originals.set(proxy, value); }
  return proxy;
};`;

export const HELPERS = `
var $rivenAmbient, $rivenBodies;
function $riven() { return ($rivenAmbient ??= $rivenEnter()); }
function $rivenEnter() { const ambient = $rivenInstall(); ambient.boundModules.push(...$rivenRecords()); return ambient; }
function $rivenInstall() {
  const { Function, Map, Object, Proxy, Reflect, String, Symbol, TypeError, WeakMap } = globalThis;
  const ambient = (globalThis[Symbol.for("riven.ambient")] ??= { scope: globalThis });
  if (ambient.wrap) return ambient;
  ambient.isLoaded = true;
  ambient.boundModules = [];
  ambient.boundClasses = new globalThis.WeakSet();
  ambient.name = (target, value) => ${SET_NAME};
  ambient.capture = (callback, captures) => (ambient.scope.rivenCaptures?.set(callback, captures), callback);
  ${ASYNC} ${LOOP} ${WRAP} ${LOADED_MODULES} ${EXPOSED_STATE}
  return ambient;
}`.replaceAll(/\n\s*/g, " ");
