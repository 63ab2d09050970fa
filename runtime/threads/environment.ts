/** Chooses the `process.env` of a worker, and notices the changes of the process that do not reach it. */
import { runInNewContext } from "node:vm";
import { SHARE_ENV } from "node:worker_threads";
import { ancestorsOf } from "../../decorators/metadata.ts";
import { isFullyDigested } from "../state/constants/digests.ts";
import type { Deployment } from "../system/deployment.ts";

/**
 * Returns the environment in which the application has loaded a service.
 *
 * @throws Error if a constant that no comparison sees may depend on what all threads share, and that has changed.
 */
export function environmentOfLoading(
  name: string,
  { constants, frozenRoles }: Pick<Deployment, "constants" | "frozenRoles">,
): NodeJS.ProcessEnv {
  const [loaded] = frozenRoles.flatMap(({ role }) => ancestorsOf(role)[0]?.marks.role?.loadedIn ?? []);
  if (loaded === undefined) return { ...process.env };
  const changed = loaded.env["TZ"] === process.env["TZ"] ? loaded.cwd !== process.cwd() && "directory" : "time zone";
  const hidden = changed && constants.find(({ value, beside }) => beside !== undefined || !isFullyDigested(value));
  if (!hidden) return loaded.env;
  throw new Error(
    `The application has changed the ${changed} since it imported ${name}, so the threads might get another value for ` +
      `${hidden.name} of ${hidden.file}. Make that change in a module that is imported first.`,
  );
}

/** In milliseconds. A tracer may wrap `Date.now`, so only its result tells a fake. */
const CLOCK_TOLERANCE = 1000;

/** Returns a function that finds a new time zone, which a running thread ignores, or a test's fake clock. */
export function watchTime(name: string, readsClock: boolean): () => Error | undefined {
  const zone = process.env["TZ"];
  const realNow = readsClock ? (runInNewContext("Date.now") as () => number) : undefined;
  return () => {
    if (process.env["TZ"] !== zone)
      return new Error(
        `TZ has changed since the start, but the threads of ${name} keep their time zone. Set it first.`,
      );
    if (realNow === undefined) return undefined;
    const [before, seen, after] = [realNow(), Date.now(), realNow()];
    if (seen > before - CLOCK_TOLERANCE && seen < after + CLOCK_TOLERANCE) return undefined;
    return new Error(
      `the application has a fake clock, but the threads of ${name} read the real one. ` +
        "Pass the time as an argument, or test the plain class.",
    );
  };
}

/** Returns a function that finds a replaced `Math.random`. A Proxy of it is native code too, but has no name in its text. */
export function watchRandom(name: string): () => Error | undefined {
  let original: unknown;
  return () => {
    const { random } = Math;
    if (random === original) return undefined;
    if (Function.prototype.toString.call(random) !== "function random() { [native code] }")
      return new Error(
        `the application has replaced Math.random, but the threads of ${name} have their own. ` +
          "Pass the random value or a seed as an argument, or test the plain class.",
      );
    original = random;
    return undefined;
  };
}

export function environmentOfThread(): typeof SHARE_ENV | NodeJS.ProcessEnv {
  // A test runner replaces `process.env`, and Node would share or copy the original.
  return isNative(process.env) ? SHARE_ENV : { ...process.env };
}

const PROBE = "riven probe";

/** Node's own object refuses a property without a value. */
function isNative(environment: object): boolean {
  try {
    Object.defineProperty(environment, PROBE, { configurable: true });
  } catch {
    return true;
  }
  Reflect.deleteProperty(environment, PROBE);
  return false;
}
