/**
 * Decides which state of a module the application may change by calling exported code. In the examples, `LIMITS` is
 * `{ max: 3 }`, and a handler reads `LIMITS.max`.
 *
 * Accepted, because this function only reads the constant:
 *
 *     export function limit() { return LIMITS.max; }
 *
 * Refused, because a call would change it in one process only:
 *
 *     export function raise() { LIMITS.max++; }
 *
 * This file executes nothing, because the runtime freezes constants; see constants.ts. Two cases remain for the
 * compiler:
 *
 * - A function plainly writes to a constant, as in `LIMITS.perUser = n`. The author learns that in the editor, and not
 *   from an exception in production.
 * - No freeze protects the state: a variable, a `#private` field, a typed array, or an object that only a closure
 *   holds.
 */
import { MUTATORS } from "../../../decorators/constants.ts";
import type { Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { isClassPrototype, isOfModule, reachable, type Escape, type HeapObject } from "../domain/heap.ts";
import type { Binding, Closure } from "../domain/values.ts";
import { directUses, type AccessPath, type DirectUse } from "../ir/directUses.ts";
import type { IrFunction, Instruction, Slot, Temp } from "../ir/ir.ts";
import { definitionOf, instructionsOf, isAssignable, operandsOf, untranslatedUses } from "../ir/uses.ts";
import type { ProgramContext } from "../memory/activation.ts";
import { findExposed } from "../memory/unanalysed/readOnlyUses.ts";
import { freezableObjects, hasPrivateState, objectsIn, withParts, type TopLevel } from "./constants.ts";

/** Lets the variables and objects escape that the application may change. */
export function distrustModuleState(world: ProgramContext, topLevel: TopLevel): void {
  distrustBehind(world, topLevel, exportedObjects(world, topLevel));
}

/**
 * Prepares the objects of modules that an isolated entry receives, such as its options or its own class. Their
 * functions are not executed, so they count as exported. Returns the reason why one of them could share state between
 * entries:
 *
 *     let nextId = 0;
 *     class Book { add() { return nextId++; } }
 */
export function freezeForEntry(
  world: ProgramContext,
  topLevel: TopLevel,
  objects: readonly HeapObject[],
): Escape | undefined {
  const functions = distrustBehind(world, topLevel, objects);
  const reached = [...objects];
  let cause: Escape | undefined;
  for (const closure of functions) {
    const { span, mentions } = closure.code();
    world.entryCode.add(span);
    for (const slot of mentions) {
      const binding = bindingOf(world, closure, slot);
      if (binding === undefined) continue;
      world.readVariables.add(binding);
      reached.push(...objectsIn(binding));
      if (isAssignable(slot)) cause ??= binding.escape;
    }
  }
  const unknown = [...withParts(reached)].find(({ escape, flags }) => escape !== undefined && !flags.has("imported"));
  return (
    cause ?? unknown?.escape ?? findSharedPosition(world, objects, reached, functions) ?? findGlobalObject(functions)
  );
}

/** No freeze protects the `lastIndex` of `const WORD = /\w+/g`, so `WORD.test(text)` would depend on the other entries. */
function findSharedPosition(
  world: ProgramContext,
  passed: readonly HeapObject[],
  reached: readonly HeapObject[],
  functions: readonly Closure[],
): Escape | undefined {
  const parts = [...withParts(reached)];
  const given = withParts(passed.filter(({ kind }) => kind !== "function"));
  const isInCollection = (pattern: HeapObject): boolean =>
    parts.some(({ elements, keys }) => [...elements.objects, ...keys.objects].includes(pattern));
  const mayKeepPosition = (pattern: HeapObject): boolean => {
    const flags = pattern.regexp?.flags ?? "y";
    if (!flags.includes("g") || flags.includes("y")) return flags.includes("y");
    if (given.has(pattern) || isInCollection(pattern)) return true;
    const holding = parts
      .flatMap(({ properties }) => [...properties])
      .filter(([, { objects }]) => objects.includes(pattern));
    const names = holding.map(([name]) => name);
    return !functions.every((closure) => {
      const holds = (slot: Slot): boolean => objectsIn(bindingOf(world, closure, slot)).includes(pattern);
      return onlySearchesWith(closure.code(), holds, names);
    });
  };
  const pattern = parts.find((part) => part.kind === "regexp" && mayKeepPosition(part));
  const why = {
    what: "a regular expression that remembers its last match, and that all entries share",
    fix: "remove its flag `g` or `y`, or create it where it is used",
  };
  return pattern && { why, span: pattern.createdAt ?? world.terms.span, reported: false };
}

/** The methods of a string that leave the position of a global expression at zero. */
const SEARCHES: readonly unknown[] = ["match", "matchAll", "replace", "replaceAll", "search", "split"];

/** Tests that a function uses the variables and properties that hold a pattern only as in `text.replace(SPACE, " ")`. */
function onlySearchesWith(code: IrFunction, holds: (slot: Slot) => boolean, names: readonly unknown[]): boolean {
  const all = instructionsOf(code.region);
  const nameOf = (key: Temp): unknown => {
    const definition = definitionOf(all, key);
    return definition?.op === "const" ? definition.value : undefined;
  };
  const isSearchWith = (pattern: Temp, user: Instruction): boolean => {
    const callee = user.op === "call" && user.receiver !== pattern ? definitionOf(all, user.callee) : undefined;
    return callee?.op === "load" && SEARCHES.includes(nameOf(callee.key));
  };
  const isOnlySearchedWith = (pattern: Temp): boolean => {
    const users = all.filter((user) => operandsOf(user).includes(pattern));
    return users.length > 0 && users.every((user) => isSearchWith(pattern, user));
  };
  return all.every((step) => {
    if (step.op === "closure") return onlySearchesWith(step.code(), holds, names);
    if (step.op === "get") return !holds(step.slot) || isOnlySearchedWith(step.to);
    return step.op !== "load" || !names.includes(nameOf(step.key)) || isOnlySearchedWith(step.to);
  });
}

/** `globalThis.cache ??= new Map()` is module state under another name. */
function findGlobalObject(functions: readonly Closure[]): Escape | undefined {
  const use = instructionsIn(functions).find((step) => step.op === "library" && isOwnGlobal(step.name));
  const why = { what: "the global object, which all entries share", fix: "keep the value in a field of the entry" };
  return use && { why, span: use.span, reported: false };
}

/** The IR names `globalThis.cache` as `cache`, and a declared global as `ambient#cache`. */
function isOwnGlobal(name: string): boolean {
  const isAdded = /^\w+$/.test(name) && !(name in globalThis);
  return isAdded || name === "globalThis" || name.startsWith("ambient#");
}

function instructionsIn(functions: readonly Closure[]): readonly Instruction[] {
  return functions.flatMap((closure) => withInnerFunctions(closure.code()));
}

function withInnerFunctions({ region }: IrFunction): readonly Instruction[] {
  return instructionsOf(region).flatMap((step) => (step.op === "closure" ? withInnerFunctions(step.code()) : step));
}

/** Lets escape what code may change once it holds some objects. Returns the functions that it can run. */
function distrustBehind(
  world: ProgramContext,
  topLevel: TopLevel,
  exported: readonly HeapObject[],
): readonly Closure[] {
  const functions = functionsBehind(world, exported, topLevel);
  for (const closure of functions) noteWrites(world, closure);
  for (const [subject, span] of world.violations.modified) {
    const cause = { why: "a write to module state, which every node in the process shares", span, reported: false };
    if ("id" in subject) world.heap.markEscaped(subject, cause);
    else subject.escape ??= cause;
  }

  const reached = reachedThrough(world, exported, functions);
  const freezable = freezableObjects(world, topLevel);
  for (const object of reached)
    if (hasState(object) && !freezable.has(object)) world.heap.markEscaped(object, unfrozen(world, object));
  return functions;
}

/**
 * Tests whether the application can influence a variable. It may get hold of its data, as through
 * `export const limits = () => LIMITS`, or change the environment from which a setting is read.
 */
export function dependsOnApplication(world: ProgramContext, topLevel: TopLevel, slot: Slot): boolean {
  if (world.globals.get(slot)?.hasSetting === true) return true;
  const exported = exportedObjects(world, topLevel);
  const parts = withParts(objectsIn(world.globals.get(slot)));
  const reached = reachedThrough(world, exported, functionsBehind(world, exported, topLevel));
  return reached.some((object) => parts.has(object) && hasState(object));
}

/** Lists the code that has created the constants of which the application can get hold. */
export function exportedConstants(world: ProgramContext, topLevel: TopLevel): readonly Span[] {
  const exported = exportedObjects(world, topLevel);
  const reached = reachedThrough(world, exported, functionsBehind(world, exported, topLevel));
  // Top-level code may have passed a constant on.
  const escaped = [...world.heap.all()].filter(({ escape }) => escape?.reported === false);
  return [...reached, ...escaped].filter(hasState).flatMap(({ createdAt }) => createdAt ?? []);
}

function exportedObjects(world: ProgramContext, topLevel: TopLevel): readonly HeapObject[] {
  const registries = [...world.heap.all()].filter(isRegistry);
  return [...topLevel.exports.flatMap((slot) => objectsIn(world.globals.get(slot))), ...registries];
}

function reachedThrough(
  world: ProgramContext,
  exported: readonly HeapObject[],
  functions: readonly Closure[],
): readonly HeapObject[] {
  const returned = functions.flatMap((closure) => returnedBy(world, closure));
  // A function that a role calls counts too: `if (isAdmin) raise(table)` may be dead code for the role alone.
  const exposed = functions.flatMap((closure) => exposedBy(world, closure));
  return [...withParts([...exported, ...returned]), ...withParts(exposed)];
}

/**
 * Lists the functions that code can run once it holds some objects. A `pure` function changes nothing, by the author's
 * word.
 */
function functionsBehind(world: ProgramContext, start: readonly HeapObject[], topLevel: TopLevel): readonly Closure[] {
  const reached = new Set(withParts(start));
  const functions: Closure[] = [];
  for (const { callee } of reached) {
    if (callee?.kind !== "closure" || topLevel.isOnlyCalledByRuntime(callee.closure.code())) continue;
    const { closure } = callee;
    functions.push(closure);
    const mentioned = closure.code().mentions.flatMap((slot) => objectsIn(bindingOf(world, closure, slot)));
    for (const object of withParts(mentioned.filter((object) => !reached.has(object)))) reached.add(object);
  }
  return functions;
}

function noteWrites(world: ProgramContext, closure: Closure): void {
  const { modified } = world.violations;
  const code = closure.code();
  for (const use of directUses(code))
    for (const subject of changedBy(world, closure, use)) if (!modified.has(subject)) modified.set(subject, use.span);
  // Code without a translation, such as a tagged template, may assign any variable that it names.
  for (const { mentions, why, span } of untranslatedUses(code)) {
    const variables = mentions.filter(isAssignable).flatMap((slot) => bindingOf(world, closure, slot) ?? []);
    for (const variable of variables) variable.escape ??= { why, span, reported: false };
  }
}

function changedBy(world: ProgramContext, closure: Closure, use: DirectUse): readonly (HeapObject | Binding)[] {
  const isMutated = ({ prototype }: HeapObject): boolean =>
    typeof prototype === "string" && MUTATORS.get(prototype)?.includes(use.method ?? "") === true;
  switch (use.kind) {
    case "assign":
      return [bindingOf(world, closure, use.slot)].filter((binding) => binding !== undefined);
    case "write":
      return objectsAt(world, closure, use);
    case "call":
      return objectsAt(world, closure, use).filter(isMutated);
    case "return":
      return [];
  }
}

function returnedBy(world: ProgramContext, closure: Closure): readonly HeapObject[] {
  return directUses(closure.code()).flatMap((use) => (use.kind === "return" ? objectsAt(world, closure, use) : []));
}

/** Lists the objects with which a function does more than read them. */
function exposedBy(world: ProgramContext, closure: Closure): readonly HeapObject[] {
  const code = closure.code();
  return code.mentions.flatMap((slot) =>
    findExposed(world.heap, code, slot, objectsIn(bindingOf(world, closure, slot))),
  );
}

function objectsAt(world: ProgramContext, closure: Closure, { slot, names }: AccessPath): readonly HeapObject[] {
  let objects = objectsIn(bindingOf(world, closure, slot));
  for (const name of names) objects = objects.flatMap((object) => world.heap.lookup(object, name).objects);
  // A registry has escaped already. Its decorators write to it while the modules load, which is no error.
  return objects.filter((object) => isOfModule(object) && object.kind !== "foreign" && !isRegistry(object));
}

function isRegistry({ escape }: HeapObject): boolean {
  return escape?.isAfterLoading === true;
}

function bindingOf({ globals }: ProgramContext, { bindings }: Closure, slot: Slot): Binding | undefined {
  return bindings.get(slot) ?? globals.get(slot);
}

function hasState(object: HeapObject): boolean {
  if (!isOfModule(object) || isClassPrototype(object)) return false;
  const isData = ["record", "array", "map", "set", "bytes"].includes(object.kind);
  const hasSetters = object.prototype === "Date" || object.prototype === "URL";
  return isData || hasSetters || hasPrivateState(object);
}

function unfrozen({ terms }: ProgramContext, object: HeapObject): Escape {
  return { why: whyUnfrozen(object), span: object.createdAt ?? terms.span, reported: false };
}

function whyUnfrozen(object: HeapObject): Reason {
  if (object.kind === "bytes" || object.prototype === "URL")
    return {
      what: "a typed array or a `URL` that the application can reach, and that cannot be frozen",
      fix: "create it in a field or in a function",
    };
  if (hasPrivateState(object))
    return {
      what: "a `#` field that the application can reach, and that cannot be frozen",
      fix: "declare the field `private`",
    };
  return {
    what: "an object that the application can reach, and that Riven cannot freeze",
    fix: "declare it as a top-level constant of the protocol, or export it from the entry of its package",
  };
}

/**
 * Returns an expression by which a function assigns a module variable, or changes an object in it or in one of its
 * properties.
 */
export function modifiedAt(world: ProgramContext, slot: Slot, property?: string): Span | undefined {
  const objects = objectsIn(world.globals.get(slot));
  const start =
    property === undefined ? objects : objects.flatMap((object) => object.properties.get(property)?.objects ?? []);
  const binding = property === undefined ? world.globals.get(slot) : undefined;
  return [binding, ...reachable(start)]
    .map((subject) => subject && world.violations.modified.get(subject))
    .find(Boolean);
}
