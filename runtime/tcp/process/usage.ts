import { createCounters, type HostCounters } from "../../host/counters.ts";
import type { NodeRuntime } from "../../host/nodeRuntime.ts";

/** The work of a process so far. The times count from its start, and the counters from that of its incarnation. */
export interface ProcessUsage extends Readonly<HostCounters> {
  readonly seconds: number;
  /** User and system CPU time. */
  readonly cpuMicroseconds: number;
  readonly messages: number;
  /** Writes to sockets. */
  readonly writes: number;
  readonly dropped: number;
}

/** @param runtime Undefined while the process has no incarnation. */
export function usageOf(runtime: NodeRuntime | undefined): ProcessUsage {
  const { user, system } = process.cpuUsage();
  const { counters = createCounters(), transport } = runtime ?? {};
  const { messages = 0, writes = 0, dropped = 0 } = transport?.counters ?? {};
  return { seconds: process.uptime(), cpuMicroseconds: user + system, ...counters, messages, writes, dropped };
}
