/** Combines an instance's channel sender, channel receiver, parking and fragment intake for its host. */
import type { ChannelsOptions, Channels, Overdue } from "../../kernel/parts/coordinationPart.ts";
import { decodePayload } from "../../kernel/wire/codec/payloadDecoder.ts";
import { FragmentIntake } from "../barriers/fragmentIntake.ts";
import { PATIENCE_SECONDS, type PartitionGate } from "../barriers/partitionGate.ts";
import { coordinationKind } from "../../kernel/wire/reservedHandlers.ts";
import type { ActivationLog } from "../../kernel/parts/durablePart.ts";
import type { PendingSend, Stage } from "../../kernel/parts/step.ts";
import { weigh, type Incoming, type Outgoing, type Emit } from "../../kernel/wire/message.ts";
import { printInstance } from "../../kernel/wire/address.ts";
import type { KeyFunction, KeyValue } from "../../kernel/routing/routingTable.ts";
import { ChannelReceiver } from "./channelReceiver.ts";
import { ChannelSender } from "./channelSender.ts";
import { Parking } from "./parking.ts";
import { Watermarks } from "./watermarks.ts";
import type { Acknowledgement, Stamp } from "../../kernel/wire/stamp.ts";

/**
 * The bytes at which an instance that waits for a failed sibling sheds its input, which is equivalent to network
 * loss. It cannot drop forwards, because each is a state change that the downstream component must make.
 */
export const BACKLOG_LIMIT = 256 * 1024 * 1024;

interface HostChannelsOptions extends ChannelsOptions {
  /** Queues messages during a barrier. Present on partitions that have a coordinator. */
  readonly gate?: PartitionGate<Incoming> | undefined;
  /** Returns the weight of the inputs that wait at a coordinator. */
  readonly waiting?: (() => number) | undefined;
  /** True if the instance takes part in rounds or broadcasts. */
  readonly isCoordinated: boolean;
  /** Called when a forward has been applied downstream. */
  readonly onAcknowledged?: ((forward: Outgoing) => void) | undefined;
}

export class HostChannels implements Channels {
  readonly #options: HostChannelsOptions;
  readonly #sender: ChannelSender;
  readonly #receiver: ChannelReceiver;
  readonly #parking = new Parking<Incoming>();
  readonly #mayPark: boolean;
  readonly #intake: FragmentIntake;
  #woken: Incoming[] = [];
  /** The time for which the gate, and the slowest stream, have made no progress. */
  #frozenSeconds = 0;
  #overdueSeconds = 0;
  readonly #watermarks: Watermarks;
  /** The unanswered requests for this instance's watermarks. */
  readonly #requests: Acknowledgement[] = [];

  constructor(options: HostChannelsOptions) {
    const { instance, emit, onAcknowledged, onDrop, keep } = options;
    this.#options = options;
    this.#mayPark = [...options.role.handlers.values()].some(({ parks }) => parks !== undefined);
    this.#watermarks = new Watermarks(options.role, instance);
    this.#intake = new FragmentIntake(options);
    this.#sender = new ChannelSender(instance.number, emit, onAcknowledged);
    this.#receiver = new ChannelReceiver(instance.number, {
      keep,
      onOverflow: ({ sender, sequence }) => {
        onDrop(
          `${printInstance(instance)}: dropped out-of-order forward ${String(sequence)} from instance ${String(sender)}, because the reorder buffer is full. The sender will retransmit it.`,
        );
      },
    });
  }

  get held(): number {
    return this.#sender.held;
  }

  get unacknowledged(): number {
    return this.#sender.unacknowledged;
  }

  get backlog(): number {
    const { gate, waiting } = this.#options;
    return this.#sender.bytes + this.#parking.bytes + (gate?.weight ?? 0) + (waiting?.() ?? 0);
  }

  get isFull(): boolean {
    return Math.max(this.#frozenSeconds, this.#overdueSeconds) >= PATIENCE_SECONDS && this.backlog >= BACKLOG_LIMIT;
  }

  get stashed(): number {
    return this.#receiver.stashed;
  }

  get parked(): readonly Incoming[] {
    return this.#parking.messages;
  }

  get stopped(): readonly Incoming[] {
    return this.#options.gate?.queued ?? [];
  }

  get fragments(): readonly Incoming[] {
    return this.#intake.waiting;
  }

  accept(message: Incoming): readonly Incoming[] {
    if (this.isFull && !isCoordination(message)) return this.#shed(message);
    if (isStamped(message)) return this.#receiver.accept(message).filter((forward) => this.#passesGate(forward));
    const whole = this.#intake.accept(message);
    return whole !== undefined && this.#passesGate(whole) && this.#hasEntryOrPark(whole) ? [whole] : [];
  }

  /** Tests whether a message may pass the barrier gate now, and queues it otherwise. */
  #passesGate(message: Incoming): boolean {
    const { gate, counters, keep } = this.#options;
    if (gate === undefined) return true;
    const { now } = gate.admit(message, keep);
    if (!now) counters.stopped++;
    return now;
  }

  /** Tests whether a message has the entry that it needs, if any, and parks it otherwise. */
  #hasEntryOrPark(message: Incoming): boolean {
    if (!this.#mayPark) return true;
    const { role, counters, peek, keep } = this.#options;
    const parks = role.handlers.get(message.handler)?.parks;
    if (parks === undefined || message.stamp !== undefined) return true;
    const found = tryKeyOf(parks.key, message);
    if (found === undefined) return true; // the activation will fail and report the error
    const { key } = found;
    if (typeof key === "object" && key !== null) return true; // no entry has such a key
    if (hasEntry(peek(parks.field), key) || this.#parking.hasArrived(parks.field, key)) return true;
    counters.parked++;
    this.#parking.park(parks.field, key, keep?.(message) ?? message, weigh(message));
    return false;
  }

  /** Drops an arrival. A forward will be retransmitted; any other message is lost. */
  #shed(message: Incoming): readonly Incoming[] {
    const { instance, counters, onDrop } = this.#options;
    counters.shed++;
    onDrop(
      `${printInstance(instance)}: dropped message ${message.handler}, because ${String(this.backlog)} bytes wait for a sibling that makes no progress.`,
      isStamped(message) ? undefined : message,
    );
    return [];
  }

  takeWoken(): readonly Incoming[] {
    const { gate } = this.#options;
    const woken = this.#woken;
    this.#frozenSeconds = 0;
    if (woken.length > 0) this.#woken = [];
    else if (this.#parking.size > 0) {
      const expired = this.#takeExpired();
      if (expired.length > 0) return expired;
    }
    if (gate === undefined || (woken.length === 0 && gate.weight === 0)) return woken;
    const passing = woken.filter((message) => this.#passesGate(message));
    if (passing.length > 0) return passing;
    for (let ready = gate.takeReady(); ready.length > 0; ready = gate.takeReady()) {
      const unparked = ready.filter((message) => this.#hasEntryOrPark(message));
      if (unparked.length > 0) return unparked;
    }
    return [];
  }

  /**
   * Returns the messages that have waited in vain. They bypass the queue of a barrier, after which they would be parked
   * again, and leave one at a time, because that queue may freeze the partition after any delivery.
   */
  #takeExpired(): readonly Incoming[] {
    const { gate, counters } = this.#options;
    if (gate?.isStopped === true) return [];
    const expired = this.#parking.expire(this.#watermarks.cleared, gate === undefined ? Infinity : 1);
    counters.parkedInVain += expired.length;
    return expired;
  }

  takeAcknowledgements(): readonly Acknowledgement[] {
    const applied = this.#receiver.takeAcknowledgements();
    if (this.#parking.size === 0 && this.#requests.length === 0) return applied;
    const requests = this.#parking.size > 0 ? this.#watermarks.takeRequests(this.#parking.latestTicket) : [];
    const answers = this.#requests.splice(0).map((request) => this.#sender.answer(request));
    return [...applied, ...requests, ...answers];
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    const { watermark } = acknowledgement;
    if (watermark === undefined) return this.#sender.acknowledge(acknowledgement);
    if (watermark === "request") this.#requests.push(acknowledgement);
    else this.#watermarks.noteAnswer(acknowledgement, watermark);
    this.#options.onDue();
  }

  inFlight(): readonly Outgoing[] {
    return this.#sender.inFlight();
  }

  takeOverdue(): readonly Overdue[] {
    this.#watermarks.repeatRequests();
    if (this.#parking.size > 0) this.#options.onDue();
    const overdue = this.#sender.takeOverdue();
    this.#overdueSeconds = Math.max(0, ...overdue.map(({ times }) => times));
    if (this.#options.gate?.isStopped === true) this.#frozenSeconds++;
    return overdue;
  }

  takeLostReplies(): readonly Incoming[] {
    return this.#intake.tick();
  }

  number(sends: readonly PendingSend[], activation: number): readonly Outgoing[] {
    return this.#sender.number(sends, activation);
  }

  readonly pass: Emit = (messages, activation) => {
    const before = this.#sender.held;
    this.#sender.pass(messages, activation);
    this.#options.counters.held += Math.max(0, this.#sender.held - before);
  };

  standBefore(next: Stage, log: Pick<ActivationLog, "fence" | "whenStable"> | undefined): Stage {
    return (message, event) => {
      const effects = next(message, event);
      if (effects.outcome === "stopped") return effects; // The sender must not learn that its forward was applied.
      const { stamp } = message;
      if (stamp !== undefined) {
        // The sender may have revealed its activation, and a later output could show which writes the fragment skipped.
        // Rounds and logged forwards are repeated instead.
        if (!this.#options.isCoordinated) log?.fence();
        if (log === undefined) this.#applied(stamp, effects.activation);
        else log.whenStable(() => this.#applied(stamp, effects.activation));
      }
      this.#wake(message);
      return effects;
    };
  }

  /**
   * Records that the writes of a forward are on stable storage. On an acknowledged channel, the acknowledgement is held
   * as long as the messages of the activation that applied it.
   */
  #applied(stamp: Stamp, activation: number): void {
    const acknowledge = (): void => {
      this.#receiver.applied(stamp);
      this.#options.onDue();
    };
    if (stamp.channel === "acknowledged") this.#sender.whenApplied(activation, acknowledge);
    else acknowledge();
  }

  #wake(message: Incoming): void {
    if (message.stamp !== undefined) this.#watermarks.noteHandled(message.stamp);
    // Only an entry that arrives exactly once may be deleted afterwards.
    const isHandedOver = message.stamp?.channel === "ordered";
    if (this.#parking.size === 0 && !isHandedOver) return;
    const wakes = this.#options.role.handlers.get(message.handler)?.wakes;
    if (wakes === undefined) return;
    for (const { field, key } of wakes) {
      // A test in the forwarded code may protect the key. No entry was created under a key that throws.
      const found = tryKeyOf(key, message);
      if (found === undefined || !hasEntry(this.#options.peek(field), found.key)) continue;
      if (isHandedOver) this.#parking.recordArrival(field, found.key);
      for (const woken of this.#parking.wake(field, found.key)) this.#woken.push(woken);
    }
  }
}

/** Tests whether a message belongs to the barrier protocol. Progress depends on these, so they are never shed. */
function isCoordination({ handler, round }: Incoming): boolean {
  return round !== undefined || coordinationKind(handler) !== undefined;
}

function isStamped(message: Incoming): message is Incoming & { readonly stamp: NonNullable<Incoming["stamp"]> } {
  return message.stamp !== undefined;
}

/** Returns undefined when the payload is malformed or the key function throws, which must not end the process. */
function tryKeyOf(key: KeyFunction, message: Incoming): { readonly key: KeyValue } | undefined {
  try {
    return { key: key(decodePayload(message.payload) as never, message.from) };
  } catch {
    return undefined;
  }
}

/** Tests whether a Map, Set, lattice container or plain record has an entry for `key`. */
function hasEntry(container: unknown, key: KeyValue): boolean {
  if (typeof container !== "object" || container === null) return false;
  return hasMethod(container) ? container.has(key) : Object.hasOwn(container, String(key));
}

function hasMethod(container: object): container is { has(key: unknown): boolean } {
  return typeof (container as { readonly has?: unknown }).has === "function";
}
