/** The measurements of a run, as JSON-serializable data. */
import type { LoadMeasurement } from "./loadMeter.ts";
import { type Deployment, type HostCounters, roleSchemaOf, type ProcessUsage } from "../../../runtime/index.ts";

export interface RunResult extends LoadMeasurement {
  readonly system: string;
  readonly transport: "memory" | "tcp";
  readonly rewritten: boolean;
  /** True if a schema describes every role, so that all input was validated. */
  readonly validated: boolean;
  /** The version of the routing table and membership. */
  readonly version: string;
  /** The number of processes, excluding clients: one per instance over TCP, or 1 in memory. */
  readonly protocolProcesses: number;
  /** The number of instances of each component, named `Role.component`. */
  readonly topology: readonly ComponentCount[];
  readonly load: Load;
  readonly processes: readonly ProcessResult[];
  /** The protocol process with the most CPU time per command. With one core per process, it bounds throughput. */
  readonly busiest: { readonly name: string; readonly cpuMicrosecondsPerCommand: number };
}

/** The number of instances of one component, over all nodes of its role. */
export interface ComponentCount {
  readonly component: string;
  readonly instances: number;
}

/** The measurements of one process. Optional counters are omitted when they are zero. */
export interface ProcessMeasurement extends Readonly<Partial<HostCounters>> {
  /** A name in the cluster file, `clients`, or `everything` for an in-memory run. */
  readonly name: string;
  readonly kind: "protocol" | "clients" | "everything";
  /** The length of this process's window. A busy process begins and ends its window late. */
  readonly seconds: number;
  /** User and system CPU time. */
  readonly cpuMicroseconds: number;
  readonly activations: number;
  readonly messages: number;
  readonly writes: number;
  /** Failed activations. This counter, the following ones and the optional ones count from the start of the process. */
  readonly failures: number;
  readonly deadLetters: number;
  readonly dropped: number;
}

/** The measurements of one process, with derived ratios. */
export interface ProcessResult extends ProcessMeasurement {
  readonly cpuMicrosecondsPerCommand: number;
  /** The mean number of messages per socket write. */
  readonly messagesPerWrite: number;
}

export interface Load {
  /** Logical clients that issue operations, of all external roles. */
  readonly clients: number;
  /** Operations in flight per client. */
  readonly inflight: number;
}

/**
 * Measures a process between two readings. CPU time, activations, messages and writes cover that window, and the other
 * counters the whole incarnation.
 */
export function measureProcess(
  name: string,
  kind: ProcessMeasurement["kind"],
  before: ProcessUsage,
  after: ProcessUsage,
): ProcessMeasurement {
  return {
    ...Object.fromEntries(Object.entries(after).filter(([, count]) => count > 0)),
    name,
    kind,
    seconds: after.seconds - before.seconds,
    cpuMicroseconds: after.cpuMicroseconds - before.cpuMicroseconds,
    activations: after.activations - before.activations,
    messages: after.messages - before.messages,
    writes: after.writes - before.writes,
    failures: after.failures,
    deadLetters: after.deadLetters,
    dropped: after.dropped,
  };
}

/** Combines the measurements of all processes of a run. */
export function summariseRun(
  deployment: Deployment,
  transport: RunResult["transport"],
  load: Load,
  measured: readonly ProcessMeasurement[],
  commands: LoadMeasurement,
): RunResult {
  const processes = measured.map((process): ProcessResult => ({
    ...process,
    cpuMicrosecondsPerCommand: ratio(ratio(process.cpuMicroseconds, process.seconds), commands.commandsPerSecond),
    messagesPerWrite: ratio(process.messages, process.writes),
  }));
  const candidates = processes.filter(({ kind }) => kind !== "clients");
  const [busiest] = candidates.toSorted((a, b) => b.cpuMicroseconds - a.cpuMicroseconds);
  if (busiest === undefined) throw new Error("No process ran throughout the measurement.");
  return {
    system: deployment.system.name,
    transport,
    rewritten: deployment.rewritten,
    validated: [...deployment.roles.keys()].every((role) => roleSchemaOf(deployment.schema, role) !== undefined),
    version: deployment.version,
    protocolProcesses: transport === "memory" ? 1 : candidates.length,
    topology: countComponents(deployment),
    load,
    ...commands,
    processes,
    busiest: { name: busiest.name, cpuMicrosecondsPerCommand: busiest.cpuMicrosecondsPerCommand },
  };
}

/** Tests whether activations failed, or messages were rejected or dropped. That invalidates the measurements. */
export function hasFailed({ processes }: Pick<RunResult, "processes">): boolean {
  return processes.some(({ failures, rejected = 0, dropped }) => failures + rejected + dropped > 0);
}

/** Counts the instances of each component, excluding external roles. */
export function countComponents(deployment: Deployment): readonly ComponentCount[] {
  return [...deployment.roles.values()]
    .filter(({ external }) => !external)
    .flatMap(({ name, components, nodes }) =>
      components.map((component) => ({
        component: `${name}.${component.name}`,
        instances: nodes.length * component.partitions,
      })),
    );
}

function ratio(part: number, whole: number): number {
  return whole === 0 ? 0 : part / whole;
}
