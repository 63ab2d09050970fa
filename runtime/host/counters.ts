/** What a host has done since it was created. */
import type { AheadCounters, ChannelCounters } from "./interfaces/coordinationPart.ts";

export interface HostCounters extends ChannelCounters, AheadCounters {
  activations: number;
  failures: number;
  sent: number;
  deadLetters: number;
  /** Messages whose payload or sender the handler does not accept. */
  rejected: number;
  /** Barrier rounds that this coordinator decided. */
  rounds: number;
  /** Activations that ended without effect, because they escalated or needed a wider loan. */
  abandoned: number;
}

export function createCounters(): HostCounters {
  return {
    activations: 0,
    failures: 0,
    sent: 0,
    deadLetters: 0,
    rejected: 0,
    rounds: 0,
    abandoned: 0,
    predicted: 0,
    unpredicted: 0,
    held: 0,
    parked: 0,
    parkedInVain: 0,
    shed: 0,
    stopped: 0,
    fragments: 0,
    fragmentsDropped: 0,
  };
}
