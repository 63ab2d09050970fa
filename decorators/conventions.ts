/** The names and limits on which the compiler and the runtime must agree. */

/**
 * Names the handler that runs all timers of a constructor, unless they are all periodic. No method can have such a
 * name.
 */
export const ALL_INITIAL_TIMERS = "constructor#timers";

/** Names the n-th interval that a constructor starts, counting from 1. */
export function initialInterval(n: number): string {
  return `constructor#${String(n)}`;
}

export function isInitialTimer(handler: string): boolean {
  return handler.startsWith("constructor#");
}

/**
 * A rejection carries these even if they are inherited, like `name` and `message`. HTTP frameworks read the last two.
 */
export const ERROR_CODES: readonly string[] = ["code", "status", "statusCode"];

/** The classes that an error keeps in a reply, besides those that the protocol exports. */
export const BUILT_IN_ERRORS: readonly ErrorConstructor[] = [
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
];

/** The name of the external role that the compiler adds to services. */
export const SERVICE_CLIENT = "Client";

/** The port through which a service uses the application's objects. No class and no port of an author has this name. */
export const APPLICATION_PORT = "(application)";

/** The most partitions of one component. */
export const MAX_PARTITIONS = 256;
