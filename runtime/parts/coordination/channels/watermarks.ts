/**
 * Decides when a parked message has waited long enough. Parked messages take consecutive tickets. Their instance sends
 * its latest ticket to every upstream instance, which returns it as a *watermark*, behind the forwards that it has
 * committed to the stream. Once that has been handled, no activation that preceded the message has a forward in flight.
 *
 * One request per stream is open at a time, and the next covers all messages that were parked meanwhile.
 */
import type { InternalChannel } from "../../../wire/routing/routingTable.ts";
import type { DeployedRole } from "../../../system/deployment.ts";
import type { DeployedInstance } from "../../../wire/address.ts";
import type { ChannelReport } from "./channelReports.ts";

/** A stream for whose forwards messages may wait. */
interface Feed {
  readonly channel: InternalChannel;
  readonly sibling: DeployedInstance;
  /** The ticket of the latest request. */
  asked: number;
  /** The messages up to this ticket expect nothing more from the stream. */
  cleared: number;
}

export class Watermarks {
  readonly #feeds: readonly Feed[];

  constructor({ components, handlers, instances }: DeployedRole, instance: DeployedInstance) {
    const own = [...handlers.values()].filter(({ component }) => components[component]?.name === instance.component);
    const upstream = new Set(own.flatMap(({ parks, awaits }) => parks?.from ?? awaits ?? []));
    const awaitsAll = own.some(({ awaits }) => awaits !== undefined);
    const channels = new Set(own.flatMap(({ wakes, channel }) => ((wakes ?? awaitsAll) ? (channel ?? []) : [])));
    const senders = (instances.get(instance.id) ?? []).flat().filter(({ component }) => upstream.has(component));
    this.#feeds = senders.flatMap((sibling) =>
      [...channels].map((channel) => ({ channel, sibling, asked: 0, cleared: 0 })),
    );
  }

  /** The latest ticket whose wait is over. */
  get cleared(): number {
    return this.#feeds.reduce((least, { cleared }) => Math.min(least, cleared), Infinity);
  }

  /** Returns the requests that are due. */
  takeRequests(ticket: number): readonly ChannelReport[] {
    const due = this.#feeds.filter(({ asked, cleared }) => asked <= cleared && cleared < ticket);
    for (const feed of due) feed.asked = ticket;
    return due.map(({ channel, sibling }) => ({ channel, sibling, count: ticket }));
  }

  notePassed({ channel, sibling, count: ticket }: ChannelReport): void {
    const feed = this.#feeds.find((other) => other.sibling === sibling && other.channel === channel);
    if (feed !== undefined) feed.cleared = Math.max(feed.cleared, ticket);
  }
}
