/** The names of the handlers that stand for the timers of a constructor. No method can have them. */

/** Runs all timers of a constructor, unless they are all periodic. */
export const ALL_INITIAL_TIMERS = "constructor#timers";

/** Names the n-th interval that a constructor starts, counting from 1. */
export function initialInterval(n: number): string {
  return `constructor#${String(n)}`;
}

export function isInitialTimer(handler: string): boolean {
  return handler.startsWith("constructor#");
}
