/**
 * Follows the classes and prototypes that code obtains from unknown values. Unanalysed code may have returned an instance of any
 * class that it can reach, so such a value stands for all of those classes. Code may read and compare it, but any change counts.
 */
import { isClassPrototype, type Escape, type HeapObject } from "../domain/heap.ts";
import type { Data } from "../domain/values.ts";
import type { Activation } from "./activation.ts";

/** The members and the functions by which JavaScript leads from an instance to its class or its prototype. */
const MEMBERS: ReadonlySet<string | undefined> = new Set(["constructor", "__proto__", "__lookupGetter__"]);
export const REFLECTING: ReadonlySet<string> = new Set([
  "Object.getPrototypeOf",
  "Reflect.getPrototypeOf",
  "Reflect.get",
  "Object.prototype.__lookupGetter__",
]);

export function isClassOrPrototype(object: HeapObject): boolean {
  return object.properties.has("prototype") || isClassPrototype(object);
}

function isReflected({ kind, escape }: HeapObject): boolean {
  return kind === "foreign" && escape?.isReflected === true;
}

/** The application is assumed to pass none of the protocol's objects to a function that changes them. */
function isArgument({ kind, escape }: HeapObject): boolean {
  return kind === "foreign" && escape?.isArgument === true;
}

/** Returns a member of unknown values, given the unknown `result` that stands for it. */
export function unknownMember(
  run: Activation,
  owners: readonly HeapObject[],
  name: string | undefined,
  result: Data,
): Data {
  return marked(
    run,
    result,
    MEMBERS.has(name) ? !owners.every(isArgument) : name !== "name" && owners.some(isReflected),
  );
}

/** Returns the result of a call of unknown functions, given the unknown `result` that stands for it. */
export function unknownResult(
  run: Activation,
  callees: readonly HeapObject[],
  operands: readonly HeapObject[],
  result: Data,
): Data {
  const isOfArguments =
    operands.some(isArgument) && operands.every((one) => isArgument(one) || one.origin === "library");
  return marked(run, result, callees.some(isReflected) && !isOfArguments);
}

function marked(run: Activation, result: Data, isReflected: boolean): Data {
  const cause = result.objects[0]?.escape;
  return cause === undefined || (cause.isReflected === true) === isReflected
    ? result
    : run.foreign({ ...cause, isReflected });
}

/** Notes that code has written to objects, or has passed them to code that may do so. */
export function changeReflected({ heap, speculates }: Activation, objects: Iterable<HeapObject>, cause: Escape): void {
  if (speculates || ![...objects].some(isReflected)) return;
  const isExposed = (object: HeapObject): boolean =>
    [object, ...(object.properties.get("constructor")?.objects ?? [])].some(({ exposure }) => exposure !== undefined);
  for (const object of heap.all())
    if (isClassOrPrototype(object) && isExposed(object)) heap.markEscaped(object, { ...cause, isReflected: false });
}
