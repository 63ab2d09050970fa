import { createCounters, type HostCounters, type NodeRuntime } from "../../../runtime/index.ts";
import type { ProcessMeasurement } from "./runResult.ts";

/** Measures the CPU time and activity of one process between {@link begin} and {@link end}. */
export class ProcessMeter {
  readonly #current: () => NodeRuntime | undefined;
  /** The incarnation in which the window began. */
  #runtime: NodeRuntime | undefined;
  readonly #name: string;
  readonly #kind: ProcessMeasurement["kind"];
  #before: Totals;
  #begun = performance.now();

  /** @param current Returns the runtime of the process's current incarnation, if it has one. */
  constructor(current: () => NodeRuntime | undefined, name: string, kind: ProcessMeasurement["kind"]) {
    this.#current = current;
    this.#runtime = current();
    this.#name = name;
    this.#kind = kind;
    this.#before = this.#totals();
  }

  begin(): void {
    this.#runtime = this.#current();
    this.#before = this.#totals();
    this.#begun = performance.now();
  }

  /**
   * Ends the window. CPU time, activations, messages and writes cover the window; other counters cover the process's
   * incarnation.
   */
  end(): ProcessMeasurement {
    const before =
      this.#runtime === this.#current() ? this.#before : { ...this.#before, activations: 0, messages: 0, writes: 0 };
    const now = this.#totals();
    return {
      ...Object.fromEntries(Object.entries(now).filter(([, count]) => count > 0)),
      name: this.#name,
      kind: this.#kind,
      seconds: (performance.now() - this.#begun) / 1000,
      cpuMicroseconds: now.cpuMicroseconds - before.cpuMicroseconds,
      activations: now.activations - before.activations,
      messages: now.messages - before.messages,
      writes: now.writes - before.writes,
      failures: now.failures,
      deadLetters: now.deadLetters,
      dropped: now.dropped,
    };
  }

  #totals(): Totals {
    const { user, system } = process.cpuUsage();
    const { counters = createCounters(), transport } = this.#current() ?? {};
    const { messages = 0, writes = 0, dropped = 0 } = transport?.counters ?? {};
    return { cpuMicroseconds: user + system, ...counters, messages, writes, dropped };
  }
}

type Totals = HostCounters & Pick<ProcessMeasurement, "cpuMicroseconds" | "messages" | "writes" | "dropped">;
