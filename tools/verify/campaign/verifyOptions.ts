/** The options of a verification. */
import type { FaultOptions, InterceptorFactory } from "../../simulator/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/index.ts";

export interface VerifyOptions {
  readonly system: SystemDefinition;
  /** If absent, the original is verified against itself. */
  readonly rewritten?: RewrittenSystem | undefined;
  /** The number of consecutive seeds to run. @defaultValue 1000 */
  readonly seeds?: number | undefined;
  /** Pass a violation's seed with `seeds: 1` to reproduce it. @defaultValue 1 */
  readonly firstSeed?: number | undefined;
  /** @defaultValue `system.simulation.clients`, or 2 */
  readonly clients?: number | undefined;
  /** Operations per client. @defaultValue `system.simulation.operations`, or 4 */
  readonly operations?: number | undefined;
  /** The faults to inject, such as message loss and crashes. @defaultValue `system.simulation.faults`, or false */
  readonly faults?: FaultOptions | undefined;
  /** A run that is not quiescent after this many steps is abandoned. @defaultValue 100000 */
  readonly maxSteps?: number | undefined;
  /** Hooks into the events of each simulated run. Tests use it to inject runtime bugs. */
  readonly interceptor?: InterceptorFactory | undefined;
  /** Partitions per partitioned component. @defaultValue the count in the routing table */
  readonly partitions?: number | undefined;
  /** No further seed is tried after this many violations. @defaultValue 1 */
  readonly stopAfter?: number | undefined;
  /** No further seed is tried once the runs have taken this many steps together. @defaultValue Infinity */
  readonly budget?: number | undefined;
  /** No further seed is tried after this time. @defaultValue Infinity */
  readonly milliseconds?: number | undefined;
  /** No further seed is tried after this many runs with a runaway activation. @defaultValue 3 */
  readonly maxRunaways?: number | undefined;
  /** Called after each seed. */
  readonly onProgress?: ((progress: VerifyProgress) => void) | undefined;
}

export interface VerifyProgress {
  /** The number of seeds tried so far, out of `seeds`. */
  readonly done: number;
  readonly seeds: number;
  readonly violations: number;
}
