/**
 * Groups the activations of one instance into *turns*, and holds the batch of each turn at the *gate*. The batch is the
 * unit of every guarantee on output, so none of them costs anything for a message.
 *
 * This makes `this.promised = m.ballot; from.promise(...)` safe for a durable `promised`: the batch leaves only when all
 * records up to the end of its turn are on stable storage. The acknowledgement of a forward is a message of the batch, so
 * it means "applied and stable".
 */
import type { TimerClock } from "./interfaces/asyncPart.ts";
import type { Channels } from "./interfaces/coordinationPart.ts";
import type { ActivationLog } from "./interfaces/durablePart.ts";
import type { Emit, Message } from "../wire/message.ts";
import type { Activations } from "./activations.ts";
import type { Outbox } from "./outbox.ts";

export interface TurnParts {
  readonly activations: Pick<Activations, "stopAfterChange" | "endTurn">;
  readonly outbox: Outbox;
  readonly channels: Channels | undefined;
  readonly log: Pick<ActivationLog, "endTurn" | "peekRecord"> | undefined;
  readonly clock: TimerClock | undefined;
  readonly emit: Emit;
}

export class Turns {
  isOpen = false;
  /** The weight of the batches that wait for a sync. */
  unsynced = 0;
  readonly #parts: TurnParts;
  readonly #outbox: Outbox;

  constructor(parts: TurnParts) {
    this.#parts = parts;
    this.#outbox = parts.outbox;
  }

  get isFull(): boolean {
    return this.#outbox.isFull;
  }

  /** The messages that the open turn has collected. The simulator attributes them to their activations. */
  get batch(): readonly Message[] {
    return this.#outbox.batch;
  }

  /** See {@link ActivationLog.peekRecord}. */
  peekRecord(): Uint8Array | undefined {
    return this.#parts.log?.peekRecord();
  }

  begin(): void {
    this.#parts.activations.stopAfterChange();
    this.isOpen = true;
    this.#parts.clock?.beginTurn?.();
  }

  /** Runs some work as a turn of its own, unless one is open. */
  within<T>(work: () => T): T {
    if (this.isOpen) return work();
    this.begin();
    try {
      return work();
    } finally {
      this.end();
    }
  }

  /** Seals the batch, and sends it or holds it. */
  end(): void {
    const { activations, outbox, channels, log, clock, emit } = this.#parts;
    this.isOpen = false;
    activations.endTurn();
    clock?.endTurn?.();
    for (const report of channels?.takeReports() ?? []) outbox.add(report);
    const { weight } = outbox;
    const batch = outbox.takeBatch();
    // The other partitions would not see what a handler of this turn has done to a class or a constant.
    if (activations.stopAfterChange()) return;
    const release = (): void => {
      this.unsynced -= weight;
      if (batch.length > 0) (channels?.pass ?? emit)(batch);
    };
    this.unsynced += weight;
    if (log === undefined) release();
    else log.endTurn(release);
  }
}
