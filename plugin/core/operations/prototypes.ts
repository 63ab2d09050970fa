/**
 * Decides which calls of `Object.setPrototypeOf` are understood: those by which an error class sets its own prototype,
 * as code for ES5 does.
 *
 * Exact, because the error gets the prototype that it has already:
 *
 *     class Stale extends Error { constructor() { super("stale"); Object.setPrototypeOf(this, Stale.prototype); } }
 *     @On() check(m: { round: number }) { if (m.round < this.total) throw new Stale(); }
 *
 * Opaque, because it turns a record into an instance:
 *
 *     class Job { done = false; }
 *     @On() check(m: { round: number }) { Object.setPrototypeOf({ ...m }, Job.prototype); }
 */
import { leavesOf } from "../domain/choices.ts";
import { prototypesOf as chainOf } from "../domain/classes.ts";
import { beyond } from "../domain/guard.ts";
import { isClassPrototype, reachable, type HeapObject } from "../domain/heap.ts";
import { OBJECT, pointerTo, type Type } from "../domain/types.ts";
import { bitsOf, isPrimitive, type LocalObject, type LoggedWrite, type Value } from "../domain/values.ts";
import type { IrFunction } from "../ir/ir.ts";
import { isAssignable, returnedPath } from "../ir/uses.ts";
import type { Activation } from "../memory/activation.ts";
import { nameOf } from "../memory/locals.ts";
import { escape, addPrototype } from "../memory/publish.ts";
import { escapeOf, accessWithoutPath } from "../memory/state.ts";
import { allocate } from "./objects.ts";
import { objectsOf, prototypesOf, unanalysed } from "./operators.ts";
import { checkWritable } from "./properties.ts";

const WHY = {
  what: "a change of a prototype",
  fix: "remove the call, which an error class needs only if it is compiled to ES5",
};

export function setPrototype(run: Activation, object: Value, prototype: Value): Value {
  const [next, other] = objectsOf(run, prototype);
  if (next?.origin !== "module" || other !== undefined || bitsOf(prototype) !== OBJECT)
    return unanalysed(run, WHY, [object, prototype]);
  const isKept = prototypesOf(run, object).every(
    (own) => typeof own === "object" && own.every((current) => current === next),
  );
  if (isKept && bitsOf(object) === OBJECT) return object;
  if (!isClassPrototype(next) || !isOfError(prototype) || shadowsErrorProperty(run, prototype))
    return unanalysed(run, WHY, [object, prototype]);
  const own = object.kind === "local" && isUnshared(run, object.object) ? object.object.prototype : undefined;
  if (object.kind === "local" && typeof own === "object" && isOfError(own))
    changeLocal(run, object.object, own, prototype);
  else if (object.kind === "data" && object.bits === 0 && object.objects.every((site) => isTransientError(run, site)))
    changeSites(run, object.objects, next);
  else {
    // The code that holds the object obtains an instance, and not the class. That is the case in a subclass of the
    // application.
    const cause = { why: WHY, span: run.span, reported: run.phase === "handler" };
    escape(run, [object, allocate(run, "record", "error", prototype)], [], cause);
    return run.giveUp(WHY);
  }
  return object;
}

function changeLocal(run: Activation, object: LocalObject, own: Value, prototype: Value): void {
  // The term of an object omits its prototype, so it is exact only if the allocation determines that prototype.
  if (beyond(run.terms, run.control.guard, object.guard).length > 0) run.inexact("a conditional change of a prototype");
  checkWritable(run, object);
  run.noteChange(object);
  // A `catch` may meet the error before the change, so its earlier prototype remains possible.
  object.prototype = run.anyOf([own, prototype], []);
}

function changeSites(run: Activation, sites: readonly HeapObject[], prototype: HeapObject): void {
  run.inexact("a change of the prototype of an object that is only summarised");
  for (const site of sites) {
    if (site.flags.has("frozen")) run.mayThrowAnyway("the object may be frozen, and then this change throws");
    // A local description of the same object would keep the earlier prototype.
    run.heap.leaveToHeap(site);
    addPrototype(run, site, pointerTo(prototype));
  }
  accessWithoutPath(run, sites, true);
}

/** Tests whether no other description of an object exists, and no earlier iteration of a loop has used it. */
function isUnshared(run: Activation, { stored, mustNotChange, scope }: LocalObject): boolean {
  if (run.phase !== "handler" || scope !== run.scope) return false;
  return mustNotChange !== true && stored.value?.kind === "local";
}

/**
 * Tests for errors that handlers create and never store. The runtime can neither log nor undo the change in the state.
 */
function isTransientError({ phase, instance: { root } }: Activation, site: HeapObject): boolean {
  const { origin, escape, prototype } = site;
  const isFromHandler = phase === "handler" && origin === "handler";
  if (!isFromHandler || escape !== undefined || typeof prototype !== "object") return false;
  return isOfError(prototype) && !reachable(root === undefined ? [] : [root]).has(site);
}

/** Extends {@link isClassPrototype} to the objects that the heap does not describe yet. */
export function isPrototype(object: HeapObject | LocalObject): boolean {
  if (!("log" in object)) return isClassPrototype(object);
  return object.log.some(
    (entry) => entry.kind === "put" && entry.hidden === true && nameOf(entry.key) === "constructor",
  );
}

function isOfError(prototype: Value | Type): boolean {
  return chainOf({ prototype }, (base) => base === "Error") !== undefined;
}

/**
 * Tests whether a prototype of the program, or one that it inherits from, may have a property that the library gives to
 * errors.
 */
export function shadowsErrorProperty(run: Activation, prototype: Value): boolean {
  const leaves = leavesOf(run.terms, prototype);
  const chain = new Set(leaves.flatMap((leaf) => (leaf.kind === "data" ? leaf.objects : [])));
  // The loop also visits the prototypes that it adds.
  for (const { prototype: base } of chain) {
    if (typeof base === "object") for (const ancestor of base.objects) chain.add(ancestor);
  }
  const mayDefineProperty = ({ properties, escape }: HeapObject): boolean =>
    escape !== undefined || ERROR_PROPERTIES.some((name) => properties.has(name));
  if ([...chain].some(mayDefineProperty)) return true;
  const names = [...chain].flatMap(({ properties }) => properties.get("name")?.objects ?? []);
  if (names.some((name) => computesName(run, name))) return true;
  return leaves.some((leaf) => {
    if (leaf.kind !== "local") return false;
    const { log, prototype: base } = leaf.object;
    return log.some(writesErrorProperty) || (typeof base === "object" && shadowsErrorProperty(run, base));
  });
}

const ERROR_PROPERTIES: readonly string[] = ["message", "cause", "stack"];

function writesErrorProperty(entry: LoggedWrite): boolean {
  if (entry.kind !== "put") return false;
  const name = nameOf(entry.key) ?? "";
  return name === "name" ? !isPrimitive(entry.value) : ERROR_PROPERTIES.includes(name);
}

/**
 * V8 reads the name of an error whenever any code first looks at its stack, so a getter for it must not depend on
 * anything.
 */
function computesName(run: Activation, { kind, properties }: HeapObject): boolean {
  const getters = kind === "accessor" ? properties.get("get")?.objects : undefined;
  return (
    getters?.every(({ callee }) => callee?.kind === "closure" && returnsFixedName(run, callee.closure.code())) !== true
  );
}

/** Tests for a getter that returns a literal, a primitive constant, `Class.name` or `this.constructor.name`. */
function returnsFixedName(run: Activation, code: IrFunction): boolean {
  const { slot, keys } = returnedPath(code) ?? {};
  const is = (...path: readonly string[]): boolean =>
    keys?.length === path.length && path.every((key, i) => key === keys[i]);
  if (slot === undefined) return is();
  if (slot === code.self) return is("constructor", "name");
  const value = isAssignable(slot) ? undefined : run.world.globals.get(slot)?.value;
  if (value === undefined) return false;
  const hasOwnName = (owner: HeapObject): boolean =>
    owner.kind === "function" && !owner.properties.has("name") && escapeOf(owner, "name") === undefined;
  return isPrimitive(value) ? is() : is("name") && objectsOf(run, value).every(hasOwnName);
}
