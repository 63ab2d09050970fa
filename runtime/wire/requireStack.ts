/** About 48 KB as arguments. V8 needs 40 KB to compile a function for its first call. */
const ARGUMENTS: readonly number[] = Array.from({ length: 6144 }, () => 0);

function ignore(): void {}

/**
 * Overflows the stack now if that could otherwise happen in the middle of a step which cannot be repeated, such as
 * posting a batch. It takes a few microseconds.
 *
 * @throws RangeError
 */
export function requireStack(): void {
  Reflect.apply(ignore, undefined, ARGUMENTS);
}
