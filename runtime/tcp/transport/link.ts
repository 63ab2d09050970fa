/**
 * A link joins two process incarnations, and outlives its connections. Each end retains its stream until the other has
 * handled it, and a new connection resumes where the stream was cut, so messages arrive exactly once and in order.
 */
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import type { Message } from "../../wire/message.ts";
import { resumptionOf } from "../../wire/reservedHandlers.ts";
import type { NodeClock } from "../cluster/nodeClock.ts";
import type { VersionConflict } from "../cluster/compatibility.ts";
import type { Connection } from "./connection.ts";
import { readControl, type Status, controlFrame } from "./control.ts";
import type { TransportCounters } from "../../wire/transport.ts";
import type { Log } from "../../wire/log.ts";
import { FairQueue } from "./fairQueue.ts";
import type { Arrival } from "../../wire/arrival.ts";
import type { ByteBlock } from "../../wire/codec/block.ts";
import { FrameError, BATCH_FRAME, CONTROL_FRAME } from "../../batches/batchFormat.ts";
import type { Numbering } from "../../batches/numbering.ts";
import type { Peer } from "../../batches/peerAddresses.ts";
import { Streams } from "./streams.ts";

/**
 * Timeouts count ticks instead of reading a clock, so a process that was paused itself does not blame its peers.
 */
export const TICK_MILLISECONDS = 250;
/** A connection closes after three seconds without a heartbeat. */
export const SILENCE_TICKS = 12;
const HEARTBEAT_TICKS = 3;
/** A peer that acknowledges nothing for one second makes no progress, and exerts no back-pressure. */
const STALLED_TICKS = 4;
/** A server is healthy while it has sent a status in the last two seconds, and has handled something in the last thirty. */
const HEALTHY_TICKS = { status: 8, progress: 120 } as const;

/** The default budget of a process. As much again is kept for each server that is not healthy. */
export const MAX_QUEUE_BYTES = 64 * 1024 * 1024;
/** Beyond this much unacknowledged data, a peer with progress holds clients back. */
const CONGESTED_BYTES = 4 * 1024 * 1024;
/** Bounds the messages of a relay whose server is down, and of a load generator that ignores back-pressure. */
const MAX_WAITING_BYTES = 4 * MAX_QUEUE_BYTES;
/** An acknowledgement is sent before the next tick once it releases this much data. */
export const ACKNOWLEDGE_BYTES = 256 * 1024;
/** Limits the bytes handed to the socket, so that a status never waits behind a long backlog. */
const MAX_UNSENT_BYTES = 256 * 1024;

export interface PeerCounters {
  dropped: number;
  retransmittedBytes: number;
}

/** The services that the transport provides to its links. */
export interface LinkOwner {
  readonly numbering: Numbering;
  readonly counters: TransportCounters;
  readonly log: Log;
  /** True in a client process, whose messages need credit. */
  readonly isClient: boolean;
  /** True if those are the calls of an application, which retains them anyway. */
  readonly isApplication?: boolean | undefined;
  readonly maxQueueBytes: number;
  /** Multiplies the interval of heartbeats, their timeout, and the delay that counts as overload. @defaultValue 1 */
  readonly slowdown?: number | undefined;
  readonly nodeClock?: NodeClock | undefined;
  /** Returns the counters to which a new link adds. They outlive it, so that they never fall. */
  countersOf(peer: Peer): PeerCounters;
  /** Tests whether the restart agreement permits messages on a link between siblings. */
  runsWith(sibling: string): boolean;
  receive(arrival: Arrival, peer: Peer): void;
  /** Called when the link has something to write, other than messages that it was just given. */
  onWork(link: Link): void;
  /** Called after a read that advanced the incoming stream. */
  onArrival(link: Link): void;
  onStatus(link: Link, status: Status): void;
  /** Called when a message of an application has received credit. It can no longer be withdrawn. */
  readonly onAdmitted: ((message: Message) => void) | undefined;
  onDisconnected(link: Link, reason: string | undefined): void;
  /** Called after a malformed batch. The link then accepts no messages until it is reset. */
  onGap(peer: Peer): void;
  /** Called when a message will never be sent. */
  readonly onRefused?: ((message: Message, reason: string) => void) | undefined;
  /** Called at most once in a tick, if the peer has rejected or dropped messages of this process. */
  onDropped(peer: Peer): void;
}

/**
 * - `disconnected`: there is no connection, and the peer may come back. A link begins in this state.
 * - `resuming`: there is a connection, but the peer's first status has yet to tell where the stream continues.
 * - `connected`: the peer's status is known, and the stream flows as far as that permits.
 * - `peerLeaving`: the peer has said goodbye, and its connection is about to close.
 * - `peerLeft`: that connection has closed, and the peer will not reconnect.
 * - `stopped`: this process has said goodbye.
 */
type LinkState = "disconnected" | "resuming" | "connected" | "peerLeaving" | "peerLeft" | "stopped";

/** The permitted transitions. Only a new connection leads out of a state that has none. */
const NEXT_STATES: { readonly [State in LinkState]: readonly LinkState[] } = {
  disconnected: ["resuming"],
  resuming: ["connected", "peerLeaving", "disconnected", "stopped"],
  connected: ["peerLeaving", "disconnected", "stopped"],
  peerLeaving: ["peerLeft"],
  peerLeft: ["resuming"],
  stopped: ["resuming"],
};

const STATES_WITH_CONNECTION: readonly LinkState[] = ["resuming", "connected", "peerLeaving"];

export class Link {
  readonly peer: Peer;
  readonly counters: PeerCounters;
  streams: Streams;
  /** The bytes that the budget counts for this link. */
  readonly charged = { input: 0, output: 0 };
  /** True while the transport lists this link for the end of the turn. */
  hasWork = false;
  /** The number of the transport's latest batch with a message for this link, which charges the budget once. */
  latestSend = 0;
  /** See `Hello.token`. */
  token: string = randomUUID();
  peerToken: string | undefined;
  /** The messages that the peer's version cannot take. */
  conflicts: readonly VersionConflict[] = [];
  /** The latest known incarnation of the peer. */
  incarnation = 0;
  /** The latest status on the current connection. */
  status: Status | undefined;
  /** Ticks since the peer was last heard, and since it last sent a message. */
  silentTicks = 0;
  idleTicks = STALLED_TICKS;
  readonly #owner: LinkOwner;
  /** Only `#enter` changes these two. */
  #state: LinkState = "disconnected";
  #connection: Connection | undefined;
  readonly #awaitingCredit = new FairQueue();
  /** The latest status that this end has written to the current connection. */
  #sent: Status | undefined;
  #ticksSinceSent = 0;
  #ticksSinceStatus = 0;
  #ticksWithoutProgress = 0;
  /** From the latest drain of the peer. */
  #suspending: readonly string[] = [];
  /** True from the log line about a full queue until that queue has drained. */
  #isDropping = false;
  /** True if the peer has rejected a message since the last tick. */
  #hasPeerDropped = false;
  /** True once this end has invited messages. They may still be on their way when it is suspended. */
  #hasServed = false;

  constructor(peer: Peer, owner: LinkOwner) {
    this.peer = peer;
    this.#owner = owner;
    this.counters = owner.countersOf(peer);
    this.streams = this.#createStreams();
  }

  get isConnected(): boolean {
    return this.#connection !== undefined;
  }

  /** The bytes that the peer has not acknowledged. */
  get queuedBytes(): number {
    return this.streams.queue.bytes + this.#awaitingCredit.bytes;
  }

  /** True if the whole stream has arrived at the peer. */
  get hasDelivered(): boolean {
    return this.streams.queue.end === (this.status?.received ?? this.streams.queue.acknowledged);
  }

  get makesProgress(): boolean {
    return (
      this.status?.serving === true && Math.max(this.#ticksWithoutProgress, this.#ticksSinceStatus) <= STALLED_TICKS
    );
  }

  /** The peer's pressure. A client exerts none, because one slow reader must not hold back the others. */
  get pressure(): number {
    if (this.peer.kind === "client" || !this.makesProgress) return 0;
    return this.streams.queue.bytes > CONGESTED_BYTES ? Infinity : (this.status?.pressure ?? 0);
  }

  /** True if the peer has recently sent messages, so that it needs to hear of pressure. */
  get isUpstream(): boolean {
    return this.idleTicks < STALLED_TICKS;
  }

  get awaitsCredit(): boolean {
    return this.#awaitingCredit.size > 0 && !this.#isPeerDraining();
  }

  /** The messages that have not entered the stream, and so outlast a reset. */
  get unsent(): readonly Message[] {
    return this.#awaitingCredit.messages;
  }

  /** See {@link Status.heedsDrain}. A status overtakes the unwritten part of the stream. */
  get heedsDrain(): boolean {
    return this.status?.drain !== undefined && this.streams.queue.written === this.streams.queue.end;
  }

  send(message: Message): void {
    if (this.#isFull()) this.#drop(message);
    else if (this.mustWait(message)) this.#awaitingCredit.add(message);
    else {
      this.#append(message);
      this.#owner.onAdmitted?.(message);
    }
  }

  /** Removes a message that still waits for credit. Returns false if it does not. */
  withdraw(message: Message): boolean {
    return this.#awaitingCredit.delete(message);
  }

  /** Removes and returns all messages that wait for credit. */
  withdrawAll(): readonly Message[] {
    return this.#awaitingCredit.take();
  }

  reject(reason: string): void {
    this.streams.queue.appendFrame(controlFrame({ kind: "rejection", reason }));
    this.#owner.onWork(this);
  }

  /** Discards both streams, because the peer has lost its end of them. */
  reset(reason: string): void {
    const lost = this.streams.queue.discard(); // a queued message may still refer to the streams
    this.streams.hasEnded = this.peer.kind !== "sibling";
    this.streams = this.#createStreams();
    this.#ticksWithoutProgress = 0;
    if (lost === 0 || (this.hasLeft && this.peer.kind === "client")) return;
    this.counters.dropped += lost;
    this.#owner.counters.dropped += lost;
    this.#owner.log(`${this.peer.name} ${reason}; up to ${String(lost)} messages to it are lost.`);
  }

  #createStreams(): Streams {
    const streams: Streams = new Streams(this.#owner.numbering, this.peer, {
      onHandled: () => this.#owner.onWork(this),
      onMalformed: ({ message }) => {
        if (this.streams !== streams) return;
        this.#owner.onWork(this);
        this.disconnect(`it sent ${message}`);
        this.#owner.onGap(this.peer);
      },
    });
    return streams;
  }

  /** Replaces the connection. Nothing is written until the peer's first status tells where to resume. */
  attach(connection: Connection): void {
    this.disconnect();
    this.#enter("resuming", connection);
    this.silentTicks = 0;
    let { received } = this.streams;
    void connection.closed.then((reason) => {
      if (this.#connection === connection) this.disconnect(reason);
    });
    connection.socket.on("drain", () => this.flush(undefined));
    if (this.peer.kind === "sibling") connection.admitSibling();
    connection.attach(
      (block, start, end) => this.#read(block, start, end),
      () => {
        if (this.#connection !== connection || received === this.streams.received) return;
        received = this.streams.received;
        this.idleTicks = 0;
        this.#owner.onArrival(this);
      },
    );
  }

  /** Closes the connection, if there is one. Without a reason, the closing is expected and is not logged. */
  disconnect(reason?: string): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    [this.status, this.#sent] = [undefined, undefined];
    this.#enter(this.hasLeft ? "peerLeft" : "disconnected", undefined);
    connection.close(reason ?? "replaced");
    this.#owner.onDisconnected(this, this.hasLeft ? undefined : reason);
  }

  /** True if the peer has announced that it will not reconnect. */
  get hasLeft(): boolean {
    return this.#state === "peerLeaving" || this.#state === "peerLeft";
  }

  /** Sends what is queued, says goodbye, and resolves when the connection has closed. */
  async end(): Promise<void> {
    const connection = this.#connection;
    if (connection === undefined) return;
    this.flush(undefined);
    this.#enter(this.hasLeft ? "peerLeft" : "stopped", undefined);
    connection.socket.write(controlFrame({ kind: "goodbye" }));
    connection.end("this process is stopping");
    await connection.closed;
  }

  #enter(next: LinkState, connection: Connection | undefined): void {
    this.#assert(NEXT_STATES[this.#state].includes(next), `it cannot become ${next}`);
    this.#state = next;
    this.#connection = connection;
    this.#assertInvariants();
  }

  /** Runs at each transition and each tick, so that it costs nothing for a message. No input can make it fail. */
  #assertInvariants(): void {
    const state = this.#state;
    this.#assert(this.isConnected === STATES_WITH_CONNECTION.includes(state), "its connection does not fit its state");
    if (state === "connected") this.#assert(this.status !== undefined, "it has no status");
    if (state === "disconnected") this.#assert((this.status ?? this.#sent) === undefined, "it has kept a status");
    const { queue, handled, received } = this.streams;
    const { furthest } = queue;
    this.#assert(queue.acknowledged <= queue.written, "it has released data that it has not written");
    this.#assert(queue.written <= furthest && furthest <= queue.end, "it has written beyond its stream");
    this.#assert(handled <= received, "it has handled data that it has not received");
  }

  #assert(holds: boolean, violation: string): void {
    if (!holds) throw new Error(`Internal error: the link to ${this.peer.name} is ${this.#state}, and ${violation}.`);
  }

  /** Tests whether the peer must hear a status now, although no tick is due. */
  isStatusUrgent(credit: number, pressure: number): boolean {
    const sent = this.#sent;
    if (sent === undefined) return this.#connection !== undefined;
    // A draining peer waits for this confirmation, and for the arrival of its last messages.
    if (this.heedsDrain && (sent.heedsDrain !== true || sent.received !== this.streams.received)) return true;
    return (
      credit !== sent.credit || pressure !== sent.pressure || this.streams.handled - sent.handled >= ACKNOWLEDGE_BYTES
    );
  }

  /** Advances the timeouts, and returns true if a heartbeat or an acknowledgement is due. */
  tick(): boolean {
    this.#assertInvariants();
    const connection = this.#connection;
    const { queue, handled, received } = this.streams;
    if (this.#hasPeerDropped) this.#owner.onDropped(this.peer);
    this.#hasPeerDropped = false;
    this.idleTicks++;
    this.streams.tick();
    const step = 1 / (this.#owner.slowdown ?? 1);
    this.#ticksSinceStatus += step;
    this.#ticksWithoutProgress = queue.end > queue.acknowledged || !connection ? this.#ticksWithoutProgress + 1 : 0;
    this.silentTicks = connection?.wasHeard === true ? 0 : this.silentTicks + step;
    if (connection === undefined) return false;
    connection.wasHeard = false;
    if (this.silentTicks >= SILENCE_TICKS) this.disconnect("it sent no heartbeat for three seconds");
    this.#ticksSinceSent += step;
    return (
      this.#ticksSinceSent >= HEARTBEAT_TICKS || handled !== this.#sent?.handled || received !== this.#sent.received
    );
  }

  /** Writes a status, if one is given, and the unwritten part of the stream, in one system call. */
  flush(status: Status | undefined): void {
    const socket = this.#connection?.socket;
    if (socket === undefined) return;
    const { queue } = this.streams;
    const hasData = queue.written < queue.end && this.#mayTransmit();
    const hasStatus = status !== undefined;
    if (!hasData && !hasStatus) return;
    const clock = this.#clockToTell(socket, hasStatus);
    // Corking has a cost, and most turns write only one piece.
    const hasSeveralPieces = hasData && (queue.seal() > 1 || hasStatus);
    const isCorked = clock !== undefined || hasSeveralPieces;
    if (isCorked) socket.cork();
    if (clock !== undefined) socket.write(controlFrame(clock.read()));
    if (hasStatus) this.#writeStatus(socket, status);
    if (hasData) this.#writeData(socket);
    if (isCorked) socket.uncork();
  }

  /** A sibling hears the time before each status and, once a handler has read the clock, before all data. */
  #clockToTell(socket: Socket, hasStatus: boolean): NodeClock | undefined {
    const clock = this.peer.kind === "sibling" ? this.#owner.nodeClock : undefined;
    if (clock === undefined) return undefined;
    if (hasStatus) return socket.writableLength < MAX_QUEUE_BYTES ? clock : undefined;
    return clock.isUsed && socket.writableLength < MAX_UNSENT_BYTES ? clock : undefined;
  }

  #writeStatus(socket: Socket, status: Status): void {
    // A peer that does not read must not make statuses accumulate.
    if (socket.writableLength >= MAX_QUEUE_BYTES) return;
    socket.write(controlFrame(status));
    this.#sent = status;
    this.#ticksSinceSent = 0;
    this.#hasServed ||= status.serving;
  }

  /** Writes as much of the stream as the socket has room for. Its `drain` event brings the rest. */
  #writeData(socket: Socket): void {
    if (socket.writableLength >= MAX_UNSENT_BYTES) return;
    const { queue } = this.streams;
    this.#owner.counters.writes++;
    for (let frame = queue.take(); frame !== undefined; frame = queue.take()) {
      socket.write(frame);
      if (socket.writableLength >= MAX_UNSENT_BYTES) return;
    }
  }

  #mayTransmit(): boolean {
    return this.status?.serving === true && (this.peer.kind !== "sibling" || this.#owner.runsWith(this.peer.name));
  }

  /** A server keeps a request, and all that follows it, from a process that may end before it answers. */
  mustWait(message: Message): boolean {
    const { isClient } = this.#owner;
    if (this.peer.kind === "client") return false;
    if (this.#isPeerDraining() && isReply(message)) return !this.#hasCredit();
    if (this.#awaitingCredit.size > 0) return true;
    if (this.#hasCredit() && !this.#isPeerDraining()) return false;
    const isRequest = message.ask === undefined ? this.#suspending.includes(message.handler) : !isReply(message);
    return isClient || (this.peer.kind === "server" && isRequest);
  }

  #isPeerDraining(): boolean {
    return this.status?.drain !== undefined && this.peer.kind === "server";
  }

  /** A server only needs its peer to serve. */
  #hasCredit(): boolean {
    const { status, streams } = this;
    if (status === undefined || !this.#owner.isClient) return status?.serving === true;
    return (
      this.makesProgress && streams.sentMessages < status.credit && streams.queue.bytes < (status.room ?? Infinity)
    );
  }

  /** Removes the waiting messages that a status admits. */
  #takeAdmitted({ credit, room = Infinity }: Status): readonly Message[] {
    const waiting = this.#awaitingCredit;
    if (waiting.size === 0 || !this.#hasCredit()) return [];
    const limit = this.#owner.isClient ? credit - this.streams.sentMessages : Infinity;
    if (!this.#isPeerDraining()) return waiting.take(limit, room - this.streams.queue.bytes);
    const replies = waiting.messages.filter(isReply).slice(0, limit);
    for (const reply of replies) waiting.delete(reply);
    return replies;
  }

  #append(message: Message): void {
    const { streams } = this;
    // This may overflow the stack of an application, and must then spend no credit.
    streams.queue.append(message);
    streams.sentMessages++;
    this.#owner.counters.messages++;
  }

  /** Nothing is dropped for a client, which is cut off instead, or for a sibling, whose node is suspended instead. */
  #isFull(): boolean {
    const { isClient, isApplication, maxQueueBytes } = this.#owner;
    if (isClient) return isApplication !== true && this.#awaitingCredit.bytes >= MAX_WAITING_BYTES;
    if (this.peer.kind !== "server" || this.#ticksWithoutProgress <= STALLED_TICKS) return false;
    const isHeard = this.status?.serving === true && this.#ticksSinceStatus <= HEALTHY_TICKS.status;
    const isHealthy = isHeard && this.#ticksWithoutProgress <= HEALTHY_TICKS.progress;
    return !isHealthy && this.queuedBytes >= maxQueueBytes;
  }

  #drop(message: Message): void {
    this.#owner.onRefused?.(message, `the queue to ${this.peer.name} is full`);
    this.counters.dropped++;
    this.#owner.counters.dropped++;
    if (this.#isDropping) return;
    this.#isDropping = true;
    this.#owner.log(
      `The queue to ${this.peer.name} is full (${String(this.queuedBytes)} bytes); messages to it are dropped until it drains.`,
    );
  }

  #read(block: ByteBlock, start: number, end: number): void {
    const kind = start < end ? block.bytes[start] : undefined;
    if (kind === BATCH_FRAME) return this.#readBatch(block, start, end);
    if (kind !== CONTROL_FRAME) throw new FrameError("a frame of an unknown kind");
    const control = readControl(block.bytes.subarray(start + 1, end));
    switch (control.kind) {
      case "status":
        return this.#readStatus(control);
      case "clock":
        if (this.peer.kind !== "sibling") throw new FrameError("a clock reading, which only siblings exchange");
        return this.#owner.nodeClock?.hear(this.peer.name, control);
      case "goodbye":
        if (this.#state !== "peerLeaving") this.#enter("peerLeaving", this.#connection);
        return;
      case "rejection":
        this.#requireInvited();
        this.#readRejection(control.reason);
        return this.streams.noteControl(end - start);
    }
  }

  #readBatch(block: ByteBlock, start: number, end: number): void {
    this.#requireInvited();
    const batch = this.streams.openBatch(block, start, end);
    if (this.peer.kind === "client" && this.#exceedsCredit(batch.size))
      throw new FrameError("a message without credit");
    this.streams.noteBatch(end - start, batch.size);
    this.#owner.receive(batch, this.peer);
  }

  #requireInvited(): void {
    const isAllowed = this.peer.kind !== "sibling" || this.#owner.runsWith(this.peer.name);
    if (!this.#hasServed || !isAllowed) throw new FrameError("a message before this process could accept it");
  }

  #readRejection(reason: string): void {
    if (this.peer.kind === "client") throw new FrameError("a rejection, which only servers send");
    this.#hasPeerDropped = true;
    this.#owner.log(reason);
  }

  /** The limit in bytes is well above any room that a client is given, because that room may have shrunk since. */
  #exceedsCredit(messages: number): boolean {
    const { receivedMessages, handledMessages, unhandledBatches, granted, received, handled } = this.streams;
    // The name of a message's sender may take a batch of its own.
    const hasTooManyBatches = unhandledBatches >= 2 * (granted - handledMessages);
    const hasTooManyBytes = received - handled > this.#owner.maxQueueBytes / 2 + CONGESTED_BYTES;
    return receivedMessages + messages > granted || hasTooManyBatches || hasTooManyBytes;
  }

  #readStatus(status: Status): void {
    const { queue } = this.streams;
    const { acknowledged, furthest } = queue;
    const { received, handled } = status;
    const isFirst = this.status === undefined;
    const isOrdered = handled <= received && received <= furthest;
    const isResumed = isOrdered && (!isFirst || queue.resume(received));
    if (!isResumed || !queue.acknowledge(handled)) throw new FrameError("an acknowledgement of data that was not sent");
    if (isFirst) this.counters.retransmittedBytes += furthest - received;
    if (isFirst || handled > acknowledged) this.#ticksWithoutProgress = 0;
    if (this.queuedBytes < CONGESTED_BYTES) this.#isDropping = false;
    [this.status, this.#ticksSinceStatus] = [status, 0];
    if (this.#state === "resuming") this.#enter("connected", this.#connection);
    this.#suspending = status.drain?.suspending ?? this.#suspending;
    const admitted = this.#takeAdmitted(status);
    // All are appended first, so that no message that a callback sends overtakes one of them.
    for (const message of admitted) this.#append(message);
    for (const message of admitted) this.#owner.onAdmitted?.(message);
    this.#owner.onStatus(this, status);
  }
}

function isReply({ ask, handler }: Message): boolean {
  return ask !== undefined && resumptionOf(handler) !== undefined;
}
