/**
 * Hands the application the output of the workers in whole turns. A turn may fill many frames, and the plain class would
 * let nothing come between these calls:
 *
 *     db.run("begin"); for (const row of rows) db.run(insert(row)); db.run("commit"); // `db` is a sink
 *
 * The frames of a turn are kept until its last one arrives. Memory must stay bounded, so a longer turn is delivered in parts,
 * and the other workers' output waits for its end.
 */
import { nextTurn } from "../wire/asyncContext.ts";
import { LIMIT_BYTES, type Backlogs } from "./backlogs.ts";

/** It is below the bound at which a worker blocks, so no worker waits for frames that are kept for its own sake. */
const KEPT_BYTES = LIMIT_BYTES / 2;

interface Part<Item> {
  readonly thread: number;
  readonly frames: (readonly Item[])[];
  readonly charges: number[];
  bytes: number;
  endsTurn: boolean;
}

export class WholeTurns<Item> {
  readonly #backlogs: Backlogs;
  readonly #deliver: (items: readonly Item[], thread: number) => void;
  /** By thread. */
  readonly #kept: (Part<Item> | undefined)[] = [];
  readonly #due: Part<Item>[] = [];
  /** The thread whose turn has been delivered in part. */
  #unfinished: number | undefined;
  #isScheduled = false;

  /** @param deliver May go on in microtasks. */
  constructor(backlogs: Backlogs, deliver: (items: readonly Item[], thread: number) => void) {
    this.#backlogs = backlogs;
    this.#deliver = deliver;
  }

  push(thread: number, items: readonly Item[], charge: number, endsTurn: boolean): void {
    const part = this.#kept[thread] ?? { thread, frames: [], charges: [], bytes: 0, endsTurn };
    part.frames.push(items);
    part.charges.push(charge);
    part.bytes += charge;
    part.endsTurn = endsTurn;
    const isDue = endsTurn || part.bytes >= KEPT_BYTES || thread === this.#unfinished;
    this.#kept[thread] = isDue ? undefined : part;
    if (!isDue) return;
    this.#due.push(part);
    if (!this.#isScheduled) this.#deliverNext();
  }

  readonly #deliverNext = (): void => {
    this.#isScheduled = false;
    const index = this.#due.findIndex(({ thread }) => thread === (this.#unfinished ?? thread));
    if (index < 0) return;
    const [{ thread, frames, charges, endsTurn }] = this.#due.splice(index, 1) as [Part<Item>];
    this.#unfinished = endsTurn ? undefined : thread;
    this.#isScheduled = this.#due.length > 0;
    if (this.#isScheduled) nextTurn(this.#deliverNext);
    this.#deliver(frames.length === 1 ? (frames[0] as readonly Item[]) : frames.flat(), thread);
    for (const charge of charges) this.#backlogs.outputOf(thread).take(charge);
  };
}
