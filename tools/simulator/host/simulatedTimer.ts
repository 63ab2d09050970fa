import type { DeployedInstance, Deployment } from "../../../runtime/index.ts";

/** The number of firings at arbitrary moments. */
const FIRINGS = 3;
/** The number of additional firings at quiescence, which let work that waits for the timer complete. */
const FIRINGS_AT_QUIESCENCE = 3;

/** A repeated timer, which may fire at any moment but only a bounded number of times. */
export class SimulatedTimer {
  fired = 0;

  constructor(
    readonly instance: DeployedInstance,
    readonly handler: string,
  ) {}

  mayFire(atQuiescence: boolean): boolean {
    return this.fired < (atQuiescence ? FIRINGS + FIRINGS_AT_QUIESCENCE : FIRINGS);
  }
}

interface Processes {
  repeatedTimers(instance: DeployedInstance): readonly string[];
}

export function timersOf({ instances }: Deployment, processes: Processes): SimulatedTimer[] {
  return instances.flatMap((instance) =>
    processes.repeatedTimers(instance).map((handler) => new SimulatedTimer(instance, handler)),
  );
}
