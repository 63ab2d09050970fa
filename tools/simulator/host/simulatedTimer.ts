import type { DeployedInstance, Deployment } from "../../../runtime/index.ts";

/** How often a timer fires at arbitrary moments. */
const FIRINGS = 3;
/** How often it fires in addition when nothing else can happen, so that what waits for it is not left waiting. */
const FIRINGS_AT_QUIESCENCE = 3;

/** A timer that may fire at any moment, so many times. */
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

/** What the processes say of their timers. */
interface Processes {
  repeatedTimers(instance: DeployedInstance): readonly string[];
}

/** The repeated timers of every node, with the instance that runs each. */
export function timersOf({ instances }: Deployment, processes: Processes): SimulatedTimer[] {
  return instances.flatMap((instance) =>
    processes.repeatedTimers(instance).map((handler) => new SimulatedTimer(instance, handler)),
  );
}
