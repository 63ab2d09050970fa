/** The prototypes of the author's classes, and `Object.setPrototypeOf` as the constructors of errors use it. */
import { leavesOf } from "../domain/choices.ts";
import { prototypesOf as chainOf } from "../domain/classes.ts";
import { beyond } from "../domain/guard.ts";
import { reachable, type HeapObject } from "../domain/heap.ts";
import { OBJECT, pointerTo, type Type } from "../domain/types.ts";
import { bitsOf, type Local, type Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { nameOf } from "../memory/locals.ts";
import { contentsOf } from "../memory/observe.ts";
import { addPrototype, summarise } from "../memory/publish.ts";
import { touch } from "../memory/state.ts";
import { allocate } from "./objects.ts";
import { objectsOf, prototypesOf, unanalysed } from "./operators.ts";
import { checkWritable } from "./properties.ts";

const WHY =
  "a change of a prototype; instead, remove the call, which an error class needs only if it is compiled to ES5";

export function setPrototype(run: Activation, object: Value, prototype: Value): Value {
  const [next, other] = objectsOf(run, prototype);
  if (next?.origin !== "module" || other !== undefined || bitsOf(prototype) !== OBJECT)
    return unanalysed(run, WHY, [object, prototype]);
  const isKept = prototypesOf(run, object).every((own) => typeof own === "object" && own.every((one) => one === next));
  if (isKept && bitsOf(object) === OBJECT) return object;
  if (!isClassPrototype(next) || !isOfError(prototype) || shadowsErrorProperty(run, prototype))
    return unanalysed(run, WHY, [object, prototype]);
  const own = object.kind === "local" && isUnshared(run, object.object) ? object.object.prototype : undefined;
  if (object.kind === "local" && typeof own === "object" && isOfError(own))
    changeLocal(run, object.object, own, prototype);
  else if (object.kind === "data" && object.bits === 0 && object.objects.every((one) => isTransientError(run, one)))
    changeSites(run, object.objects, next);
  // The code that holds the object obtains an instance, and not the class. That is the case in a subclass of the application.
  else return unanalysed(run, WHY, [object, allocate(run, "record", "error", prototype)]);
  return object;
}

function changeLocal(run: Activation, object: Local, own: Value, prototype: Value): void {
  // The term of an object omits its prototype, so it is exact only if the allocation determines that prototype.
  if (beyond(run.terms, run.guard, object.guard).length > 0) run.inexact("a conditional change of a prototype");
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
  touch(run, sites, true);
}

/** Tests whether no other description of an object exists, and no earlier iteration of a loop has used it. */
function isUnshared(run: Activation, { stored, sealed, scope }: Local): boolean {
  return run.phase === "handler" && sealed !== true && scope === run.scope && stored.value?.kind === "local";
}

/** Tests for errors that handlers create and never store. The runtime can neither log nor undo the change in the state. */
function isTransientError({ phase, instance: { root } }: Activation, site: HeapObject): boolean {
  const { origin, escape, prototype } = site;
  if (phase !== "handler" || origin !== "handler" || escape !== undefined || typeof prototype !== "object")
    return false;
  return isOfError(prototype) && !reachable(root === undefined ? [] : [root]).has(site);
}

/** Tests for the prototype of a class. The analysis assumes that objects inherit from nothing else, and that these are not frozen. */
export function isClassPrototype(object: HeapObject | Local): boolean {
  if (!("log" in object)) return object.flags.has("hidden") && object.properties.has("constructor");
  return object.log.some(
    (entry) => entry.kind === "put" && entry.hidden === true && nameOf(entry.key) === "constructor",
  );
}

/** Lists the prototypes that an unanalysed call may return, if its callee or a function that it receives reveals them. */
export function revealedBy(run: Activation, callee: HeapObject, operands: readonly Value[]): readonly Value[] {
  const reveals = ({ escape }: HeapObject): boolean => escape?.revealsPrototypes === true;
  const receives = operands.some((value) => objectsOf(run, value).some(reveals));
  if (!reveals(callee) && !receives) return [];
  const basesOf = ({ prototype }: HeapObject): readonly HeapObject[] =>
    typeof prototype === "object" ? prototype.objects : [];
  // `Reflect.apply` takes the arguments of such a function from a list.
  const inner = receives ? operands.map((value) => run.probe(() => contentsOf(run, value))) : [];
  const locals = inner.flatMap((one) => [...one.locals].map((object): Value => ({ kind: "local", object })));
  const heirs = [...operands, ...locals].flatMap((value) => summarise(run, value).objects);
  const chain = new Set([...heirs, ...inner.flatMap(({ objects }) => [...objects])].flatMap(basesOf));
  for (const object of chain) for (const base of basesOf(object)) chain.add(base);
  return chain.size === 0 ? [] : [run.data(run.terms.opaque("a prototype", []), { bits: 0, objects: [...chain] })];
}

function isOfError(prototype: Value | Type): boolean {
  return chainOf({ prototype }, (base) => base === "Error") !== undefined;
}

/** Tests whether a prototype of the program, or one that it inherits from, may have a property that the library gives to errors. */
export function shadowsErrorProperty(run: Activation, prototype: Value): boolean {
  const names = ["message", "cause", "stack"];
  const leaves = leavesOf(run.terms, prototype);
  const chain = new Set(leaves.flatMap((leaf) => (leaf.kind === "data" ? leaf.objects : [])));
  for (const { prototype: base } of chain) if (typeof base === "object") for (const one of base.objects) chain.add(one);
  return (
    [...chain].some(({ properties, escape }) => escape !== undefined || names.some((name) => properties.has(name))) ||
    leaves.some((leaf) => {
      if (leaf.kind !== "local") return false;
      const { log, prototype: base } = leaf.object;
      const isOwn = log.some((entry) => entry.kind === "put" && names.includes(nameOf(entry.key) ?? ""));
      return isOwn || (typeof base === "object" && shadowsErrorProperty(run, base));
    })
  );
}
