/** Compares systems by the wall clock on threads, by their capacity with a core for each process, and by their latency when they are idle. */
import { deploy } from "../../../runtime/index.ts";
import { HeldSignals } from "../../cluster/heldSignals.ts";
import { countComponents } from "../../cluster/load/runResult.ts";
import { measureCapacity, type CapacityOptions } from "./capacity.ts";
import { compareThreads } from "./compareThreads.ts";
import type { Contender } from "./contenders.ts";
import { estimateSpeedup } from "./firstEstimate.ts";
import { measureIdleLatency, type LatencyOptions } from "./idleLatency.ts";
import { describeMachine } from "./machine.ts";
import type { Capacity, Comparison, ContenderSummary, IdleLatency, ThreadComparison } from "./result.ts";

export interface CompareOptions extends Omit<CapacityOptions, "signal" | "save">, LatencyOptions {
  readonly name: string;
  /** The rewrite to compare on threads, and the absolute paths of the modules that export its roles. */
  readonly onThreads: Contender | undefined;
  readonly roleModules: readonly string[];
  /** Measures no idle latencies. */
  readonly skipsLatency?: boolean;
  /** The command line to record in the result. */
  readonly command: string;
  /** Receives the text of a quick estimate, before any measurement. */
  readonly onEstimate?: (text: string) => void;
  /** Receives the results so far, after every measurement and at the end. */
  readonly save: (comparison: Comparison) => void;
  /**
   * Called after an early stop, once the results are saved. After an interrupt, the process exits when this returns.
   */
  readonly onStopped: (reason: string) => void;
}

/**
 * Measures all contenders. If a process exits or a signal arrives, the result is partial and `stoppedBecause` gives the
 * reason. Signals are deferred until the result is saved.
 */
export async function compare(options: CompareOptions): Promise<Comparison> {
  const { contenders, settings, progress, save } = options;
  const machine = describeMachine(options.command);
  let threads: ThreadComparison | undefined;
  let capacity: Capacity | null = null;
  const latencies: IdleLatency[] = [];
  const soFar = (stoppedBecause: string | null): Comparison => ({
    format: 3,
    name: options.name,
    machine,
    settings,
    stoppedBecause,
    threads,
    contenders: contenders.map(summariseContender),
    capacity,
    latencies,
  });
  const saveProgress = (): void => save(soFar("the measurement was still in progress"));
  const saveCapacity = (measured: Capacity): void => {
    capacity = measured;
    saveProgress();
  };
  const interruption = new AbortController();
  const signals = new HeldSignals(() => interruption.abort());
  let problem: string | null = null;
  try {
    const { signal } = interruption;
    if (options.onEstimate !== undefined && contenders.length > 0) {
      const estimate = await estimateSpeedup({ ...options, signal }).finally(() => signals.throwIfAny());
      if (estimate !== undefined) options.onEstimate(estimate);
    }
    if (options.onThreads !== undefined)
      threads = await compareThreads(options.onThreads, { ...options, signal }).finally(() => signals.throwIfAny());
    if (contenders.length > 0)
      await measureCapacity({ ...options, signal, save: saveCapacity }).finally(() => signals.throwIfAny());
    for (const contender of options.skipsLatency === true ? [] : contenders) {
      signals.throwIfAny();
      progress(`idle latency, ${contender.name}`);
      const latency = await measureIdleLatency(contender, options);
      if (latency !== undefined) latencies.push(latency);
      saveProgress();
    }
  } catch (error) {
    if (!(error instanceof Error) || error.constructor !== Error) throw error;
    problem = error.message;
  } finally {
    save(soFar(problem));
    if (problem !== null) options.onStopped(problem);
    signals.release();
  }
  return soFar(problem);
}

function summariseContender({ name, partitions, system, launch }: Contender): ContenderSummary {
  const topology = countComponents(deploy(system, launch));
  return { name, partitions, processes: topology.reduce((sum, { instances }) => sum + instances, 0), topology };
}
