/**
 * Knows the objects inside the constants on which a rewrite relies. In the application's thread they are not frozen, but
 * the runtime must treat them as if they were: after `this.limits = LIMITS`, all instances share the object, and none may
 * put its views or its checks there.
 */
const constants = new WeakSet<object>();
/** Spares a lookup on frequent paths. */
let areAllFrozen = true;

export function markConstant(object: object, isFrozen: boolean): void {
  constants.add(object);
  areAllFrozen &&= isFrozen;
}

export function isConstant(object: object): boolean {
  return constants.has(object);
}

/** Like `Object.isFrozen`, but also true for a constant. */
export function isFixed(object: object): boolean {
  return Object.isFrozen(object) || (!areAllFrozen && constants.has(object));
}

/** Like `Object.isExtensible`, but false for a constant. */
export function isAlterable(object: object): boolean {
  return Object.isExtensible(object) && (areAllFrozen || !constants.has(object));
}
