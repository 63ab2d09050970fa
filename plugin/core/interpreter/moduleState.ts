/**
 * Finds module state that no handler writes. The application may call any exported function at any time, so each of them is
 * executed once, on arbitrary arguments. Code outside the project is assumed not to modify an exported object itself.
 */
import type { Span } from "../../model/span.ts";
import { leavesOf } from "../domain/choices.ts";
import { reachable, type HeapObject } from "../domain/heap.ts";
import { pointerTo, type Type } from "../domain/types.ts";
import type { Value } from "../domain/values.ts";
import type { Code, Slot } from "../ir/ir.ts";
import { Activation, type World } from "../memory/activation.ts";
import { escape } from "../memory/publish.ts";
import { inline } from "./execute.ts";

/** Returns the declared types of a function's parameters, or undefined if only the runtime calls the function. */
export type Parameters = (code: Code) => readonly Type[] | undefined;

function objectsOf({ globals }: World, slot: Slot): readonly HeapObject[] {
  const value = globals.get(slot)?.value;
  return value?.kind === "data" ? value.objects : [];
}

/** Executes the functions and methods that are reachable from the exports, and marks the module objects that they change. */
export function callExports(
  world: World,
  exports: readonly Slot[],
  parametersOf: Parameters,
  isCalledByRoles: (code: Code) => boolean,
): void {
  const objects = new Set(reachable(exports.flatMap((slot) => objectsOf(world, slot))));
  for (const { prototype } of objects) {
    if (typeof prototype === "object") for (const object of reachable(prototype.objects)) objects.add(object);
  }
  for (const { callee, id } of objects) {
    if (callee?.kind !== "closure") continue;
    const code = callee.closure.code();
    // No caller can run a constructor on an object that already exists.
    const candidates = code.kind === "base" || code.kind === "derived" ? [] : [...objects];
    const owners = candidates.filter(
      (owner) => hasMethod(owner, id) && !owner.flags.has("hidden") && owner.kind !== "accessor",
    );
    const classes = candidates.filter((owner) => owner.kind === "function" && hasMethod(owner, id));
    const reachesModule = code.mentions.length > 0 || (code.self !== undefined && owners.length + classes.length > 0);
    const parameters = reachesModule ? parametersOf(code) : undefined;
    if (parameters === undefined) continue;
    for (let known = -1; known !== world.heap.version;) {
      known = world.heap.version;
      const instance = {
        key: `export ${String(id)}`,
        root: undefined,
        state: new Set<string>(),
        moduleObjects: new Map(),
      };
      const run = new Activation(world, instance, "handler", "", code.span);
      run.instruction = code;
      // The roles' own calls of a helper show whether its objects escape. Unknown arguments would only suggest that they do.
      run.speculates = isCalledByRoles(code);
      const cause = { why: "an argument of an exported function", span: code.span, reported: true };
      const value = (type: Type): Value => run.data(run.terms.opaque(cause.why, []), type);
      const receivers = [...owners, ...classes].map((owner) => value(pointerTo(owner)));
      const self = receivers.length > 0 ? run.anyOf(receivers, []) : run.foreign(cause);
      const result = inline(run, callee.closure, self, parameters.map(value), self);
      // The caller may call a function that it receives.
      const isFunction = (leaf: Value): boolean => leaf.kind === "local" && reachesFunction(leaf);
      escape(run, leavesOf(run.terms, result).filter(isFunction), [], cause);
    }
  }
  for (const [subject, span] of world.violations.modified) {
    const cause = { why: "a write to module state, which every node in the process shares", span, reported: false };
    if ("id" in subject) world.heap.markEscaped(subject, cause);
    else subject.escape ??= cause;
  }
}

function hasMethod(owner: HeapObject, id: number): boolean {
  const holders = new Set([owner]);
  for (const { properties, prototype } of holders) {
    const members = [...properties.values()].flatMap(({ objects }) => objects);
    if (members.some((member) => member.id === id)) return true;
    for (const member of members) if (member.kind === "accessor") holders.add(member);
    if (typeof prototype === "object") for (const base of prototype.objects) holders.add(base);
  }
  return false;
}

/** Tests for a new function, or a new object with one as a property. */
function reachesFunction({ object }: Extract<Value, { readonly kind: "local" }>): boolean {
  return (
    object.closure !== undefined ||
    object.log.some(
      (entry) => "value" in entry && entry.value.kind === "local" && entry.value.object.kind === "function",
    )
  );
}

/** Returns a place where a function assigns a module variable, or changes an object in it or in one of its properties. */
export function modifiedAt(world: World, slot: Slot, property?: string): Span | undefined {
  const objects = objectsOf(world, slot);
  const start =
    property === undefined ? objects : objects.flatMap((one) => one.properties.get(property)?.objects ?? []);
  const binding = property === undefined ? world.globals.get(slot) : undefined;
  return [binding, ...reachable(start)]
    .map((subject) => subject && world.violations.modified.get(subject))
    .find(Boolean);
}
