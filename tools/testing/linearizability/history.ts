/**
 * One operation of one client.
 *
 * Times may have any unit, because only their order matters. An operation precedes another if it returned strictly
 * before the other was invoked. Otherwise the two are concurrent.
 */
export interface Operation<Input = unknown, Output = unknown> {
  /** The client, used only for display. A process may have several operations in flight. */
  readonly process: string | number;
  readonly input: Input;
  /** The result, or undefined if it is unknown or the operation has none. */
  readonly output?: Output | undefined;
  readonly invoked: number;
  /** `Infinity` marks an open operation, which may take effect at any time after its invocation, or never. */
  readonly returned: number;
}

export function isOpen({ returned }: Operation): boolean {
  return returned === Number.POSITIVE_INFINITY;
}

/** Returns the operation as an open one. */
export function withoutResponse<Input, Output>(operation: Operation<Input, Output>): Operation<Input, Output> {
  return { ...operation, output: undefined, returned: Number.POSITIVE_INFINITY };
}

/** @throws RangeError if the operation returns before it is invoked. */
export function assertOperation({ process, invoked, returned }: Operation): void {
  if (Number.isFinite(invoked) && returned >= invoked) return;
  throw new RangeError(
    `An operation of process ${String(process)} is invoked at ${invoked} and returns at ${returned}: ` +
      "`invoked` must be finite, and `returned` must not precede it.",
  );
}
