/** Combines an instance's channel output, reports, parking and fragment intake for its host. */
import type { ChannelsOptions, Channels } from "../../../host/interfaces/coordinationPart.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { FragmentIntake } from "../barriers/fragmentIntake.ts";
import { PATIENCE_SECONDS, type PartitionGate } from "../barriers/partitionGate.ts";
import { ACKNOWLEDGEMENT, WATERMARK, WATERMARK_PASSED, isChannelControl } from "../../../wire/reservedHandlers.ts";
import { weigh, type Message, type Emit } from "../../../wire/message.ts";
import { printInstance, type DeployedInstance } from "../../../wire/address.ts";
import type { KeyFunction, KeyValue, Bound } from "../../../wire/routing/routingTable.ts";
import { ChannelOutput } from "./channelOutput.ts";
import { ChannelReports, type ChannelReport } from "./channelReports.ts";
import { Parking } from "./parking.ts";
import { Watermarks } from "./watermarks.ts";

/**
 * The bytes at which an instance that waits for a failed sibling sheds its input, which is equivalent to network
 * loss. It cannot drop forwards, because each is a state change that it must make. It stops acknowledging them instead,
 * so that their senders become full too.
 */
export const BACKLOG_LIMIT = 256 * 1024 * 1024;

/** The seconds without an acknowledgement after which a stall is logged. */
const LOGGED_SECONDS = 5;

interface HostChannelsOptions extends ChannelsOptions {
  /** Queues messages during a barrier. Present on partitions that have a coordinator, and at the ends of logged forwards. */
  readonly gate?: PartitionGate<Message> | undefined;
  /** Returns the weight of the inputs that wait at a coordinator. */
  readonly waiting?: (() => number) | undefined;
  /** Called when a forward has been applied downstream. */
  readonly onAcknowledged?: ((forward: Message) => void) | undefined;
}

export class HostChannels implements Channels {
  readonly #options: HostChannelsOptions;
  readonly #output: ChannelOutput;
  readonly #reports: ChannelReports;
  readonly #parking = new Parking<Message>();
  readonly #mayPark: boolean;
  readonly #intake: FragmentIntake;
  #woken: Message[] = [];
  /** The time for which the gate, and the slowest stream, have made no progress. */
  #frozenSeconds = 0;
  #overdueSeconds = 0;
  readonly #watermarks: Watermarks;

  constructor(options: HostChannelsOptions) {
    const { instance, role, emit, onAcknowledged = () => undefined } = options;
    this.#options = options;
    this.#mayPark = [...options.role.handlers.values()].some(({ parks, awaits }) => (parks ?? awaits) !== undefined);
    this.#watermarks = new Watermarks(options.role, instance);
    this.#intake = new FragmentIntake(options);
    this.#output = new ChannelOutput(emit, onAcknowledged);
    this.#reports = new ChannelReports(role, instance);
  }

  get backlog(): number {
    const { gate, waiting } = this.#options;
    return this.#output.weight + this.#parking.bytes + (gate?.weight ?? 0) + (waiting?.() ?? 0);
  }

  get isFull(): boolean {
    return Math.max(this.#frozenSeconds, this.#overdueSeconds) >= PATIENCE_SECONDS && this.backlog >= BACKLOG_LIMIT;
  }

  get parked(): readonly Message[] {
    return this.#parking.messages;
  }

  get stopped(): readonly Message[] {
    return this.#options.gate?.queued ?? [];
  }

  get fragments(): readonly Message[] {
    return this.#intake.waiting;
  }

  accept(message: Message): Message | undefined {
    if (message.stream !== undefined) return this.#passesGate(message) ? message : undefined;
    if (isChannelControl(message.handler)) this.#takeReport(message);
    else if (this.isFull) this.#shed(message);
    else return this.#admit(message);
    return undefined;
  }

  #admit(message: Message): Message | undefined {
    const whole = this.#intake.accept(message);
    return whole !== undefined && this.#passesGate(whole) && this.#hasEntryOrPark(whole) ? whole : undefined;
  }

  #takeReport(message: Message): void {
    const report = this.#readReport(message);
    if (report === undefined) return;
    if (message.handler === WATERMARK) this.#reports.passWatermark(report);
    if (message.handler === ACKNOWLEDGEMENT) this.#output.acknowledge(report.sibling, report.channel, report.count);
  }

  #readReport(message: Message): ChannelReport | undefined {
    const { instance, onDrop } = this.#options;
    const report = this.#reports.read(message);
    if (report === undefined)
      onDrop(`${printInstance(instance)}: dropped message ${message.handler}, because it is malformed.`);
    return report;
  }

  /** Tests whether a message may pass the barrier gate now, and queues it otherwise. */
  #passesGate(message: Message): boolean {
    const { gate, counters, keep } = this.#options;
    if (gate === undefined) return true;
    const { now } = gate.admit(message, keep);
    if (!now) counters.stopped++;
    return now;
  }

  /** Tests whether a message has the entry that it needs, if any, and parks it otherwise. */
  #hasEntryOrPark(message: Message): boolean {
    if (!this.#mayPark) return true;
    const { role, counters, peek, keep } = this.#options;
    const { parks, awaits } = role.handlers.get(message.handler) ?? {};
    if (awaits !== undefined) {
      this.#parking.queue(keep?.(message) ?? message, weigh(message));
      return false;
    }
    if (parks === undefined || message.stream !== undefined) return true;
    const found = tryKeyOf(parks.key, message);
    if (found === undefined) return true; // the activation will fail and report the error
    const { key } = found;
    if (typeof key === "object" && key !== null) return true; // no entry has such a key
    if (hasEntry(peek(parks.field), key) || this.#parking.hasArrived(parks.field, key)) return true;
    counters.parked++;
    this.#parking.park(parks.field, key, keep?.(message) ?? message, weigh(message));
    return false;
  }

  #shed(message: Message): void {
    const { instance, counters, onDrop } = this.#options;
    counters.shed++;
    onDrop(
      `${printInstance(instance)}: dropped message ${message.handler}, because ${String(this.backlog)} bytes wait for a sibling that makes no progress.`,
      message,
    );
  }

  takeWoken(): readonly Message[] {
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
   * Returns the messages whose watermark has passed. They bypass the queue of a barrier, after which they would be parked
   * again, and leave one at a time, because that queue may freeze the partition after any delivery.
   */
  #takeExpired(): readonly Message[] {
    const { role, gate, counters } = this.#options;
    if (gate?.isStopped === true) return [];
    const expired = this.#parking.expire(this.#watermarks.cleared, gate === undefined ? Infinity : 1);
    for (const { handler } of expired) if (role.handlers.get(handler)?.parks !== undefined) counters.parkedInVain++;
    return expired;
  }

  takeReports(): readonly Message[] {
    const reports = this.#reports;
    reports.acknowledge(this.isFull);
    if (this.#parking.size > 0)
      for (const request of this.#watermarks.takeRequests(this.#parking.latestTicket))
        reports.requestWatermark(request);
    return reports.take();
  }

  tick(): readonly Message[] {
    const { instance, gate, onDrop } = this.#options;
    const stalls = this.#output.tick();
    for (const { receiver, forwards } of stalls.filter(({ seconds }) => seconds === LOGGED_SECONDS))
      onDrop(
        `${printInstance(instance)}: ${printInstance(receiver)} has not acknowledged ${String(forwards)} forwards for ` +
          `${String(LOGGED_SECONDS)} seconds. Check that its process runs, and that its disk is not stalled.`,
      );
    this.#overdueSeconds = Math.max(0, ...stalls.map(({ seconds }) => seconds));
    if (gate?.isStopped === true) this.#frozenSeconds++;
    return this.#intake.tick();
  }

  isCovered(destination: DeployedInstance, handler: string, bound: Bound): boolean {
    return this.#output.isCovered(destination, handler, bound);
  }

  readonly pass: Emit = (messages) => {
    const held = this.#output.pass(messages);
    this.#options.counters.held += held.filter(({ handler }) => !isChannelControl(handler)).length;
  };

  noteHandled(message: Message): void {
    const { stream } = message;
    if (stream !== undefined) this.#reports.noteApplied(stream, message);
    if (message.handler !== WATERMARK_PASSED) return this.#wake(message);
    const report = this.#readReport(message);
    if (report !== undefined) this.#watermarks.notePassed(report);
  }

  #wake(message: Message): void {
    if (!this.#mayPark) return;
    const { wakes, channel, commutes } = this.#options.role.handlers.get(message.handler) ?? {};
    // Where forwards commute, no awaited entry is ever deleted, so its arrival need not be remembered.
    const isHandedOver = channel === "ordered" && commutes !== true;
    if (wakes === undefined || (this.#parking.size === 0 && !isHandedOver)) return;
    for (const { field, key } of wakes) {
      // A test in the forwarded code may protect the key. No entry was created under a key that throws.
      const found = tryKeyOf(key, message);
      if (found === undefined || !hasEntry(this.#options.peek(field), found.key)) continue;
      if (isHandedOver) this.#parking.recordArrival(field, found.key);
      for (const woken of this.#parking.wake(field, found.key)) this.#woken.push(woken);
    }
  }
}

/** Returns undefined when the payload is malformed or the key function throws, which must not end the process. */
function tryKeyOf(key: KeyFunction, message: Message): { readonly key: KeyValue } | undefined {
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
