/** The error of a call that has had no effect. */

/**
 * The message did not leave the client, so it had no effect and is safe to send again. It was invalid, or its
 * destination was unreachable or overloaded until the deadline.
 *
 * @example
 * client.call(Server, "server-1", "increment", payload, options).catch((error) => {
 *   if (error instanceof NotSent) response.writeHead(503).end();
 * });
 */
export class NotSent extends Error {
  override readonly name = "NotSent";
}
