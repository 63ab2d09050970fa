import type { Scheduler, Choices, Concern } from "./scheduler.ts";

/** Wraps a scheduler and records its choices in `choices`, for {@link replayScheduler}. */
export function recordChoices(scheduler: Scheduler): { readonly scheduler: Scheduler; readonly choices: Choices } {
  const choices: Record<Concern, number[]> = {
    schedule: [],
    network: [],
    workload: [],
    faults: [],
    batches: [],
    drivers: [],
  };
  return {
    choices,
    scheduler: {
      choose(n, concern, alternatives) {
        const choice = scheduler.choose(n, concern, alternatives);
        choices[concern].push(choice);
        return choice;
      },
    },
  };
}

/**
 * Creates a scheduler that replays recorded choices. Any list of numbers is a valid run, which shrinking relies on: an
 * out-of-range choice is reduced modulo `n`, and a missing choice selects the first alternative.
 */
export function replayScheduler(choices: Partial<Choices>): Scheduler {
  const next: Record<Concern, number> = { schedule: 0, network: 0, workload: 0, faults: 0, batches: 0, drivers: 0 };
  return {
    choose(n, concern) {
      const choice = choices[concern]?.[next[concern]++] ?? 0;
      return choice % n;
    },
  };
}
