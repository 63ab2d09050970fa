/** Decides what the statuses of a process say: how much it has handled, and how much its peers may send. */

import type { SiblingReport } from "../cluster/agreement.ts";
import { Admission } from "./admission.ts";
import { Budget } from "./budget.ts";
import type { Draining } from "./control.ts";
import { type Link, MAX_QUEUE_BYTES, type LinkOwner } from "./link.ts";
import type { Backlog } from "../../wire/transport.ts";

export interface FlowOptions extends Pick<LinkOwner, "isClient" | "slowdown"> {
  /** Schedules a turn, at whose end {@link FlowControl.endTurn} is called. */
  readonly wake: () => void;
  /** The budget for queued input and output. @defaultValue 64 MiB */
  readonly maxQueueBytes?: number | undefined;
  /** Returns what the process tells its siblings. */
  readonly report: () => SiblingReport | undefined;
}

/** A read whose messages are in the inbox. */
interface Read {
  /** The number of deliveries that the process had received, including those of this read. */
  readonly deliveries: number;
  readonly time: number;
}

/** The interval at which an overloaded process that has become idle checks whether the overload has ended. */
const RECHECK_MILLISECONDS = 5;

/** Fewer messages at fences are routine, and a relay that paused for them would add latency. */
const MAX_FENCED_BYTES = 16 * 1024 * 1024;

export class FlowControl {
  readonly admission = new Admission();
  readonly budget: Budget;
  /** The time that the messages of the latest turn waited, in milliseconds. */
  delay = 0;
  /** The transport counts the messages that it has put in the inbox, and its links to clients. */
  deliveries = 0;
  clientLinks = 0;
  readonly #options: FlowOptions;
  readonly #links: ReadonlySet<Link>;
  /** The links that the end of this turn visits, and those that exert pressure. A tick visits all. */
  #working: Link[] = [];
  readonly #pressing = new Set<Link>();
  readonly #reads: Read[] = [];
  #held = 0;
  #recheck: NodeJS.Timeout | undefined;
  #draining: Draining | undefined;
  #phase: "waiting" | "serving" | "closed" = "waiting";
  #isSuspended = false;

  constructor(options: FlowOptions, links: ReadonlySet<Link>) {
    this.#options = options;
    this.#links = links;
    this.budget = new Budget(options.maxQueueBytes ?? MAX_QUEUE_BYTES);
  }

  /** True while messages of local clients wait for credit from a process that makes progress, or many at fences. */
  get awaitsCredit(): boolean {
    return this.#held > MAX_FENCED_BYTES || [...this.#links].some((link) => link.awaitsCredit && link.makesProgress);
  }

  /** Begins to accept messages. */
  serve(): void {
    if (this.#phase === "waiting") this.#phase = "serving";
    this.announce();
  }

  /** Tells the peers to keep their messages, or to send them again. */
  suspend(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    this.announce();
  }

  /** Tells the peers to keep their new requests or, with undefined, to send them again. */
  drain(draining: Draining | undefined): void {
    if (JSON.stringify(draining) === JSON.stringify(this.#draining)) return;
    this.#draining = draining;
    this.announce();
  }

  /** Sends the current status on every link. */
  announce(): void {
    for (const link of this.#links) this.flushLink(link, true);
  }

  endTurn({ depth, held }: Backlog): void {
    const reads = this.#reads;
    this.delay = reads[0] === undefined ? 0 : performance.now() - reads[0].time;
    const unhandled = reads.findIndex(({ deliveries }) => deliveries > this.deliveries - depth);
    reads.splice(0, unhandled < 0 ? Infinity : unhandled);
    this.#held = held;
    const working = this.#working;
    this.#working = [];
    for (const link of working) link.hasWork = false;
    const concernsAll = this.#updateAdmission(working);
    for (const link of concernsAll ? this.#links : working) this.flushLink(link, false);
  }

  noteWork(link: Link): void {
    this.budget.charge(link);
    if (!link.hasWork) this.#working.push(link);
    link.hasWork = true;
  }

  noteArrival(link: Link): void {
    this.noteWork(link);
    this.#reads.push({ deliveries: this.deliveries, time: performance.now() });
    this.#options.wake();
  }

  /** @param cutOff Removes the link of a client that reads too slowly. */
  tick(cutOff: (link: Link) => void): void {
    const due = new Set([...this.#links].filter((link) => link.tick()));
    for (const link of this.#links) this.budget.charge(link);
    for (const link of this.budget.takeSlowest(this.#links)) cutOff(link);
    if (this.budget.hasPostponed) this.#options.wake();
    this.admission.tick();
    this.#updateAdmission(this.#links);
    for (const link of this.#links) this.flushLink(link, due.has(link));
  }

  close(): void {
    this.#phase = "closed";
    clearTimeout(this.#recheck);
  }

  flushLink(link: Link, isDue: boolean): void {
    const { streams, peer } = link;
    const isClient = peer.kind === "client";
    if (isClient && this.#phase === "serving") {
      const share = this.admission.share(this.clientLinks);
      // Topping up only half-spent credit keeps statuses rare.
      if (streams.granted - streams.handledMessages < share / 2) streams.granted = streams.handledMessages + share;
    }
    const credit = streams.granted;
    const pressure = !isClient && link.isUpstream ? this.admission.pressureFor(link) : 0;
    if (!isDue && !link.isStatusUrgent(credit, pressure)) {
      link.flush(undefined);
      return;
    }
    const { received, handled } = streams;
    const report = peer.kind === "sibling" ? this.#options.report() : undefined;
    const serving = this.#phase !== "waiting" && !this.#isSuspended;
    const room = isClient ? this.budget.roomFor(this.clientLinks) : undefined;
    const flow = { credit, room, pressure, drain: this.#draining, heedsDrain: link.heedsDrain };
    link.flush({ kind: "status", received, handled, serving, ...flow, report });
  }

  /** Returns true if the credit or the pressure of other links than `changed` may have changed too. */
  #updateAdmission(changed: Iterable<Link>): boolean {
    if (this.#options.isClient || this.#phase === "closed") return false;
    for (const link of changed) {
      if (link.pressure > 0) this.#pressing.add(link);
      else if (this.#pressing.size > 0) this.#pressing.delete(link);
    }
    const delay = this.delay / (this.#options.slowdown ?? 1);
    const hasChanged = this.admission.update(delay, this.budget.isExceededWith(this.#held), this.#pressing);
    if (this.admission.isOverloaded) this.#recheckSoon();
    return hasChanged;
  }

  #recheckSoon(): void {
    this.#recheck ??= setTimeout(() => {
      this.#recheck = undefined;
      this.#options.wake();
    }, RECHECK_MILLISECONDS);
  }
}
