/**
 * Enforces that the roles keep the methods that the compiler has analysed. Components are copies of the source text, so
 * they would go on running the old `hit` after this line, in the application or in a callback that a package calls:
 *
 *     Server.prototype.hit = function () { … };
 *
 * Before the system starts, that makes the start fail. Afterwards the assignment itself throws. The compiler refuses a
 * change that could come before the role is defined; see `changesBeforeDefinition` in plugin/core/analyseRole.ts.
 */
import { EventEmitter } from "node:events";
import { ambient } from "../../../decorators/ambient.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import type { Content } from "../../../decorators/constants.ts";
import { ancestorsOf, type Ancestor } from "../../../decorators/metadata.ts";
import { memberHoldersOf, membersOf } from "../../../decorators/roleMembers.ts";
import { findChange, findReplacedMethod, fixMembers } from "./freezeConstants.ts";

const HELP = "Declare the member in the class, or pass a function to the role's constructor.";
const ORDER = "If the class has other decorators, put @Role() or @Service() above them.";

export interface FrozenRole {
  readonly role: RoleClass;
  /**
   * The number of classes to freeze, from the role upwards; by default, all. An opaque service may extend `Writable`,
   * which the rest of the process uses too.
   */
  readonly depth?: number;
}

/** The simulator constructs thousands of hosts, which then find nothing left to do. */
const frozenRoles = new WeakSet<RoleClass>();

/**
 * Freezes the methods of some roles and of their base classes, for the life of the process. Static data is left to
 * `freezeConstants`.
 *
 * @throws Error when a method has been replaced, added or deleted since the role was defined.
 */
export function freezeRoles(roles: readonly FrozenRole[]): void {
  for (const { role, depth } of roles) {
    if (frozenRoles.has(role)) continue;
    const classes = belowBuiltIns(ancestorsOf(role).slice(0, depth));
    const holders = classes.flatMap(memberHoldersOf);
    for (const { holder, name } of holders) requireUnchanged(holder, name);
    for (const base of classes.slice(1)) requireAsDeclared(base);
    for (const { holder, name } of holders) freezeMembers(holder, name);
    frozenRoles.add(role);
  }
}

/** In `extends Tagged(EventEmitter)`, the compiler cannot count the project's classes. */
function belowBuiltIns(ancestors: readonly Ancestor[]): readonly Ancestor[] {
  const firstBuiltIn = ancestors.findIndex((ancestor, depth) => depth > 0 && isBuiltIn(ancestor));
  return firstBuiltIn < 0 ? ancestors : ancestors.slice(0, firstBuiltIn);
}

function isBuiltIn({ owner }: Ancestor): boolean {
  return owner === EventEmitter || Reflect.get(globalThis, String(Reflect.get(owner, "name"))) === owner;
}

function requireUnchanged(holder: object, name: string): void {
  const defined = ambient.roleMembers?.get(holder);
  if (defined === undefined) throw new Error(`${name} is not the class that Riven's decorator has marked. ${ORDER}`);
  const now = membersOf(holder);
  const change = typeof holder === "function" ? findStaticChange(defined, now) : findChange(defined, now);
  if (change === undefined) return;
  throw new Error(
    `${[name, ...change].join(".")} has changed since its class was defined, but the rewrite relies on it. ${HELP} ${ORDER}`,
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
  for (const { names, values } of [membersOf(owner), membersOf(prototype)]) {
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

/** A new static member matters only if it hides one of the base class. */
function findStaticChange(defined: Content, now: Content): readonly string[] | undefined {
  const added = now.names.filter((name) => !defined.names.includes(name));
  const hiding = added.find((name) => name in (now.prototype as object));
  return hiding === undefined ? findReplacedMethod(defined, now) : [hiding];
}

function freezeMembers(holder: object, name: string): void {
  const isClass = typeof holder === "function";
  fixMembers(holder, isClass, () => {
    throw new TypeError(`${name} is frozen, because a rewritten system relies on it. ${HELP}`);
  });
  if (!isClass) Object.preventExtensions(holder);
}
