/** Reports a message that its handler does not accept. */

/**
 * Thrown at the send statement of an external role when the handler does not accept the message. The error's message
 * names the handler, and the path of the wrong value or the permitted senders.
 *
 * @example
 * try {
 *   this.store.put(untrusted);
 * } catch (error) {
 *   if (!(error instanceof InputError)) throw error;
 *   console.warn(error.message);
 * }
 */
export class InputError extends Error {
  override readonly name = "InputError";
}

/** Formats a rejection for the sender and the log. */
export function printRejection(sender: string, role: string, handler: string, problem: string): string {
  return `${role}.${handler} rejected a message from ${sender}: ${problem}.`;
}
