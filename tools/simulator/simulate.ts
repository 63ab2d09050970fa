/** The deterministic simulator: runs a whole system in this process, and decides everything that is left open. */
import { withoutHostCalls } from "./host/hostCalls.ts";
import type { SimulatedRun } from "./trace/run.ts";
import { Simulation } from "./simulation.ts";
import type { SimulationOptions } from "./options.ts";

/**
 * Runs a system in this process until nothing is under way and all operations are issued. Everything that is left
 * open (which message arrives next, when a timer fires, when a client issues, when a sync ends, what fails) is decided
 * by the scheduler; nodes and routing are those of the real runtime, and payloads are really encoded and decoded.
 *
 * @throws HostCallError when code of the system asks the host for time or chance.
 * @throws Error when a class cannot be constructed.
 */
export function simulate(options: SimulationOptions): SimulatedRun {
  return withoutHostCalls(() => new Simulation(options).run());
}
