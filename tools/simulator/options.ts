import type { DeployedInstance, Deployment } from "../../runtime/index.ts";
import type { InterceptorFactory } from "./interceptor.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";

export interface SimulationOptions {
  /** May be shared by any number of runs. */
  readonly deployment: Deployment;
  /** How many operations each client issues. */
  readonly operations: number;
  readonly scheduler: Scheduler;
  /**
   * Whether messages are lost, links clog, and processes die and come back: each at a rate that is drawn for the run,
   * until a healing phase in which everything is up and every link is clean. Not unless said.
   */
  readonly faults?: FaultOptions | undefined;
  /** After so many steps a run is cut off when it has not come to rest; 100,000 unless said. */
  readonly maxSteps?: number | undefined;
  /** What the machinery does wrong. Judges are tested with it. */
  readonly interceptor?: InterceptorFactory | undefined;
  readonly watch?: Watch | undefined;
}

/**
 * Is told before each step, and before the end, what number it has; `look` shows an instance as it is then, to be looked at
 * at once and not changed.
 */
export type Watch = (step: number, deployment: Deployment, inspect: (instance: DeployedInstance) => object) => void;

/** All kinds of faults, or none, or those that are named. */
export type FaultOptions =
  | boolean
  | {
      /** Messages do not arrive. */
      readonly losses?: boolean;
      /** Messages wait until a link is clean again. */
      readonly clogs?: boolean;
      /** Nodes, or parts of them, are cut off from others until that is repaired. */
      readonly partitions?: boolean;
      /** A node, or a part of one, fails to send or to receive anything for a while. */
      readonly omissions?: boolean;
      /** Processes die and come back; of what was being written the disk may hold a part. */
      readonly crashes?: boolean;
      /** Syncs of some instances take very long. */
      readonly slowDisks?: boolean;
    };
