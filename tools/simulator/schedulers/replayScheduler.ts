import type { Scheduler, Choices, Concern } from "./scheduler.ts";

/** Remembers what another scheduler chose. */
export function recordChoices(scheduler: Scheduler): { readonly scheduler: Scheduler; readonly choices: Choices } {
  const choices: Record<Concern, number[]> = { schedule: [], network: [], workload: [], faults: [] };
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
 * Repeats recorded choices, whoever made them. A choice that does not fit (a shrunk recording leads elsewhere) is taken
 * modulo `n`, and where the recording has ended, or a concern is missing, the first alternative is chosen, so that every
 * list of numbers is a run.
 */
export function replayScheduler(choices: Partial<Choices>): Scheduler {
  const next: Record<Concern, number> = { schedule: 0, network: 0, workload: 0, faults: 0 };
  return {
    choose(n, concern) {
      const choice = choices[concern]?.[next[concern]++] ?? 0;
      return choice % n;
    },
  };
}
