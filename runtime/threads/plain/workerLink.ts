/** Connects the application's end of a plain service to its workers. */
import { inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import type { Backlogs } from "../backlogs.ts";
import { chargeOf, FrameLinks } from "../frameLinks.ts";
import { Shutdown } from "../shutdown.ts";
import { Throttle } from "../throttle.ts";
import { WholeTurns } from "../wholeTurns.ts";
import type { Workers } from "../workers.ts";
import { ApplicationEnd, type ApplicationEndOptions, type ServiceLink } from "./applicationEnd.ts";
import { EntryWriter, readEntries, type Entry } from "./entries.ts";
import type { Call } from "./pendingCalls.ts";
import { SweepOrder } from "./sweepOrder.ts";

export class WorkerLink implements ServiceLink {
  readonly workers: Workers;
  readonly threads: number;
  readonly frames: FrameLinks<EntryWriter>;
  readonly shutdown: Shutdown;
  readonly end: ApplicationEnd;
  readonly #throttle: Throttle<Call>;
  #isFlushDue = false;

  constructor(options: ApplicationEndOptions, workers: Workers, backlogs: Backlogs) {
    this.workers = workers;
    this.threads = workers.ports.length - 1;
    const deliver = (entries: readonly Entry[], thread: number): void => this.end.receive(entries, thread);
    const sweeps = options.description.ordersEvents ? new SweepOrder(this.threads, deliver) : undefined;
    const receive = sweeps?.push.bind(sweeps) ?? deliver;
    const turns = new WholeTurns<Entry>(backlogs, (entries, thread) => {
      workers.receiveReports(thread);
      if (workers.checkCode()) receive(entries, thread);
    });
    this.frames = new FrameLinks({
      ports: workers.ports,
      backlogs,
      createWriter: (post) => new EntryWriter(post),
      onFrame(frame, attachments, thread, endsTurn) {
        const entries = readEntries(frame, attachments);
        const charge = chargeOf(frame, entries.length, attachments);
        turns.push(thread, entries, charge, endsTurn || !options.description.callsBack);
      },
    });
    this.#throttle = new Throttle(this.frames, backlogs, workers.checkCode);
    this.shutdown = new Shutdown(workers, this.#throttle, options.log);
    this.end = new ApplicationEnd(options, this);
  }

  readonly onBusy = (isBusy: boolean): void => this.shutdown.onBusy(isBusy);

  readonly withdraw = (call: Call): void => void this.#throttle.withdraw(call);

  send(call: Call, append: (call: Call) => void): void {
    this.#throttle.send(call, append);
  }

  requestFlush(): void {
    if (this.#isFlushDue) return;
    // One flush serves all callers, so it must not keep the context of the first.
    inEmptyContext(this.#scheduleFlush);
    // The stack of the application may have overflowed in that call.
    this.#isFlushDue = true;
  }

  /** Rejects the pending calls, and all later ones. */
  close(reason: string, cause?: unknown): void {
    this.#throttle.stop();
    this.end.close(reason, cause);
  }

  readonly #scheduleFlush = (): void => nextTurn(this.#flush);

  readonly #flush = (): void => {
    this.#isFlushDue = false;
    this.#throttle.flush();
  };
}
