/** Asks the event loop whether it has work, because Node does not list a running `pbkdf2` or `gzip` among its resources. */
import { setTimeout as elapse } from "node:timers/promises";

const PROBE_MILLISECONDS = 10;

/** A port or a timer. */
export interface Referenced {
  ref(): unknown;
  unref(): unknown;
}

/** Tests whether this thread would stay alive without the given objects. */
export async function hasWorkBeside(ignored: readonly Referenced[]): Promise<boolean> {
  const idle = Promise.withResolvers<boolean>();
  const onIdle = (): void => idle.resolve(false);
  process.once("beforeExit", onIdle);
  for (const object of ignored) object.unref();
  const hasWork = await Promise.race([idle.promise, elapse(PROBE_MILLISECONDS, true, { ref: false })]);
  for (const object of ignored) object.ref();
  process.off("beforeExit", onIdle);
  return hasWork;
}
