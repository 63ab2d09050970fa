/**
 * Lists the classes of a role, and requires that they have the methods that the compiler has analysed. Components are
 * copies of the source text, so they would go on running the old `hit` after this line:
 *
 *     Server.prototype.hit = function () { … };
 *
 * The compiler refuses a change that could come before the role is defined; see `changesBeforeDefinition` in
 * plugin/core/analyseRole.ts.
 */
import { EventEmitter } from "node:events";
import { ambient } from "../../../decorators/ambient.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import { ancestorsOf, type Ancestor } from "../../../decorators/metadata.ts";
import { memberHoldersOf } from "../../../decorators/roleMembers.ts";
import { findChange, KEEP_METHOD, type Part } from "./part.ts";
import { contentOf } from "../../../decorators/content.ts";

const ORDER = "If the class has other decorators, put @Role() or @Service() above them.";

/** A role on whose methods a rewrite relies. */
export interface FrozenRole {
  readonly role: RoleClass;
  /**
   * The number of classes to compare, from the role upwards; by default, all. An opaque service may extend `Writable`,
   * which the rest of the process uses too.
   */
  readonly depth?: number;
}

/**
 * Static data is left to the list of constants.
 *
 * @throws Error when a method has been replaced, added or deleted since the role was defined.
 */
export function partsOfRole({ role, depth }: FrozenRole): readonly Part[] {
  const classes = belowBuiltIns(ancestorsOf(role).slice(0, depth));
  const parts = classes.flatMap(memberHoldersOf).map(({ holder, name }): Part => ({
    object: holder,
    onlyMethods: typeof holder === "function",
    nameOf: (path) => [name, ...path].join("."),
  }));
  for (const part of parts) requireUnchanged(part);
  for (const base of classes.slice(1)) requireAsDeclared(base);
  return parts;
}

/** In `extends Tagged(EventEmitter)`, the compiler cannot count the project's classes. */
function belowBuiltIns(ancestors: readonly Ancestor[]): readonly Ancestor[] {
  const firstBuiltIn = ancestors.findIndex((ancestor, depth) => depth > 0 && isBuiltIn(ancestor));
  return firstBuiltIn < 0 ? ancestors : ancestors.slice(0, firstBuiltIn);
}

function isBuiltIn({ owner }: Ancestor): boolean {
  return owner === EventEmitter || Reflect.get(globalThis, String(Reflect.get(owner, "name"))) === owner;
}

function requireUnchanged({ object, onlyMethods, nameOf }: Part): void {
  const defined = ambient.roleMembers?.get(object);
  if (defined === undefined)
    throw new Error(`${nameOf([])} is not the class that Riven's decorator has marked. ${ORDER}`);
  const change = findChange(defined, contentOf(object), onlyMethods);
  if (change === undefined) return;
  throw new Error(
    `${nameOf(change)} has changed since its class was defined, but the rewrite relies on it. ${KEEP_METHOD} ${ORDER}`,
  );
}

/**
 * Without the loader, a base class is first recorded together with the role, and another module may have changed it by
 * then. But the engine keeps the source of a class, and that contains the source of each method that it declares.
 */
function requireAsDeclared({ owner, prototype }: Ancestor): void {
  if (ambient.boundClasses?.has(owner) === true) return;
  const sourceOf = (code: unknown): string => Function.prototype.toString.call(code);
  const declaration = sourceOf(owner);
  for (const { names, values } of [contentOf(owner), contentOf(prototype)]) {
    const foreign = values.findIndex(
      (member) => typeof member === "function" && !declaration.includes(sourceOf(member)),
    );
    if (foreign < 0) continue;
    const member = `\`${String(names[foreign])}\` of the base class ${String(Reflect.get(owner, "name"))}`;
    throw new Error(
      `The rewrite relies on ${member}, and without Riven's loader it cannot tell whether that has been replaced. ` +
        "Declare it as a method of that class, or start the program with node --import riven/register. " +
        "If the class comes from a package, extend it without a mixin, or keep an instance of it in a field.",
    );
  }
}
