/**
 * Decides when a parked message has waited long enough. Parked messages take consecutive tickets. Their instance sends
 * its latest ticket to every upstream instance, which answers with its watermark: the number of forwards that it has
 * committed to the stream. Once those have been handled, no activation that preceded the message can create its entry.
 *
 * One request per stream is open at a time, and the next covers all messages that were parked meanwhile.
 */
import type { InternalChannel } from "../../kernel/routing/routingTable.ts";
import type { DeployedRole } from "../../kernel/system/deployment.ts";
import type { DeployedInstance } from "../../kernel/wire/address.ts";
import type { Acknowledgement, Stamp } from "../../kernel/wire/stamp.ts";
import { SequenceSet } from "./sequenceSet.ts";

/** A stream whose forwards may create entries. */
interface Feed {
  readonly channel: InternalChannel;
  readonly sender: number;
  readonly handled: SequenceSet;
  /** The ticket of the latest request. */
  asked: number;
  /** The messages up to this ticket expect nothing more from the stream. */
  cleared: number;
  /** An answer whose forwards have not all been handled. */
  answer: { readonly ticket: number; readonly watermark: number } | undefined;
}

export class Watermarks {
  readonly #receiver: number;
  readonly #feeds: readonly Feed[];

  constructor({ components, handlers, instances }: DeployedRole, instance: DeployedInstance) {
    const own = [...handlers.values()].filter(({ component }) => components[component]?.name === instance.component);
    const upstream = new Set(own.flatMap(({ parks }) => parks?.from ?? []));
    const channels = new Set(own.flatMap(({ wakes, channel }) => (wakes && channel) ?? []));
    const senders = (instances.get(instance.id) ?? []).flat().filter(({ component }) => upstream.has(component));
    this.#receiver = instance.number;
    this.#feeds = senders.flatMap(({ number: sender }) =>
      [...channels].map((channel) => ({
        channel,
        sender,
        handled: new SequenceSet(),
        asked: 0,
        cleared: 0,
        answer: undefined,
      })),
    );
  }

  /** The latest ticket whose wait is over. */
  get cleared(): number {
    return this.#feeds.reduce((least, { cleared }) => Math.min(least, cleared), Infinity);
  }

  /** Returns the requests that are due. */
  takeRequests(ticket: number): readonly Acknowledgement[] {
    const due = this.#feeds.filter(({ asked, cleared }) => asked <= cleared && cleared < ticket);
    for (const feed of due) feed.asked = ticket;
    const receiver = this.#receiver;
    return due.map(({ channel, sender }) => ({ channel, sender, receiver, sequence: ticket, watermark: "request" }));
  }

  /** Makes the unanswered requests due again, because they or their answers may have been lost. */
  repeatRequests(): void {
    for (const feed of this.#feeds) if (feed.answer === undefined) feed.asked = feed.cleared;
  }

  noteAnswer({ channel, receiver: upstream, sequence: ticket }: Acknowledgement, watermark: number): void {
    const feed = this.#feedOf(upstream, channel);
    if (feed === undefined || ticket <= feed.cleared) return;
    feed.answer ??= { ticket, watermark };
    advance(feed);
  }

  noteHandled({ channel, sender, sequence }: Stamp): void {
    const feed = this.#feedOf(sender, channel);
    if (feed === undefined) return;
    feed.handled.add(sequence);
    advance(feed);
  }

  #feedOf(sender: number, channel: InternalChannel): Feed | undefined {
    for (const feed of this.#feeds) if (feed.sender === sender && feed.channel === channel) return feed;
    return undefined;
  }
}

function advance(feed: Feed): void {
  if (feed.answer === undefined || feed.handled.upTo < feed.answer.watermark) return;
  feed.cleared = feed.answer.ticket;
  feed.answer = undefined;
}
