/**
 * Decides when a process stops handling messages, to write its output and read more input. A leader whose
 * `@On() request(m)` takes a microsecond handles its whole batch, and sends it on in one write. If the handler checks a
 * signature for a millisecond, the turn ends early, so that the acceptors can begin.
 */
import { cpuBudget, type CpuBudget } from "./cpuBudget.ts";

/** Begins a turn of an inbox, which has `left` messages of a batch of `batchSize` to handle. */
export type TurnLimit = (batchSize: number, left: number) => TurnCheck;

export interface TurnCheck {
  /** The number of messages after which the inbox asks, each time, whether the turn should end. */
  readonly interval: number;
  isOver(depth: number): boolean;
}

/** Lets a turn handle all of its messages. */
export const UNLIMITED_TURN: TurnCheck = { interval: 2 ** 30 - 1, isOver: () => false };

/** The CPU time after which a turn may end. It is long enough to amortize the turn's socket writes. */
const TURN_MILLISECONDS = 5;
/** Input is read between turns, so unbounded turns per batch would defeat back-pressure on senders. */
const MAX_TURNS_PER_BATCH = 8;
/** Above this queue depth no turn ends early, because reading more input would only lengthen the queue. */
const OVERLOAD_DEPTH = 16_384;
const MIN_MESSAGES_PER_CHECK = 8;

/** The limit for a process whose peers are reached through sockets. */
export function turnsByCpuTime(budget: CpuBudget = cpuBudget): TurnLimit {
  return (batchSize, left) => {
    const interval = Math.max(MIN_MESSAGES_PER_CHECK, Math.ceil(batchSize / MAX_TURNS_PER_BATCH));
    if (interval >= left) return UNLIMITED_TURN;
    const isSpent = budget(TURN_MILLISECONDS);
    return { interval, isOver: (depth) => depth <= OVERLOAD_DEPTH && isSpent() };
  };
}
