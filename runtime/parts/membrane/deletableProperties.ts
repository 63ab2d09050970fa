/**
 * The properties of a role and of an anchored instance are accessors, and nothing intercepts the deletion of one. Most
 * are therefore fixed, so that `delete` throws. Those that their class deletes are checked after an activation instead.
 */
import { isDeletedByClass } from "../../state/properties.ts";
import type { DeletionChecks, ViewTracker } from "../../state/membrane.ts";
import { inheritsFrom } from "../../state/membraneViews.ts";

export interface Accessor {
  readonly get: () => unknown;
  readonly set: (next: unknown) => void;
}

/**
 * Defines the accessor of a property.
 *
 * @param remove Removes the value from the state.
 * @param checks Receives the check of a property that is not fixed.
 */
export function defineAccessor(
  instance: object,
  name: string,
  accessor: Accessor,
  tracker: ViewTracker,
  checks: DeletionChecks,
  remove: () => void,
): void {
  const configurable = isDeletedByClass(instance, name);
  const { enumerable = true } = Object.getOwnPropertyDescriptor(instance, name) ?? {};
  function set(this: object, value: unknown): void {
    if (!inheritsFrom(this, instance)) accessor.set(value);
    else Object.defineProperty(this, name, { value, writable: true, enumerable, configurable: true });
  }
  let isDefined = true;
  const define = (): void => {
    Object.defineProperty(instance, name, { get: accessor.get, set, enumerable, configurable });
    isDefined = true;
  };
  define();
  if (!configurable) return;
  checks.set(name, () => {
    const property = Object.getOwnPropertyDescriptor(instance, name);
    if (property === undefined && isDefined) {
      isDefined = false;
      tracker.record({ undo: define, report: () => undefined });
      remove();
    } else if (property !== undefined && "value" in property) {
      // `Object.defineProperty` has replaced the accessor.
      define();
      accessor.set(property.value);
    }
  });
}
