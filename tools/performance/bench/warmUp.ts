/**
 * Runs a system until its cost per command stops falling. JIT compilation is slow with forty processes on two cores.
 */

/** The largest cost ratio that counts as an improvement. */
const GAIN = 0.95;
/** Warm-up ends after this many steps without a gain. A shared machine is often slow for a few steps. */
const FLAT_STEPS = 4;

/**
 * @param costOfStep Runs the system briefly and returns the total CPU cost per command, or undefined if none completed.
 * @param maxSteps Ends the warm-up even if the system is still improving. The drift then shows in the range of the
 *   results.
 */
export async function warmUp(costOfStep: () => Promise<number | undefined>, maxSteps: number): Promise<void> {
  let min = Infinity;
  for (let step = 0, flat = 0; step < maxSteps && flat < FLAT_STEPS; step++) {
    const cost = await costOfStep();
    if (cost === undefined || cost < min * GAIN) flat = 0;
    else flat += 1;
    min = Math.min(min, cost ?? Infinity);
  }
}
