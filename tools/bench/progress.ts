/** What people who wait are told. */
import type { Settings } from "./result.ts";
import type { Stage, Turn } from "./schedule.ts";

/** As how many windows a trial is long, about. */
const WINDOWS: Readonly<Record<Stage, number>> = { preparation: 25, round: 5, conclusion: 6 };

/**
 * @param planned All turns.
 * @param done How many seconds the first of them took; the next one has been running for `elapsed` seconds.
 */
export function printProgress(
  planned: readonly Turn<{ readonly name: string }>[],
  done: readonly number[],
  settings: Settings,
  elapsed: number,
): string {
  const left = planned.slice(done.length);
  const [current] = left;
  if (current === undefined) return "done";
  const expectedSeconds = (stage: Stage): number => {
    const alike = done.filter((_, index) => planned[index]?.stage === stage);
    if (alike.length === 0) return WINDOWS[stage] * settings.seconds;
    return alike.reduce((sum, seconds) => sum + seconds, 0) / alike.length;
  };
  const remaining = left.reduce((sum, { stage }) => sum + expectedSeconds(stage), 0);
  const { contenders, stage, pair } = current;
  const doing = stage === "round" ? `round ${String(pair)} of ${String(settings.pairs)}` : stage;
  return `${contenders.map(({ name }) => name).join(" and ")}, ${doing}, ${printDuration(remaining - Math.min(elapsed, expectedSeconds(stage)))} left`;
}

export function printDuration(seconds: number): string {
  if (seconds < 90) return `about ${String(Math.round(seconds))} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 90 ? `about ${String(minutes)} min` : `about ${(minutes / 60).toFixed(1)} h`;
}
