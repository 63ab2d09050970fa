/**
 * Follows the classes and prototypes that code obtains from unknown values. Unanalysed code may have returned an instance of any
 * class that it can reach, so such a value stands for all of those classes. Code may read and compare it, but any change counts.
 */
import { leavesOf } from "../../domain/choices.ts";
import { isClassPrototype, type HeapObject } from "../../domain/heap.ts";
import type { Data, Value } from "../../domain/values.ts";
import { membersWrittenBy } from "../../library/reflectionRows.ts";
import type { Activation } from "../activation.ts";

/** The members and the functions by which JavaScript leads from an instance to its class or its prototype. */
const MEMBERS: ReadonlySet<string | undefined> = new Set(["constructor", "prototype", "__proto__", "__lookupGetter__"]);
export const REFLECTING: ReadonlySet<string> = new Set([
  "Object.getPrototypeOf",
  "Reflect.getPrototypeOf",
  "Reflect.get",
  "Object.getOwnPropertyDescriptor",
  "Object.getOwnPropertyDescriptors",
  "Reflect.getOwnPropertyDescriptor",
  "Object.prototype.__lookupGetter__",
]);

export function isClassOrPrototype(object: HeapObject): boolean {
  return object.properties.has("prototype") || isClassPrototype(object);
}

export function isReflected({ kind, escape }: HeapObject): boolean {
  return kind === "foreign" && escape?.isReflected === true;
}

export function isWritingNamespace(value: Value): boolean {
  const isNamespace = ({ callee }: HeapObject): boolean =>
    callee?.kind === "library" && callee.row.class === "namespace" && membersWrittenBy(callee.name).length > 0;
  return value.kind === "data" && value.objects.length > 0 && value.objects.every(isNamespace);
}

/** Tests for a value that leads to no further class. The application is assumed to pass none to a function that changes it. */
export function hidesNoClass({ kind, escape }: HeapObject): boolean {
  return kind === "foreign" && escape?.hidesNoClass === true;
}

/** Returns a member of unknown values, given the unknown `result` that stands for it. */
export function unknownMember(
  run: Activation,
  owners: readonly HeapObject[],
  name: string | undefined,
  result: Data,
): Data {
  if (name === "prototype" && owners.every(({ kind, escape }) => kind === "foreign" && escape?.ownsPrototype === true))
    return result;
  return marked(
    run,
    result,
    MEMBERS.has(name) ? !owners.every(hidesNoClass) : name !== "name" && owners.some(isReflected),
  );
}

/** Returns the result of a call of unknown functions, given the unknown `result` that stands for it. */
export function unknownResult(
  run: Activation,
  callees: readonly HeapObject[],
  operands: readonly HeapObject[],
  result: Data,
): Data {
  const isHarmless =
    operands.some(hidesNoClass) && operands.every((one) => hidesNoClass(one) || one.origin === "library");
  return marked(run, result, callees.some(isReflected) && !isHarmless);
}

/** Lists the alternatives of a value without the reflected objects, for an operation that leaves those as they are. */
export function withoutReflected({ terms }: Activation, value: Value): readonly Value[] {
  return leavesOf(terms, value).map((leaf) =>
    leaf.kind === "data" ? { ...leaf, objects: leaf.objects.filter((one) => !isReflected(one)) } : leaf,
  );
}

/** Returns a prototype that the language itself has loaded, for `extends`, `new` or `super`. The code cannot name that prototype. */
export function unreflected(run: Activation, prototype: Value): Value {
  const isUnknown = prototype.kind === "data" && prototype.objects.length > 0 && prototype.objects.every(isReflected);
  return isUnknown ? marked(run, prototype, false) : prototype;
}

function marked(run: Activation, result: Data, isReflected: boolean): Data {
  const cause = result.objects[0]?.escape;
  return cause === undefined || (cause.isReflected === true) === isReflected
    ? result
    : run.foreign({ ...cause, isReflected });
}
