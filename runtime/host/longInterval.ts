/** Node replaces an interval of more than 24 days with one of a millisecond. */
import { LONGEST_TIMEOUT } from "../system/lifetime.ts";

/** Calls `fire` at an interval of any length. */
export function setLongInterval(fire: () => void, milliseconds: number): NodeJS.Timeout {
  const steps = Math.ceil(milliseconds / LONGEST_TIMEOUT);
  let step = 0;
  return setInterval(
    () => {
      if (++step % steps === 0) fire();
    },
    Math.min(milliseconds / steps, LONGEST_TIMEOUT),
  );
}
