/**
 * The interface through which a process sends the messages of its instances, whether in memory, between threads or over
 * TCP.
 *
 *     for (const participant of this.participants) participant.vote(m);
 *
 * An instance passes the messages of a whole turn to `send`, once they may leave. At the end of the event loop's turn,
 * `flush` writes them, once to each peer.
 */
import type { Arrival } from "./arrival.ts";
import type { Message } from "./message.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "./address.ts";
import { resumptionOf } from "./reservedHandlers.ts";
import type { Log } from "./log.ts";

/** Logs a request to a client that is not connected. Other messages to a client that has left are routine. */
export function reportAbsentClient({ destination, handler, ask }: Message, log: Log): void {
  if (ask === undefined || resumptionOf(handler) !== undefined) return;
  log(
    `The request ${handler} is dropped, because ${printLogical(destination)} is not connected. ` +
      `Its worker must connect with the option id: ${JSON.stringify(destination.id)}.`,
  );
}

export interface TransportCounters {
  /** Messages that were omitted, or may have been, because their receiver restarted, stalled or is not connected. */
  dropped: number;
  /** Messages that were sent, and the writes that carried them: their ratio is the batch size. */
  messages: number;
  writes: number;
}

/** The work that a process has accepted and not finished. */
export interface Backlog {
  /** The number of queued messages. */
  readonly depth: number;
  /** The weight, in bytes, of the messages that wait for a sync, for a sibling or at a fence. */
  readonly held: number;
  /** The part of {@link held} that waits for a sync. */
  readonly unsynced: number;
}

export interface Transport {
  readonly counters: Readonly<TransportCounters>;
  /** Queues messages for the next {@link flush}. */
  send(messages: readonly Message[]): void;
  /** Tells a node in another process that its message was rejected or dropped, at the next {@link flush}. */
  reject?(sender: LogicalAddress, rejection: string): void;
  /** Tests whether an instance is in another process that is not connected, or whose disk is stalled. */
  isDisconnected?(instance: DeployedInstance): boolean;
  /** Tests whether a message that is sent now would wait outside its link's stream, and so outlast a {@link Reset}. */
  wouldHold?(message: Message): boolean;
  /** Takes the rest of a batch back if the process has no room for its output now. {@link resume} returns it. */
  postpones?(arrival: Arrival, backlog: Backlog): boolean;
  resume?(handle: (message: Message) => void, backlog: Backlog): void;
  /** Sends the queued frames, with one write per peer. It is called once per turn of the event loop. */
  flush(backlog: Backlog): void;
  close(): Promise<void>;
}

/** Passes a batch to the runtime of its receivers. */
export type Receive = (arrival: Arrival) => void;

/** Creates a transport within one thread, which hands messages over as they are. Their payloads are still encoded. */
export function directTransport(deliver: (messages: readonly Message[]) => void): Transport {
  const counters = { dropped: 0, messages: 0, writes: 0 };
  return {
    counters,
    send(messages) {
      counters.messages += messages.length;
      deliver(messages);
    },
    flush() {
      counters.writes++;
    },
    close: () => Promise.resolve(),
  };
}
