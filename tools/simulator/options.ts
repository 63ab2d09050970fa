import type { DeployedInstance, Deployment } from "../../runtime/index.ts";
import type { InterceptorFactory } from "./interceptor.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";

/** The configuration of one simulated run. */
export interface SimulationOptions {
  /** The system to run. Any number of runs may share one deployment. */
  readonly deployment: Deployment;
  /** The number of operations that each client issues. */
  readonly operations: number;
  readonly scheduler: Scheduler;
  /**
   * The kinds of faults to inject, each at a rate that is drawn per run. The run ends with a healing phase in which
   * every process is up and every link works.
   *
   * @defaultValue false
   */
  readonly faults?: FaultOptions | undefined;
  /**
   * The number of steps after which a run is truncated if it is not quiescent.
   *
   * @defaultValue 100,000
   */
  readonly maxSteps?: number | undefined;
  /**
   * Every link between two instances keeps its order, as a real one does. Otherwise only channels and `@Fifo` do.
   *
   * @defaultValue false
   */
  readonly hasOrderedLinks?: boolean | undefined;
  /** Creates hooks that observe or alter the events of the run. */
  readonly interceptor?: InterceptorFactory | undefined;
  readonly watch?: Watch | undefined;
}

/**
 * Observes a run before each step and before its end. `inspect` returns a read-only view of an instance, which is valid
 * only during the call.
 */
export type Watch = (step: number, deployment: Deployment, inspect: (instance: DeployedInstance) => object) => void;

/** Enables all kinds of faults, none, or the named ones. */
export type FaultOptions =
  | boolean
  | {
      /** Drops individual messages. */
      readonly losses?: boolean;
      /** Delays the messages on a link until the link is repaired. */
      readonly clogs?: boolean;
      /** Isolates nodes or instances from the others until the network is repaired. */
      readonly partitions?: boolean;
      /** Makes a node or an instance temporarily fail to send or receive. */
      readonly omissions?: boolean;
      /** Crashes and restarts processes. A crash may tear the record that was being written. */
      readonly crashes?: boolean;
      /** Makes the syncs of some instances very slow. */
      readonly slowDisks?: boolean;
    };
