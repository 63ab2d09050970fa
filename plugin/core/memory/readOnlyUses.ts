/** Finds the constants of the modules that unanalysed code only reads, such as enumerations and settings. Those stay known. */
import { memoise } from "../../model/term.ts";
import { defaultPrototype, type HeapObject } from "../domain/heap.ts";
import type { Type } from "../domain/types.ts";
import type { Value } from "../domain/values.ts";
import type { Code, Instruction, Slot, Temp } from "../ir/ir.ts";
import { definitionOf, instructionsOf, isAssignable, regionsOf, slotsOf } from "../ir/uses.ts";
import { operandsOf } from "../ir/verify.ts";
import type { Activation } from "./activation.ts";

/** Describes a value in the heap, and leaves it where it is. */
export type Describe = (run: Activation, value: Value) => Type;

/** For each class of the library, methods that neither change their receiver nor give it away. */
const QUERIES: ReadonlyMap<unknown, readonly unknown[]> = new Map([
  ["Object", []],
  ["Array", ["at", "includes", "indexOf", "join", "slice"]],
  ["Map", ["get", "has"]],
  ["Set", ["has"]],
  ["RegExp", ["exec", "test"]],
]);

/** Lists the variables whose values a function may change or give away, as a whole or in part. */
export function exposedBy(run: Activation, code: Code, summarise: Describe): readonly Slot[] {
  return code.mentions.filter((slot) => exposedParts(run, code, slot, summarise)?.length !== 0);
}

/** Lists the objects inside a constant that a function may change or give away. Returns undefined if it exposes the whole variable. */
export function exposedParts(
  run: Activation,
  code: Code,
  slot: Slot,
  summarise: Describe,
): readonly HeapObject[] | undefined {
  const value = isAssignable(slot) ? undefined : run.world.globals.get(slot)?.value;
  if (value === undefined || value.kind === "choice") return undefined;
  if (value.kind === "local" && !QUERIES.has(value.object.prototype)) return undefined;
  // If a module changes a summarised object later, the next pass describes all that the object has ever held.
  const { objects } = value.kind === "data" ? value : summarise(run, value);
  const parts = objects.flatMap((one) => (isPlain(one) ? exposedThroughVariable(run, code, slot, one) : [one]));
  return parts.some((one) => objects.includes(one)) ? undefined : parts;
}

function exposedThroughVariable(run: Activation, code: Code, slot: Slot, object: HeapObject): readonly HeapObject[] {
  return instructionsOf(code.region).flatMap((one) => {
    if (!slotsOf(one).includes(slot)) return [];
    if (one.op === "closure") return exposedThroughVariable(run, one.code(), slot, object);
    return one.op === "get" ? exposedThrough(run, code, one.to, object) : [object];
  });
}

/** Follows the plain object in a temporary. Any use that is not known to be a read exposes that object. */
function exposedThrough(run: Activation, code: Code, temp: Temp, object: HeapObject): readonly HeapObject[] {
  if (resultsOf(code).has(temp)) return [object];
  const all = instructionsOf(code.region);
  const isFlat = [object.elements, object.keys, ...object.properties.values()].every((one) => one.objects.length === 0);
  return all.flatMap((one) => {
    const { length } = operandsOf(one).filter((operand) => operand === temp);
    if (length !== 1) return length === 0 ? [] : [object];
    if (one.op === "has" && one.object === temp) return [];
    if (one.op !== "load" || one.object !== temp)
      return isFlat && (takesContent(one, temp, all) || isQuery(one, temp, object, all)) ? [] : [object];
    const key = constantIn(all, one.key);
    return run.heap.lookup(object, typeof key === "string" ? key : undefined).objects.flatMap((part) => {
      if (part.kind === "foreign") return [part];
      // A getter receives its holder, and a class counts as released only through its holder.
      return isPlain(part) ? exposedThrough(run, code, one.to, part) : [object];
    });
  });
}

const resultsOf = memoise(
  ({ region }: Code) => new Set([region, ...instructionsOf(region).flatMap(regionsOf)].map(({ result }) => result)),
);

/** Tests for a container of the library whose content the heap describes, or for a regular expression without state. */
function isPlain({ kind, prototype, regexp, flags }: HeapObject): boolean {
  return (
    prototype === defaultPrototype(kind) &&
    QUERIES.has(prototype) &&
    !flags.has("open") &&
    !flags.has("hidden") &&
    (kind !== "regexp" || (regexp !== undefined && !/[gy]/.test(regexp.flags)))
  );
}

/** Tests for a spread of a temporary, a loop over it, or a call of `Object.keys`, `Object.values` or `Object.entries`. */
function takesContent(one: Instruction, temp: Temp, all: readonly Instruction[]): boolean {
  if (one.op !== "call") return one.op === "each" || (one.op === "spread" && one.source === temp);
  const callee = definitionOf(all, one.callee);
  if (callee?.op !== "load") return false;
  const [owner, name] = [definitionOf(all, callee.object), String(constantIn(all, callee.key))];
  return owner?.op === "library" && owner.name === "Object" && ["keys", "values", "entries"].includes(name);
}

function isQuery(one: Instruction, temp: Temp, { prototype }: HeapObject, all: readonly Instruction[]): boolean {
  const callee = one.op === "call" && one.receiver === temp ? definitionOf(all, one.callee) : undefined;
  if (callee?.op !== "load" || callee.object !== temp) return false;
  return QUERIES.get(prototype)?.includes(constantIn(all, callee.key)) === true;
}

function constantIn(all: readonly Instruction[], temp: Temp): unknown {
  const source = definitionOf(all, temp);
  return source?.op === "const" ? source.value : undefined;
}
