/** Lets a system run until its commands no longer get cheaper: node compiles what runs often, and forty processes on two cores take long for it. */

/** Less than this is not cheaper. */
const GAIN = 0.95;
/** So many steps without a gain are the end: a shared machine is often slower for the time of some. */
const FLAT_STEPS = 4;

/**
 * @param costOfStep Lets the system run for a while, and tells what a command cost all processes together; no number when there was none.
 * @param mostSteps Goes on with a system that still gets faster after so many: what is measured then says that it varies.
 */
export async function warmUp(costOfStep: () => Promise<number | undefined>, mostSteps: number): Promise<void> {
  let least = Infinity;
  for (let step = 0, flat = 0; step < mostSteps && flat < FLAT_STEPS; step++) {
    const cost = await costOfStep();
    if (cost === undefined || cost < least * GAIN) flat = 0;
    else flat += 1;
    least = Math.min(least, cost ?? Infinity);
  }
}
