/** The error of an exhausted stack, which is the only fault that a handler can raise at any statement. */
export const FAULT = new RangeError("Maximum call stack size exceeded");

/** Makes the host roll the running activation back. Call it in a handler that is not `async`. */
export function fault(): never {
  throw FAULT;
}
