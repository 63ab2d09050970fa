/**
 * Decides what escapes when unanalysed code receives a value: all that it can reach through properties, prototypes and
 * the variables of functions. That code may change those objects at any time, so a handler that uses one is opaque. In
 * the examples, `register` has no source, `LIMITS` is `{ max: 3 }`, and a handler reads `LIMITS.max`.
 *
 * Accepted, because a number leads to no object:
 *
 *     register(LIMITS.max);
 *
 * Refused, because `register` may keep the object and change it:
 *
 *     register(LIMITS);
 */
import { cached } from "../../../model/lookUp.ts";
import { consequence } from "../../../model/reason.ts";
import { contains } from "../../../model/span.ts";
import { leavesOf } from "../../domain/choices.ts";
import { ancestryOf, isClassOrPrototype } from "../../domain/classes.ts";
import {
  isOfApplication,
  holdsCode,
  isClassPrototype,
  reachable,
  type Escape,
  type HeapObject,
} from "../../domain/heap.ts";
import { NOTHING, type Type } from "../../domain/types.ts";
import type { Binding, Closure, Data, Value } from "../../domain/values.ts";
import type { Slot } from "../../ir/ir.ts";
import { constructedBy, isAssignable } from "../../ir/uses.ts";
import type { Activation } from "../activation.ts";
import { exposedParts, type Describe } from "./readOnlyUses.ts";
import { noteUnanalysed } from "./unanalysedCode.ts";

export const ROLE_CLASS = {
  what: "the class of the role itself, whose components are other classes",
  fix: "name the class, or write its name as a string",
};

export const ROLE_NAME = {
  what: "the name of the role's class, whose components have other names",
  fix: "write the name as a string, or only log it",
};

export function isRoleName({ kind, escape: cause }: HeapObject): boolean {
  return kind === "foreign" && cause?.ofRole === "name";
}

/** Returns the name of the role's class, or a text that contains it. */
export function roleName(run: Activation): Data {
  const construct = { why: ROLE_NAME, span: run.span };
  run.record({ kind: "opaque", construct });
  return run.foreign({ ...construct, reported: run.phase === "handler", ofRole: "name" });
}

/**
 * Marks all that unanalysed code can reach from some values and variables.
 *
 * @param typeOf Moves a value into the heap.
 */
export function markReachable(
  run: Activation,
  typeOf: (value: Value) => Type,
  summarise: Describe,
  values: readonly Value[],
  bindings: readonly Binding[],
  { createsRoles, spares = [], ...cause }: Escape,
): void {
  const { heap, world } = run;
  const roles = new Set(world.roles.flatMap((slot) => closuresOf(run, world.globals.get(slot)?.value)));
  const [visited, called] = [new Set<Binding>(), new Set<HeapObject>()];
  const isRole = ({ callee }: HeapObject): boolean => callee?.kind === "closure" && roles.has(callee.closure);
  const recorded = recordedClasses(run);
  // With `spares`, a decorated role only names a later one, as in `peer(() => Server)`. The calls that its decorator
  // makes, and its base classes, escape separately.
  const mayReplaceMethods = run.phase === "module" && cause.keepsRoles !== true && spares.length === 0;

  function expose({ objects }: Type): void {
    for (const object of reachable(objects, (holder) => !isRole(holder))) {
      if (isRole(object) && cause.keepsRoles === true) continue;
      if (object.origin !== "library") exposeObject(run, object, cause);
      const mayChangeUnrecorded = mayReplaceMethods && !recorded.has(object);
      if (mayChangeUnrecorded && object.kind === "function") object.exposureBeforeRole ??= cause;
      if (called.has(object)) continue;
      called.add(object);
      // `new.target` stands for the class of the role, through which code could replace a method or change a static
      // member.
      if (object === run.role?.target) {
        // An unknown class receives itself as `new.target`. The code that has made it unknown is the cause.
        const unknown = typeOf(run.role.class).objects.find(({ kind }) => kind === "foreign")?.escape;
        run.instance.leaked ??= unknown?.causedBy ?? { why: ROLE_CLASS, span: run.span };
        expose(typeOf(run.role.class));
      }
      if (run.phase === "constructor" && isRoleName(object) && cause.isSink !== true)
        run.instance.leaked ??= { why: ROLE_NAME, span: run.span };
      // Each role is analysed on its own, so its class exposes only the static members.
      if (isRole(object)) for (const [name, type] of object.properties) if (name !== "prototype") expose(type);
      if (typeof object.prototype === "object") expose(object.prototype);
      // One description stands for the undeclared parts of all results.
      const isUndeclared = object.flags.has("undeclared") && object.flags.has("openPureResult");
      for (const { pureSources } of isUndeclared ? [...heap.all()] : [object])
        if (pureSources !== undefined) expose(pureSources);
      if (object.callee?.kind === "trusted") expose(typeOf(object.callee.inner));
      if (object.callee?.kind === "closure" && !isRole(object)) exposeCode(object.callee.closure);
    }
  }

  function exposeCode({ code, bindings: captured }: Closure): void {
    const bindingOf = (slot: Slot): Binding | undefined =>
      slot.global === undefined ? captured.get(slot) : globalBinding(run, slot);
    for (const slot of code().mentions) {
      const objects = exposedParts(run, code(), slot, summarise);
      if (objects === undefined) exposeBinding(bindingOf(slot), isAssignable(slot));
      else expose({ bits: 0, objects });
    }
  }

  /** Tests whether a function has a `new` whose class may be a role. */
  function mayCreateRole({ callee }: HeapObject): boolean {
    if (callee?.kind !== "closure" || roles.has(callee.closure)) return false;
    return constructedBy(callee.closure.code()).some((slot) => {
      const value = slot === undefined || isAssignable(slot) ? undefined : world.globals.get(slot)?.value;
      return value === undefined || closuresOf(run, value).some((closure) => roles.has(closure));
    });
  }

  function exposeBinding(binding: Binding | undefined, mutable: boolean): void {
    if (binding === undefined || visited.has(binding)) return;
    visited.add(binding);
    // A decorated role is exposed again once the modules have loaded, so its summaries also cover the later classes.
    if (binding.value === undefined && !mutable && spares.length > 0)
      binding.exposure ??= { ...cause, spares, createsRoles: true };
    else if (binding.value === undefined || mutable) binding.escape ??= cause;
    if (binding.value !== undefined) expose(typeOf(binding.value));
  }

  const types = values.map(typeOf);
  const classes = cause.keepsClasses === true ? [] : types.flatMap(changeableClasses);
  for (const type of types) expose(type);
  for (const object of classes) if (!spares.includes(object)) heap.markEscaped(object, cause);
  for (const binding of bindings) exposeBinding(binding, false);
  noteUnanalysed(
    run,
    [...called].filter((object) => !isRole(object)),
  );
  // An instance of a role leads to all that its constructor and its methods mention.
  const createsRole = [...called].some(isRole) && (createsRoles ?? [...called].some(mayCreateRole));
  for (const { callee, properties } of createsRole ? called : []) {
    if (callee?.kind !== "closure" || !roles.has(callee.closure)) continue;
    exposeCode(callee.closure);
    expose(properties.get("prototype") ?? NOTHING);
  }
}

/**
 * Lists the classes of the roles that have been defined, in which the runtime therefore finds any further change. A
 * static block or field is still part of the definition.
 */
function recordedClasses({ world, heap: { loading }, terms }: Activation): ReadonlySet<HeapObject> {
  const isBeingDefined = ({ createdAt }: HeapObject): boolean =>
    createdAt !== undefined && loading !== undefined && contains(createdAt, loading);
  const lineages = world.roles
    .flatMap((slot) => world.globals.get(slot)?.value ?? [])
    .map((role) => ancestryOf(terms, role));
  return new Set(lineages.filter((classes) => !classes.some(isBeingDefined)).flat());
}

/**
 * Lists the classes and prototypes whose members may be replaced once code has received a value, as in `mixIn(Tariff)`.
 * Only reflection leads from an instance to its class, and the runtime stops a change by that path.
 */
function changeableClasses({ objects }: Type): readonly HeapObject[] {
  return [...reachable(objects)].filter(isClassOrPrototype);
}

function exposeObject(run: Activation, object: HeapObject, cause: Escape): void {
  const { kind, handle } = object;
  if (kind === "handle" || isOfApplication(object)) {
    const what = isOfApplication(object) ? "a handle" : "a `Ref`, a timer or a journal";
    // A handler that leaks a handle is opaque itself.
    if (run.phase === "constructor" && handle?.kind !== "self")
      run.instance.leaked ??= {
        why: consequence(`code that may reach ${what}:`, cause.why),
        span: cause.span,
      };
    return;
  }
  if (kind === "function") {
    if (object.exposure === undefined) run.heap.version += 1;
    object.exposure ??= cause;
    return;
  }
  const isPrototype = isClassPrototype(object) && [...object.properties.values()].every(holdsCode);
  if (kind === "accessor" || isPrototype) return;
  if (object.origin === "message") {
    // The running handler is opaque, and the next message is a new object. Only a stored one concerns other handlers.
    if (object.flags.has("shared") && !object.flags.has("undeclared")) run.heap.markWritten(object, undefined);
    return;
  }
  run.heap.markEscaped(object, cause);
  run.heap.markWritten(object, undefined);
}

export function closuresOf(run: Activation, value: Value | undefined): readonly Closure[] {
  return leavesOf(run.terms, value ?? run.never).flatMap((leaf) =>
    leaf.kind === "local"
      ? (leaf.object.closure ?? [])
      : leaf.objects.flatMap(({ callee }) => (callee?.kind === "closure" ? [callee.closure] : [])),
  );
}

export function globalBinding(run: Activation, slot: Slot): Binding {
  return cached(run.world.globals, slot, () => ({
    value: undefined,
    guard: run.control.guard,
    creationTime: 0,
    read: 0,
  }));
}
