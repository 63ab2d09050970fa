/**
 * Everything that compiled modules import. `plugin/emit/compiled` writes the calls, and docs/internals/compiled-code.md
 * gives the argument.
 *
 * Outside the activations of a compiled instance, each function performs only the plain operation. A compiled module
 * therefore also serves constructors, drivers and instances that have kept the membrane.
 */
export { markComponent, markHelper, watchClass } from "./compiledClasses.ts";
export { rethrow } from "./leaveCompiled.ts";
export { collection } from "./loggedCollections.ts";
export { property, removeProperty } from "./loggedProperties.ts";
export { reference, role } from "./receivers.ts";
export { spreadSite } from "./spreadSite.ts";
export { unchecked } from "./unchecked.ts";

/** Returns its argument. It lets generated code begin a statement without a parenthesis. */
export function identity<T>(value: T): T {
  return value;
}
