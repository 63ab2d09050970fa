/**
 * Decides which methods of a role's class, as its author wrote it, are handlers, and what triggers each.
 *
 *     @Role() class Leader {
 *       @On() voted(m: Vote) { … }      // a handler of messages
 *       @Every(100) resend() { … }      // a handler of a timer
 *       private count(id: string) { … } // no handler, because it has no decorator
 *     }
 *
 * The class that extends an external role is its *driver*. It needs no `@On`, so each of its methods handles
 * messages, except its timers and start handlers, and `request`, with which it issues operations.
 */
import { describeHandlers, describeRole } from "../../../decorators/markers.ts";
import { ancestorsOf } from "../../../decorators/metadata.ts";
import type { RoleDescription, Trigger } from "../../../decorators/markerTypes.ts";
import type { RoleClass } from "../../../decorators/binding.ts";

/** A driver whose external role receives a message called `request` issues its operations with this method instead. */
export const ISSUE_OPERATION = "issueOperation";

/** Returns the name of the driver method that issues operations. Every other public method is a handler. */
export function requestMethodOf(driver: RoleClass): string {
  return ISSUE_OPERATION in driver.prototype ? ISSUE_OPERATION : "request";
}

/**
 * Returns the `@Role` metadata of a class.
 *
 * @throws Error when the class has no `@Role()`.
 */
export function roleOf(target: RoleClass): RoleDescription {
  const role = describeRole(target);
  if (role !== undefined) return role;
  throw new Error(`${target.name} is not a role: put @Role() on the class (or on the class that it extends).`);
}

/** Maps each handler of a role to its trigger. In an external role, a method without one handles messages. */
export function triggersOf(target: RoleClass): ReadonlyMap<string, Trigger> {
  return roleOf(target).external ? triggersOfDriver(target) : describeHandlers(target);
}

/** Tests whether the class is a driver that issues operations. A driver without `request` only receives. */
export function issuesOperations(target: RoleClass): boolean {
  return (
    roleOf(target).external && typeof Reflect.get(target.prototype as object, requestMethodOf(target)) === "function"
  );
}

/** Lists the methods of the subclass, because the abstract methods of an external role do not exist at run time. */
function triggersOfDriver(target: RoleClass): ReadonlyMap<string, Trigger> {
  const found = new Map<string, Trigger>();
  for (const { prototype } of ancestorsOf(target)) {
    for (const name of Object.getOwnPropertyNames(prototype)) {
      const isMethod = typeof Object.getOwnPropertyDescriptor(prototype, name)?.value === "function";
      if (!isMethod || name === "constructor" || name === requestMethodOf(target)) continue;
      const deadline = roleOf(target).asks?.get(name);
      found.set(name, { kind: "message", fifo: false, ...(deadline !== undefined && { deadline }) });
    }
  }
  for (const [name, trigger] of describeHandlers(target)) if (trigger.kind !== "message") found.set(name, trigger);
  return found;
}
