import type { Settings } from "./result.ts";
import type { Phase, Step } from "./schedule.ts";

/** The approximate duration of each phase, in windows. */
const WINDOWS: Readonly<Record<Phase, number>> = { preparation: 20, round: 5, conclusion: 6 };

/**
 * Formats the current step and the estimated remaining time.
 *
 * @param done The durations of the completed steps, in seconds.
 * @param elapsed The time spent in the current step, in seconds.
 */
export function printProgress(
  planned: readonly Step<{ readonly name: string }>[],
  done: readonly number[],
  settings: Settings,
  elapsed: number,
): string {
  const left = planned.slice(done.length);
  const [current] = left;
  if (current === undefined) return "done";
  const expectedSeconds = (phase: Phase): number => {
    const alike = done.filter((_, index) => planned[index]?.phase === phase);
    if (alike.length === 0) return WINDOWS[phase] * settings.seconds;
    return alike.reduce((sum, seconds) => sum + seconds, 0) / alike.length;
  };
  const remaining = left.reduce((sum, { phase }) => sum + expectedSeconds(phase), 0);
  const { contender, phase, pair } = current;
  const doing = phase === "round" ? `round ${String(pair)} of ${String(settings.pairs)}` : phase;
  return `whole system, ${contender.name}, ${doing}, ${printDuration(remaining - Math.min(elapsed, expectedSeconds(phase)))} left`;
}

export function printDuration(seconds: number): string {
  if (seconds < 90) return `about ${String(Math.round(seconds))} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 90 ? `about ${String(minutes)} min` : `about ${(minutes / 60).toFixed(1)} h`;
}
