/**
 * Says whose thread this is. Riven changes built-ins and freezes constants only in a thread of its own. In that of an
 * application, which has called `service`, `start`, `connect` or `startNode`, it compares them instead.
 */

/** Packages may extend the built-ins of a `worker` at any time, as they may in the application. A `process` locks them. */
export type ThreadOwner = "application" | "worker" | "process";

let owner: ThreadOwner = "application";

export function threadOwner(): ThreadOwner {
  return owner;
}

/** Declares that this thread runs nothing but Riven's hosts. Call it before the first is constructed. */
export function takeThread(as: Exclude<ThreadOwner, "application">): void {
  owner = as;
}

/** Stubs are allowed once this thread hosts a service for a test, which may replace a method at any time. */
export const stubs = { areAllowed: false };
