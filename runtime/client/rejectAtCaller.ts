/** Gives the error of a call the stack that a direct call would have. */
import { remoteFrames } from "../system/errors.ts";

/**
 * A caller records the stack of this many calls, which covers a test. Doing so for every call would slow a service
 * down, so a later rejection names only the functions that await it.
 */
export const TRACED_CALLS = 1000;

export interface CallSite {
  readonly stack?: string;
}

export interface Settlers {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** Replaces the frames of an error, which are those of the transport, by the handler's, if known, and the caller's. */
export function rejectAtCaller(error: unknown, recorded: CallSite | undefined, { resolve, reject }: Settlers): void {
  const restack = (): void => {
    if (!(error instanceof Error)) return reject(error);
    const site = recorded ?? {};
    if (recorded === undefined) Error.captureStackTrace(site, restack);
    const head = `${String(error)}${remoteFrames.get(error) ?? ""}`;
    const set = (value: unknown): void =>
      void Reflect.defineProperty(error, "stack", { value, writable: true, configurable: true });
    // Formatting the frames takes longer than the call, and most callers only test the error.
    const get = (): string => String(site.stack).replace(/.*/, () => head);
    Reflect.defineProperty(error, "stack", { get, set, configurable: true });
    reject(error);
  };
  // Within a reaction, V8 follows `resolve` to the call's promise, and adds a frame for each function that awaits it.
  Promise.resolve().then(restack).then(resolve, reject);
}
