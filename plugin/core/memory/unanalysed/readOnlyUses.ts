/**
 * Decides whether a function that unanalysed code can call only reads a constant of a module. Such a constant stays
 * known. In the examples, `register` has no source, `LIMITS` is `{ max: 3 }`, and a handler reads `LIMITS.max`.
 *
 * Accepted, because the callback only takes a number from the object:
 *
 *     register(() => LIMITS.max > 0);
 *
 * Refused, because it changes the object:
 *
 *     register(() => LIMITS.max++);
 */
import { TYPED_ARRAYS } from "../../../../decorators/constants.ts";
import { defaultPrototype, type Heap, type HeapObject } from "../../domain/heap.ts";
import type { Type } from "../../domain/types.ts";
import type { Value } from "../../domain/values.ts";
import type { IrFunction, Instruction, Slot, Temp } from "../../ir/ir.ts";
import { definitionOf, instructionsOf, isAssignable, regionsOf, slotsOf, operandsOf } from "../../ir/uses.ts";
import type { Activation } from "../activation.ts";

/** Describes a value in the heap, and leaves it where it is. */
export type Describe = (run: Activation, value: Value) => Type;

/** For each class of the library, methods that neither change their receiver nor give it away. */
const QUERIES: ReadonlyMap<unknown, readonly unknown[]> = new Map([
  ["Object", []],
  ["Array", ["at", "includes", "indexOf", "join", "slice"]],
  ...TYPED_ARRAYS.map((name): [string, string[]] => [name, ["at", "includes", "indexOf", "join"]]),
  ["Map", ["get", "has"]],
  ["Set", ["has"]],
  ["RegExp", ["exec", "test"]],
]);

/** The methods of an array that pass it on only as the third argument of their callback. */
const VISITORS: readonly unknown[] = ["every", "filter", "find", "findIndex", "forEach", "map", "some"];

/**
 * Lists the objects inside a constant that a function may change or give away. Returns undefined if it exposes the
 * whole variable.
 */
export function exposedParts(
  run: Activation,
  code: IrFunction,
  slot: Slot,
  summarise: Describe,
): readonly HeapObject[] | undefined {
  const value = isAssignable(slot) ? undefined : run.world.globals.get(slot)?.value;
  if (value === undefined || value.kind === "choice") return undefined;
  if (value.kind === "local" && !QUERIES.has(value.object.prototype)) return undefined;
  // If a module changes a summarised object later, the next pass describes all that the object has ever held.
  const { objects } = value.kind === "data" ? value : summarise(run, value);
  const parts = findExposed(run.heap, code, slot, objects);
  return parts.some((part) => objects.includes(part)) ? undefined : parts;
}

/**
 * Follows the objects of a variable through a function. Any use that is not known to read or to move an object exposes
 * it.
 */
export function findExposed(
  heap: Heap,
  start: IrFunction,
  variable: Slot,
  objects: readonly HeapObject[],
): readonly HeapObject[] {
  const exposed = new Set(objects.filter((object) => !isPlain(object)));
  const seen = new Set<string>();

  function followVariable(code: IrFunction, slot: Slot, object: HeapObject): void {
    for (const instruction of instructionsOf(code.region).filter((other) => slotsOf(other).includes(slot))) {
      if (instruction.op === "closure") followVariable(instruction.code(), slot, object);
      else if (instruction.op === "get") follow(code, instruction.to, object);
      else if (instruction.op !== "set" && instruction.op !== "declare") exposed.add(object);
    }
  }

  function follow(code: IrFunction, temp: Temp, object: HeapObject): void {
    const key = String([heap.idOf(code), temp, object.id]);
    if (seen.has(key)) return;
    seen.add(key);
    const all = instructionsOf(code.region);
    if (code.region.result === temp) exposed.add(object);
    for (const instruction of all) {
      if ("to" in instruction && regionsOf(instruction).some(({ result }) => result === temp))
        follow(code, instruction.to, object);
      const { length } = operandsOf(instruction).filter((operand) => operand === temp);
      if (length === 0 || (length === 1 && onlyReads(instruction, temp, object, all))) continue;
      const block =
        instruction.op === "br"
          ? all.find((other) => "label" in other && other.label === instruction.label)
          : undefined;
      if (length > 1) exposed.add(object);
      else if (block?.op === "block") follow(code, block.to, object);
      else if (instruction.op === "set" && isOwnedBy(code, instruction.slot))
        followVariable(code, instruction.slot, object);
      else if (instruction.op === "load" && instruction.object === temp)
        followParts(code, instruction.to, object, constantIn(all, instruction.key));
      else if (instruction.op === "each" && object.kind === "array")
        followParts(code, instruction.item, object, undefined);
      else exposed.add(object);
    }
  }

  function followParts(code: IrFunction, temp: Temp, holder: HeapObject, key: unknown): void {
    // A computed number may have written under the text of any number.
    const name = typeof key === "string" && String(Number(key)) !== key ? key : undefined;
    if (holder.kind === "bytes" && name === "buffer") exposed.add(holder);
    for (const part of heap.lookup(holder, name).objects) {
      if (isPlain(part)) follow(code, temp, part);
      // A getter receives its holder, and a class counts as released only through its holder.
      else exposed.add(part.kind === "foreign" ? part : holder);
    }
  }

  for (const object of objects.filter(isPlain)) followVariable(start, variable, object);
  return [...exposed];
}

/** Tests for a variable that only a function and those inside it can read. */
function isOwnedBy({ region }: IrFunction, slot: Slot): boolean {
  return (
    slot.global === undefined && instructionsOf(region).some((step) => step.op === "declare" && step.slot === slot)
  );
}

/**
 * Tests whether an instruction leaves the object in a temporary unchanged, and passes on neither it nor an object
 * inside it.
 */
function onlyReads(instruction: Instruction, temp: Temp, object: HeapObject, all: readonly Instruction[]): boolean {
  if (instruction.op === "if") return true;
  if (instruction.op === "has") return instruction.object === temp;
  if (instruction.op === "unary") return instruction.operator === "!" || instruction.operator === "typeof";
  if (instruction.op === "binary") {
    const right = definitionOf(all, instruction.right);
    return /^[=!]==?$/.test(instruction.operator) && right?.op === "const" && (right.value ?? null) === null;
  }
  const isFlat = [object.elements, object.keys, ...object.properties.values()].every(
    (type) => type.objects.length === 0,
  );
  return isFlat && (takesContent(instruction, temp, all) || isQuery(instruction, temp, object, all));
}

/** Tests for a container of the library whose content the heap describes, or for a regular expression without state. */
function isPlain({ kind, prototype, regexp, flags }: HeapObject): boolean {
  const isOfLibrary = prototype === defaultPrototype(kind) && QUERIES.has(prototype);
  const isDescribed = !flags.has("open") && !flags.has("nonEnumerable");
  const isStateless = kind !== "regexp" || (regexp !== undefined && !/[gy]/.test(regexp.flags));
  return isOfLibrary && isDescribed && isStateless;
}

/**
 * Tests for a spread of a temporary, a loop over it, or a call of `Object.keys`, `Object.values` or `Object.entries`.
 */
function takesContent(instruction: Instruction, temp: Temp, all: readonly Instruction[]): boolean {
  if (instruction.op !== "call")
    return instruction.op === "each" || (instruction.op === "spread" && instruction.source === temp);
  const callee = definitionOf(all, instruction.callee);
  if (callee?.op !== "load") return false;
  const [owner, name] = [definitionOf(all, callee.object), String(constantIn(all, callee.key))];
  return owner?.op === "library" && owner.name === "Object" && ["keys", "values", "entries"].includes(name);
}

function isQuery(
  instruction: Instruction,
  temp: Temp,
  { prototype }: HeapObject,
  all: readonly Instruction[],
): boolean {
  if (instruction.op !== "call" || instruction.receiver !== temp) return false;
  const callee = definitionOf(all, instruction.callee);
  if (callee?.op !== "load" || callee.object !== temp) return false;
  const name = constantIn(all, callee.key);
  if (prototype !== "Array" || !VISITORS.includes(name)) return QUERIES.get(prototype)?.includes(name) === true;
  const [callback] = "spread" in instruction.args ? [] : instruction.args.map((arg) => definitionOf(all, arg));
  const code = callback?.op === "closure" ? callback.code() : undefined;
  if (code?.kind !== "arrow") return false;
  const mayReceiveArray = code.parameters.length >= 3 || code.rest !== undefined;
  return !mayReceiveArray && instructionsOf(code.region).every(({ op }) => op !== "opaque");
}

function constantIn(all: readonly Instruction[], temp: Temp): unknown {
  const source = definitionOf(all, temp);
  return source?.op === "const" ? source.value : undefined;
}
