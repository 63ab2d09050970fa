/**
 * Collects the calls with which packages schedule work, such as `setTimeout()`. A deployment runs that work outside any
 * activation. The simulator never runs it.
 */

let first: string | undefined;

/**
 * Records that a package has scheduled work during the running step.
 *
 * @example
 * const setTimeout = (): void => noteDeferredCall("setTimeout()");
 */
export function noteDeferredCall(call: string): void {
  first ??= call;
}

/** Returns the first such call since the previous use of this function. */
export function takeDeferredCall(): string | undefined {
  const call = first;
  first = undefined;
  return call;
}
