/**
 * Decides what a role's constructor may do with `new.target` and its name. Unlike other unknown values, they differ
 * between a role and its components in every run, so a constructor that depends on them may throw in the components
 * alone.
 *
 * Accepted, because the name is only logged:
 *
 *     constructor() { console.log(`${new.target.name} has started`); }
 *
 * Opaque, because the constructor branches on it:
 *
 *     constructor() { if (new.target.name !== "Server") throw new Error("renamed"); }
 */
import { leavesOf } from "../domain/choices.ts";
import type { HeapObject } from "../domain/heap.ts";
import { bitsOf, isPrimitive, type Value } from "../domain/values.ts";
import { FUNCTION } from "../domain/types.ts";
import type { Instruction, Temp } from "../ir/ir.ts";
import { operandsOf } from "../ir/uses.ts";
import type { Activation } from "../memory/activation.ts";
import { nameOf } from "../memory/locals.ts";
import { contentsOf } from "../memory/observe.ts";
import { isRoleName, ROLE_CLASS, ROLE_NAME, roleName } from "../memory/unanalysed/escape.ts";
import { boolean, mayBeRole, objectsOf } from "../operations/operators.ts";

/**
 * Checks an instruction that is no mere move. The role becomes opaque unless the instruction reads the name, builds a
 * text from it, logs it, or compares the class with another one. Returns the result if the instruction need not run.
 */
export function useRoleClass(
  run: Activation,
  instruction: Instruction,
  valueOf: (temp: Temp) => Value,
): Value | undefined {
  const { role } = run;
  if (role === undefined || run.speculates) return undefined;
  const isTarget = (object: HeapObject): boolean => object === role.target;
  const operands = operandsOf(instruction).map(valueOf);
  // A branch or a load does not examine what an object holds.
  const isShallow = instruction.op === "if" || instruction.op === "load";
  const used = operands
    .flatMap((value) => (isShallow ? objectsOf(run, value) : run.probe(() => [...contentsOf(run, value).objects])))
    .filter((object) => isTarget(object) || isRoleName(object));
  if (used.length === 0) return undefined;
  const isOnly = (value: Value, test: (object: HeapObject) => boolean): boolean =>
    leavesOf(run.terms, value).every((leaf) => leaf.kind === "data" && leaf.objects.every(test));
  const operator = instruction.op === "unary" || instruction.op === "binary" ? instruction.operator : undefined;

  if (instruction.op === "load") {
    const key = valueOf(instruction.key);
    const readsName = key.kind === "data" && isPrimitive(key) && nameOf(key) === "name";
    if (readsName && used.every(isTarget)) return undefined;
  }
  if (instruction.op === "call" && isOnly(valueOf(instruction.callee), isLog) && used.every(isRoleName))
    return undefined;
  const concatenates = instruction.op === "binary" && operator === "+";
  const buildsText = instruction.op === "template" || operator === "string" || concatenates;
  if (buildsText && operands.every((value) => isOnly(value, isRoleName))) return roleName(run);
  if (operator === "===" || operator === "!==") {
    // `new.target === Base` guards an abstract class. Neither the role nor a component is that class.
    const own = objectsOf(run, role.class);
    const isOther = (value: Value): boolean =>
      bitsOf(value) === FUNCTION && isOnly(value, (object) => object.kind === "function" && !own.includes(object));
    const isRole = (value: Value): boolean =>
      value.kind === "data" && value.objects.length === 1 && value.objects.every(isTarget);
    if (operands.some(isOther) && operands.some(isRole))
      return boolean(run, run.terms.unknown("a comparison of the role's class"));
  }
  // An unknown base class receives `new.target` through `super`. The code that has made it unknown is the cause.
  const base = instruction.op === "construct" ? objectsOf(run, valueOf(instruction.callee)) : [];
  const cause = base.find((object) => object.escape !== undefined && !isTarget(object))?.escape;
  run.instance.leaked ??= cause ?? { why: used.some(isTarget) ? ROLE_CLASS : ROLE_NAME, span: run.span };
  return undefined;
}

/**
 * Tests whether values, or the variables that their functions have captured, lead to the role's instance, its class or
 * its name.
 */
export function leadsToRole(run: Activation, given: readonly Value[]): boolean {
  const isRole = (object: HeapObject): boolean => object === run.instance.root || object.escape?.ofRole !== undefined;
  const values = new Set(given);
  for (const value of values) {
    const { locals, objects } = run.probe(() => contentsOf(run, value));
    if ([...objects].some(isRole) || [...locals].some((object) => mayBeRole(run, { kind: "local", object })))
      return true;
    const callees = [...objects].flatMap(({ callee }) => callee ?? []);
    const closures = [
      ...[...locals].flatMap(({ closure }) => closure ?? []),
      ...callees.flatMap((callee) => (callee.kind === "closure" ? callee.closure : [])),
    ];
    for (const callee of callees) if (callee.kind === "trusted") values.add(callee.inner);
    for (const { code, bindings } of closures)
      for (const captured of code().mentions.flatMap((slot) => bindings.get(slot)?.value ?? [])) values.add(captured);
  }
  return false;
}

function isLog({ callee }: HeapObject): boolean {
  return callee?.kind === "library" && callee.row.class === "sink";
}
