/** Implements `LoadedModules` of decorators/constants.ts, for the calls that ../binding/recordConstants.ts adds. */
import type { LoadedModules, ModuleScope } from "../../../decorators/constants.ts";
import { contentOf, types } from "../../../decorators/content.ts";

const modules: LoadedModules = {
  defined: new WeakMap(),
  loaded: new WeakMap(),
  scopes: new WeakMap(),
  refusals: new WeakMap(),
  errors: new WeakMap(),
};
const { defined, loaded, scopes, refusals, errors } = modules;
const boundClasses = new WeakSet<object>();

function isObject(value: unknown): value is object {
  return Object(value) === value;
}

/** The walk stops at the instances of packages, which may reach the whole heap. */
function isRecordable(value: object): boolean {
  if (value === globalThis || types?.isProxy(value) || types?.isModuleNamespaceObject(value)) return false;
  if (typeof value === "function" || Array.isArray(value)) return true;
  if (types?.isMap(value) || types?.isSet(value) || types?.isDate(value)) return true;
  const prototype = Reflect.getPrototypeOf(value);
  if (prototype === null || Reflect.getPrototypeOf(prototype) === null || defined.has(prototype)) return true;
  const classOf = (owner: object): unknown => Object.getOwnPropertyDescriptor(owner, "constructor")?.value;
  return loaded.has((classOf(value) ?? classOf(prototype)) as object);
}

let latestErrors: ReadonlyMap<string, object> = new Map();

function recordErrors(scope: ModuleScope): void {
  const classes = [...scope].flatMap(([name, value]) =>
    typeof value === "function" && defined.has(value) && !errors.has(value) ? [[name, value] as const] : [],
  );
  const own = classes.flatMap(([name, { prototype }]) =>
    prototype instanceof Error ? [[name, prototype] as const] : [],
  );
  if (own.length > 0) latestErrors = new Map([...latestErrors, ...own]);
  for (const [, value] of classes) errors.set(value, latestErrors);
}

/** Records the top-level variables of a module that has run. */
function end(variables: readonly (readonly [name: string, read: () => unknown])[]): void {
  if (types === undefined) return;
  const scope = new Map<string, unknown>();
  for (const [name, read] of variables) {
    try {
      scope.set(name, read());
    } catch {
      // In a cycle of imports, a name may have no value yet.
    }
  }
  const exported = contentOf(Object(scope.get("exports")) as object);
  exported.names.forEach((name, index) => scope.has(name) || scope.set(name, exported.values[index]));
  recordErrors(scope);
  const reached = new Set([...scope.values(), ...exported.values].filter(isObject));
  for (const value of reached) scopes.set(value, [...(scopes.get(value) ?? []), scope]);
  for (const value of reached) {
    if (loaded.has(value) || !isRecordable(value)) continue;
    const content = contentOf(value);
    loaded.set(value, content);
    for (const part of content.values) if (isObject(part)) reached.add(part);
  }
}

/** Records a class whose definition has begun to run. */
function define(target: { readonly prototype: object }): void {
  boundClasses.add(target);
  if (types !== undefined) for (const owner of [target, target.prototype]) defined.set(owner, contentOf(owner));
}

/** Precedes a write to a constant, and throws if that is frozen. */
function writable(object: object): object {
  refusals.get(object)?.();
  return object;
}

export const moduleHelpers = { modules, boundClasses, end, define, writable };
